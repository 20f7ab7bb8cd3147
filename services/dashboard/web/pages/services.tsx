/** The list of services. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { serviceHealth } from '../../model/health.ts';
import { counted, matches, withoutDigest } from '../../model/text.ts';
import type { ServiceRow } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Empty, Filter, PageHead } from '../parts/layout.tsx';
import { Badge, CopyMark, type OfServices, Progress } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';
import { RouteLinks } from './routes.tsx';

const linksMax = 5;

export function modeText({ Mode, Autoscale }: ServiceRow): string {
  return Autoscale === null
    ? Mode.replace('-', ' ')
    : `autoscaled ${Autoscale.Min}–${Autoscale.Max}`;
}

export function NoServices(): VNode {
  return (
    <Empty command="shoal service create --name web --replicas 3 -p 8080:80 nginx">
      No services yet. Create one and watch its tasks appear.
    </Empty>
  );
}

export function ServiceLinks({ services }: OfServices): VNode {
  return (
    <span class="row links">
      {services.slice(0, linksMax).map(({ Name }) => (
        <a key={Name} href={href('services', Name)}>
          {Name}
        </a>
      ))}
      {services.length > linksMax && (
        <span class="muted">and {services.length - linksMax} more</span>
      )}
      {services.length === 0 && <span class="muted">no service</span>}
    </span>
  );
}

/** The services that use a network, secret or config. */
export function UsedBy({ id }: { readonly id: string }): VNode {
  return (
    <ServiceLinks
      services={useLive()
        .cluster.list('service')
        .filter(({ Uses }) => Uses.includes(id))}
    />
  );
}

export function ServiceTable({ services }: OfServices): VNode {
  const { cluster } = useLive();
  return (
    <Table
      rows={services}
      empty={cluster.rows.service.size === 0 ? <NoServices /> : <Empty>No service matches.</Empty>}
      columns={{
        Service: (service) => (
          <div>
            <a class="name" href={href('services', service.Name)}>
              {service.Name}
            </a>
            {service.InCopy && <CopyMark />}
            <p class="detail">{modeText(service)}</p>
          </div>
        ),
        State: (service) => <Badge {...serviceHealth(cluster, service)} />,
        Tasks: (service) => <Progress service={service} />,
        Image: ({ Image }) => <code title={Image}>{withoutDigest(Image)}</code>,
        ...(services.some(({ Ports }) => Ports.length > 0) && {
          Ports: ({ Ports }: ServiceRow) => Ports.join(', '),
        }),
        ...(services.some(({ Routes }) => Routes) && {
          Routes: ({ Routes }: ServiceRow) => Routes && <RouteLinks routes={Routes} />,
        }),
      }}
    />
  );
}

export function ServicesPage(): VNode {
  const { cluster } = useLive();
  const [query, setQuery] = useState('');
  const all = cluster.list('service');
  return (
    <>
      <PageHead title="Services" note={counted(all.length, 'service')}>
        <Filter label="Filter services" value={query} onChange={setQuery} />
      </PageHead>
      <ServiceTable
        services={all.filter((each) =>
          matches(query, each.Name, withoutDigest(each.Image), serviceHealth(cluster, each).label),
        )}
      />
    </>
  );
}
