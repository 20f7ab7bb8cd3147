/** What the edge of a node tells the metrics. */
import type { EdgeTraffic } from '#proto/gen/shoal';

/** The requests that one revision of a service has answered for a route through this node. */
export interface NodeTrafficTotal
  extends Pick<
    EdgeTraffic,
    'serviceId' | 'route' | 'revision' | 'requests' | 'errors' | 'latencyMs'
  > {
  readonly serviceName: string;
}

export interface EdgeFigures {
  /** Whether the proxy serves the node's routes. Undefined if the node has none to serve. */
  readonly isUp: boolean | undefined;
  /**
   * Counts since the daemon started. They only grow, but those of a removed route or of a revision
   * without tasks are dropped after five minutes.
   */
  totals(): readonly NodeTrafficTotal[];
}
