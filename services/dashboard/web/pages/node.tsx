/** One node: its machine, its use, its tasks and its availability. */

import type { VNode } from 'preact';
import type { Cluster } from '../../model/cluster.ts';
import { nodeHealth } from '../../model/health.ts';
import { runningOf } from '../../model/tasks.ts';
import { bytesText, counted } from '../../model/text.ts';
import type { NodeRow } from '../../overview.ts';
import { setAvailability } from '../data/changes.ts';
import { useLive } from '../data/live.ts';
import { backupFact, useBackups } from '../parts/backups.tsx';
import { DayCharts } from '../parts/day-charts.tsx';
import { Action, type Closable, Confirm } from '../parts/dialog.tsx';
import { Forecast } from '../parts/forecast.tsx';
import { Facts, NotFound, Notice, PageHead } from '../parts/layout.tsx';
import { ProblemCards } from '../parts/problem-list.tsx';
import { Badge } from '../parts/status.tsx';
import { TaskTable } from '../parts/task-table.tsx';

export function roleText({ managers }: Cluster, { ID, Role }: NodeRow): string {
  return managers.Leader === ID ? 'leader' : Role;
}

/** Undefined unless the node holds the floating address. */
export function holderText(
  { managers: { Floating } }: Cluster,
  { ID }: NodeRow,
): string | undefined {
  if (!Floating?.Holders.includes(ID)) return undefined;
  return `holds ${Floating.Addresses.join(', ') || 'the address in DNS'}`;
}

export function sizeText({ Cpus, Memory }: NodeRow): string {
  return `${counted(Cpus, 'CPU')} · ${bytesText(Memory)}`;
}

const choices = [
  { availability: 'active', verb: 'Activate', effect: 'The node takes new tasks again.' },
  {
    availability: 'pause',
    verb: 'Pause',
    effect: 'The node keeps its tasks and takes no new ones.',
  },
  {
    availability: 'drain',
    verb: 'Drain',
    effect: 'Its tasks stop, and replicas start on other nodes where they fit.',
  },
] as const;

interface AvailabilityProps extends Closable {
  readonly node: NodeRow;
  readonly choice: (typeof choices)[number];
}

function AvailabilityDialog({
  node,
  choice: { availability, verb, effect },
  onClose,
}: AvailabilityProps): VNode {
  const { cluster } = useLive();
  const running = runningOf(cluster, cluster.tasksByNode.get(node.ID));
  const isLast = !cluster
    .list('node')
    .some((other) => other !== node && other.State === 'ready' && other.Availability === 'active');
  return (
    <Confirm
      title={`${verb} ${node.Name}?`}
      verb={verb}
      isDanger={availability === 'drain'}
      onClose={onClose}
      command={`shoal node update --availability ${availability} ${node.ID}`}
      run={(agreed) => setAvailability(node.ID, availability, agreed)}
    >
      <p>
        {node.Name} runs {counted(running.length, 'task')}. {effect}
      </p>
      {availability === 'drain' && (
        <p class="muted">
          A replica with data in a local volume or a folder waits for this node, and new tasks start
          without the files of anonymous volumes. To move the volumes, too, run{' '}
          <code>shoal node drain {node.Name}</code>.
        </p>
      )}
      {isLast && availability !== 'active' && (
        <Notice tone="warn">No other node can take tasks.</Notice>
      )}
    </Confirm>
  );
}

export function NodePage({ id }: { readonly id: string }): VNode {
  const { cluster, user } = useLive();
  const volumes = useBackups().Volumes;
  const node = cluster.rows.node.get(id);
  if (node === undefined) return <NotFound what={`node "${id}"`} />;
  const offered = choices.filter(
    ({ availability }) => user.Role === 'admin' && availability !== node.Availability,
  );
  return (
    <>
      <PageHead
        title={node.Name}
        badge={<Badge {...nodeHealth(cluster, node)} />}
        note={`Node ${id}`}
      >
        {offered.map((choice) => (
          <Action
            key={choice.verb}
            label={choice.verb}
            dialog={(close) => <AvailabilityDialog node={node} choice={choice} onClose={close} />}
          />
        ))}
      </PageHead>
      <ProblemCards problems={cluster.problems.ofNode(id)} />
      <Facts
        of={{
          Role: [roleText(cluster, node), holderText(cluster, node)].filter(Boolean).join(', '),
          Availability: node.Availability,
          Address: node.Address,
          Size: sizeText(node),
          Platform: node.Platform,
          Engine: node.Engine,
          Backups: backupFact(
            cluster.problems,
            volumes.filter(({ NodeID }) => NodeID === id),
          ),
          Reports: [node.Message, ...((node.State === 'ready' && node.Conditions) || [])]
            .filter(Boolean)
            .join('; '),
          Labels: Object.entries(node.Labels)
            .map((pair) => pair.join('='))
            .join(', '),
        }}
      />
      <DayCharts of={`nodes/${id}`} />
      {node.State !== 'down' && <Forecast nodeId={id} />}
      <h2>Tasks</h2>
      <TaskTable tasks={cluster.tasksByNode.get(id)} />
    </>
  );
}
