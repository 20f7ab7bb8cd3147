/** Totals, the services that change or have a problem, and every node with its tasks. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { sum } from '#lib/collections';
import { compareHealth, isJob, serviceHealth } from '../../model/health.ts';
import { countHealth } from '../../model/problems.ts';
import { counted, numberText, withoutDigest } from '../../model/text.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Filter, PageHead } from '../parts/layout.tsx';
import { Badge, CopyMark, type OfServices, Progress } from '../parts/status.tsx';
import { Picture } from './picture.tsx';
import { NoServices } from './services.tsx';

const attentionRowsMax = 4;

interface TotalProps {
  readonly title: string;
  /** Undefined if it is not known. */
  readonly count: number | undefined;
  readonly of: number;
}

function Total({ title, count, of }: TotalProps): VNode {
  return (
    <div class="card total">
      <dt>{title}</dt>
      <dd>
        <b>{count === undefined ? '?' : numberText(count)}</b> of {numberText(of)}
      </dd>
    </div>
  );
}

export function Totals(): VNode {
  const { cluster } = useLive();
  const nodes = cluster.list('node');
  const managers = nodes.filter(({ Role }) => Role === 'manager').length;
  const services = cluster.list('service');
  const lasting = services
    .filter((each) => !isJob(each))
    .map((each) => serviceHealth(cluster, each));
  const { Leader, Unreachable } = cluster.managers;
  const { problems } = cluster;
  const sound = services.filter(({ ID }) => problems.ofService(ID).length === 0);
  return (
    <dl class="totals">
      <Total
        title="Nodes up"
        count={nodes.filter(({ State }) => State === 'ready').length}
        of={nodes.length}
      />
      <Total
        title="Managers up"
        count={Leader === '' ? undefined : managers - Unreachable.length}
        of={managers}
      />
      <Total
        title="Services without problems"
        count={problems.isKnown ? sound.length : undefined}
        of={services.length}
      />
      <Total
        title="Replicas running"
        count={sum(lasting.map(({ running, desired }) => Math.min(running, desired)))}
        of={sum(lasting.map(({ desired, completed }) => Math.max(0, desired - completed)))}
      />
    </dl>
  );
}

export function Attention({ services }: OfServices): VNode | null {
  const { cluster } = useLive();
  const rows = services
    .map((service) => ({ service, health: serviceHealth(cluster, service) }))
    .sort((a, b) => compareHealth(a.health, b.health));
  if (cluster.rows.service.size === 0) return null;
  const { problems } = cluster;
  const overall =
    countHealth(problems.all) ?? problems.sound(problems.isKnown ? 'No problems' : 'Not known');
  return (
    <ul class="card attention" aria-label="Services that are changing or need attention">
      {/* Holds the place of a row, so that the nodes do not jump when an update begins. */}
      {rows.length === 0 && (
        <li>
          <Badge {...overall} />
          <a href={href('status')}>See the status</a>
        </li>
      )}
      {rows.slice(0, attentionRowsMax).map(({ service, health }) => (
        <li key={service.ID}>
          <Badge {...health} />
          <a class="name" href={href('services', service.Name)}>
            {service.Name}
          </a>
          {service.InCopy && <CopyMark />}
          <span class="muted clip">
            {problems.ofService(service.ID)[0]?.Cause ??
              (health.error || withoutDigest(service.Image))}
          </span>
          <Progress service={service} />
        </li>
      ))}
      {rows.length > attentionRowsMax && (
        <li>
          <a href={href('services')}>{counted(rows.length - attentionRowsMax, 'more service')}</a>
        </li>
      )}
    </ul>
  );
}

export function ClusterPage(): VNode {
  const { cluster } = useLive();
  const [query, setQuery] = useState('');
  const notable = cluster
    .list('service')
    .filter((each) => !['good', 'idle'].includes(serviceHealth(cluster, each).tone));
  return (
    <>
      <PageHead title="Cluster" note="Every node with its tasks, as they change.">
        <Filter label="Filter nodes and tasks" value={query} onChange={setQuery} />
      </PageHead>
      <Totals />
      <Attention services={notable} />
      <Picture query={query.trim()} />
      {cluster.rows.service.size === 0 && <NoServices />}
    </>
  );
}
