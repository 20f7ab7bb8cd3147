/** Explains why tasks have no node, and why nodes have no task of a global service. */

import { must } from '#lib/assert';
import { slices } from '#lib/slices';
import { isRollback } from '#manager/tasks/orchestrator/update/config';
import { hostPortsOf, NodeInfo, reservationsOf } from '#manager/tasks/scheduler/node-info';
import { revisionOf } from '#manager/tasks/scheduler/plan';
import { SwarmFacts } from '#manager/tasks/scheduler/swarm-facts';
import { awaitedVolume } from '#manager/tasks/scheduler/volumes/volume-plan';
import { allowedIn, neededBy, policyObjection } from '#model/host-access/policy';
import { occupies } from '#model/node/occupancy';
import { isBlockedByOldTask, reasonOf } from '#model/reasons/task';
import { openRelease } from '#model/release/release';
import { type Node, Task } from '#proto/gen/swarm';
import { conditionsOf, stopFirstHint } from './conditions.ts';
import { type Diagnosis, type Hint, hint, type Scope, sliceSize } from './finding.ts';
import { judgeNodes, type Verdict } from './refusals.ts';
import { explainVolume } from './volume.ts';

const capacityConditions = ['resources', 'host-port', 'max-replicas'];
const addNode = hint('Add a node that meets the conditions, as shown by', 'node', 'add', '--help');

export interface Explained {
  readonly diagnosis: Diagnosis;
  readonly tasks: readonly Task[];
}

/** Like the scheduler, treats the tasks of one revision as a group. */
export async function explainPending(scope: Scope, pending: readonly Task[]): Promise<Explained[]> {
  const groups = Map.groupBy(
    pending,
    (task) => `${revisionOf(task)} ${awaitedVolume(task)?.reason ?? nodeWaitOf(task)}`,
  );
  const nodes = await loadNodes(scope, pending);
  return [...groups.values()].map((tasks) => ({
    tasks,
    diagnosis: withOrderHint(scope, tasks, explainGroup(scope, tasks, nodes)),
  }));
}

/** Empty unless the task waits a while for the node with its anonymous volumes. */
function nodeWaitOf(task: Task): string {
  return reasonOf(task)?.code === 'node-awaited' ? (task.status?.err ?? '') : '';
}

/** Adds the remedy for tasks that wait for the resources of those that they replace. */
function withOrderHint(scope: Scope, tasks: readonly Task[], diagnosis: Diagnosis): Diagnosis {
  if (!tasks.some(isBlockedByOldTask)) return diagnosis;
  return { ...diagnosis, hints: [orderHint(scope), ...(diagnosis.hints ?? [])] };
}

/** How to go on if new tasks need what the old ones have. */
export function orderHint(scope: Scope): Hint {
  const { service } = scope;
  // The command turns a rollback into an update, so it always needs the order of updates.
  const flags = [
    ...(openRelease(service) ? ['--release', 'none'] : []),
    ...['--update-order', 'stop-first'],
    ...(isRollback(service) ? ['--rollback-order', 'stop-first'] : []),
  ];
  return stopFirstHint(scope, flags);
}

/** Counts the tasks of other services only if they can be in the way. */
async function loadNodes(
  { view, service }: Scope,
  pending: readonly Task[],
): Promise<Map<string, NodeInfo>> {
  if (pending.length === 0) return new Map();
  const swarm = SwarmFacts.of(view);
  const nodes = new Map(view.node.all().map((node) => [node.id, new NodeInfo(node, swarm)]));
  const tasks = pending.some(competes) ? view.task.all() : view.task.where('service', service.id);
  for await (const part of slices(tasks, sliceSize)) {
    for (const task of part) {
      const matters = task.serviceId === service.id || competes(task);
      if (matters && occupies(task)) nodes.get(task.nodeId)?.set(task);
    }
  }
  return nodes;
}

function competes(task: Task): boolean {
  const { nanoCpus = 0, memoryBytes = 0, generic = [] } = reservationsOf(task) ?? {};
  return nanoCpus + memoryBytes + generic.length > 0 || hostPortsOf(task).length > 0;
}

function explainGroup(
  scope: Scope,
  tasks: readonly Task[],
  nodes: ReadonlyMap<string, NodeInfo>,
): Diagnosis {
  const task = must(tasks[0], 'a group has a task');
  const objection = policyObjection(neededBy(task.spec?.container?.labels), allowedIn(scope.view));
  if (objection !== undefined) return { kind: 'policy', needsAction: true, reason: objection };
  const judge = (ids: Iterable<string>): Verdict => {
    const infos = [...ids].flatMap((id) => nodes.get(id) ?? []);
    return judgeNodes(scope, conditionsOf(scope, task), infos);
  };
  const wait = nodeWaitOf(task);
  if (wait !== '') return { kind: 'starting', needsAction: false, reason: wait };
  const volume = awaitedVolume(task);
  if (volume !== undefined) return explainVolume(scope, task, volume, judge);
  const isBound = task.nodeId !== '';
  const { fits, refusals, hints } = judge(
    isBound ? new Set(tasks.map(({ nodeId }) => nodeId)) : nodes.keys(),
  );
  if (isBound ? refusals.length === 0 : fits) {
    return { kind: 'starting', needsAction: false, reason: 'waiting for the scheduler' };
  }
  const reason = isBound ? 'the node cannot run its task' : 'no suitable node';
  const isFull = refusals.some(
    ({ condition, onlyCount }) => onlyCount > 0 && capacityConditions.includes(condition),
  );
  const more = isFull && !isBound ? [addNode] : [];
  return { kind: 'placement', needsAction: true, reason, refusals, hints: [...hints, ...more] };
}

/** `nodes` have no task of a global service. The orchestrator tests only two of the conditions. */
export function explainSkippedNodes(scope: Scope, nodes: readonly Node[]): Diagnosis | undefined {
  const conditions = conditionsOf(scope, Task.create({ spec: scope.service.spec?.task })).filter(
    ({ name }) => name === 'availability' || name === 'constraint',
  );
  const infos = nodes.map((node) => new NodeInfo(node));
  const { fits, refusals, hints } = judgeNodes(scope, conditions, infos);
  if (refusals.length === 0) return undefined;
  return !fits && nodes.length === scope.view.node.size
    ? { kind: 'nodes', needsAction: true, reason: 'no node gets a task', refusals, hints }
    : { kind: 'nodes', needsAction: false, reason: 'some nodes get no task', refusals };
}
