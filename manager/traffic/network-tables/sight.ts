/** What the nodes report about their links and ports, for `manager/traffic/fitness/`. */
import { printable } from '#lib/text/printable';
import type { EdgePorts, ReportTablesRequest } from '#proto/gen/shoal';
import { truncated } from './node-reports.ts';

/** See `ReportTablesRequest`. */
export interface Sight {
  readonly silentNodes: ReadonlySet<string>;
  readonly answeringNodes: ReadonlySet<string>;
  readonly edgePorts: EdgePorts | undefined;
  readonly isEdgeUnfit: boolean;
  readonly hearsVrrp: boolean;
}

export interface Sights {
  /** Undefined unless the leader hears the node, and has a report of its present stream. */
  sightOf(nodeId: string): Sight | undefined;
  /** Whether the node probes the peer, because that has a task in one of its networks. */
  probes(nodeId: string, peerId: string): boolean;
}

/** The edge has two ports. The leader may store the lists and the chain, so it limits them. */
const portsMax = 2;

export function sightIn(request: ReportTablesRequest): Sight {
  const { edgePorts, isEdgeUnfit, hearsVrrp } = request;
  return {
    silentNodes: new Set(request.silentNodes),
    answeringNodes: new Set(request.answeringNodes),
    edgePorts: edgePorts && {
      closed: edgePorts.closed.slice(0, portsMax),
      restricted: edgePorts.restricted.slice(0, portsMax),
      chain: printable(truncated(edgePorts.chain)),
    },
    isEdgeUnfit,
    hearsVrrp,
  };
}
