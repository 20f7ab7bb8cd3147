/** Metrics of a node that serves routes. Only routes label them, never what a client has sent. */

import type { EdgeFigures, NodeTrafficTotal } from '#agent/edge/types';
import { msPerSecond } from '#lib/time-units';
import { type Family, family, perItem } from '../family.ts';

/** One reading of the figures, so that the series of a scrape fit together. */
export interface EdgeState {
  readonly isUp: boolean | undefined;
  readonly totals: readonly NodeTrafficTotal[];
}

export function readEdge(figures: EdgeFigures | undefined): EdgeState | undefined {
  return figures && { isUp: figures.isUp, totals: figures.totals() };
}

const perRevision = perItem(
  ({ totals }: EdgeState) => totals,
  (total) => ({ route: total.route, service: total.serviceName, revision: String(total.revision) }),
);

export const edgeFamilies: readonly Family<EdgeState>[] = [
  family('shoal_edge_up', 'Whether the proxy of this node serves its routes.', ({ isUp }) => isUp),
  perRevision(
    'shoal_route_requests_total',
    'Requests through this node.',
    ({ requests }) => requests,
  ),
  perRevision(
    'shoal_route_errors_total',
    'Requests that got a status of 500 or more, or no response.',
    ({ errors }) => errors,
  ),
  perRevision(
    'shoal_route_latency_seconds_total',
    'The sum of the latencies of all requests.',
    ({ latencyMs }) => latencyMs / msPerSecond,
  ),
];
