/** The routes of the services, with their certificates and the requests of the last minute. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { RouteJson, RoutesJson } from '#services/shared/api-types/edge';
import { errorRateText, latencyText } from '#services/shared/service-spec/release-text';
import {
  issuerText,
  optionsText,
  rateText,
  routeName,
} from '#services/shared/service-spec/route-text';
import { expiryOf, revisionText, routeHealth, routeUrl } from '../../model/routes.ts';
import { counted, matches } from '../../model/text.ts';
import { useLive, usePolled } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Empty, Filter, PageHead, Pending } from '../parts/layout.tsx';
import { ProblemCards } from '../parts/problem-list.tsx';
import { type OfServices, State } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';

/** Traffic is not in the overview. The nodes report it at this interval. */
const refreshMs = 2_000;
/** The table of routes has all of them. */
const linksMax = 3;

/** `route` is `HOST` or `HOST/PATH`. */
function RouteLink({ route }: { readonly route: string }): VNode {
  const url = routeUrl(route);
  if (url === undefined) return <span>{route}</span>;
  return (
    <a href={url} target="_blank" rel="noreferrer">
      {route}
    </a>
  );
}

export function RouteLinks({ routes }: { readonly routes: readonly string[] }): VNode {
  return (
    <span class="row links">
      {routes.slice(0, linksMax).map((route) => (
        <RouteLink key={route} route={route} />
      ))}
      {routes.length > linksMax && <span class="muted">and {routes.length - linksMax} more</span>}
    </span>
  );
}

function Certificate({ route }: { readonly route: RouteJson }): VNode {
  const { nowMs } = useLive();
  return (
    <div>
      {issuerText(route)}
      <p class="detail" title={route.Certificate?.NotAfter}>
        {expiryOf(route, nowMs)}
      </p>
    </div>
  );
}

function Traffic({ route }: { readonly route: RouteJson }): VNode {
  if (route.Traffic.length === 0) return <span class="muted">no requests</span>;
  return (
    <ul class="traffic">
      {route.Traffic.map((part) => (
        <li key={revisionText(part)}>
          <span class="muted">{revisionText(part)}</span>
          <span>{rateText(part.RequestsPerSecond)}/s</span>
          <span class={part.ErrorsPerSecond > 0 ? 'errors' : undefined}>
            {errorRateText(part.ErrorsPerSecond, part.RequestsPerSecond)} errors
          </span>
          <span>{latencyText(part.MeanLatencyMs)}</span>
        </li>
      ))}
    </ul>
  );
}

function RouteTable({
  Routes,
  empty,
}: Pick<RoutesJson, 'Routes'> & { readonly empty: VNode }): VNode {
  const { problems } = useLive().cluster;
  return (
    <Table
      rows={Routes.map((route) => ({ ...route, ID: `${routeName(route)} ${route.ServiceID}` }))}
      empty={empty}
      columns={{
        Route: (route) => (
          <div>
            <b>
              <RouteLink route={routeName(route)} />
            </b>
            <p class="detail">
              to <a href={href('services', route.ServiceName)}>{route.ServiceName}</a>, port{' '}
              {route.Port}
            </p>
            <p class="detail">{optionsText(route)}</p>
          </div>
        ),
        State: (route) => (
          <State
            health={routeHealth(problems, route)}
            text={route.Error && problems.ofRoute(route).length === 0 ? route.Error : undefined}
          />
        ),
        Backends: ({ ReadyBackends, DesiredBackends }) => `${ReadyBackends}/${DesiredBackends}`,
        Certificate: (route) => <Certificate route={route} />,
        'Last minute': (route) => <Traffic route={route} />,
      }}
    />
  );
}

export function ServiceRoutes({ services }: OfServices): VNode {
  const filters = encodeURIComponent(JSON.stringify({ service: services.map(({ ID }) => ID) }));
  const { value, error } = usePolled<RoutesJson>(`/shoal/v1/routes?filters=${filters}`, refreshMs);
  if (value === undefined) return <Pending error={error} />;
  // An empty filter selects all routes.
  const routes = services.length > 0 ? value.Routes : [];
  return <RouteTable Routes={routes} empty={<Empty>No routes to show.</Empty>} />;
}

export function RoutesPage(): VNode {
  const [query, setQuery] = useState('');
  const { value, error } = usePolled<RoutesJson>('/shoal/v1/routes', refreshMs);
  const { problems } = useLive().cluster;
  const listed = problems.all.filter((one) => one.Object.Type === 'route' || one.Kind === 'proxy');
  const all = value?.Routes ?? [];
  const shown = all.filter((route) =>
    matches(query, routeName(route), route.ServiceName, routeHealth(problems, route).label),
  );
  const empty =
    all.length > 0 ? (
      <Empty>No route matches.</Empty>
    ) : (
      <Empty command="shoal service create --name web --route shop.example.com:80 nginx">
        No routes yet. A route serves a service by HTTPS under a name.
      </Empty>
    );
  return (
    <>
      <PageHead title="Routes" note={value ? counted(all.length, 'route') : ''}>
        <Filter label="Filter routes" value={query} onChange={setQuery} />
      </PageHead>
      <ProblemCards problems={listed} />
      {value === undefined ? (
        <Pending error={error} />
      ) : (
        <RouteTable Routes={shown} empty={empty} />
      )}
    </>
  );
}
