/** Checks the settings of the floating addresses, and tells who holds them. */
import { ShoalError } from '#lib/errors';
import { parseSubnet } from '#lib/ip/ip-address';
import { formatIp } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { servesRoutes } from '#model/edge/edge-settings';
import { exclusionOf, floatingOf, floatingPolicyOf } from '#model/edge/floating';
import { gatewayRangeOf } from '#model/network/gateway-range';
import { addressesOfNode } from '#model/network/machine-addresses';
import { hostnameOf } from '#model/node/basics';
import { isLastResort, unfitnessOf } from '#model/node/fitness';
import {
  type Cluster,
  type ClusterSpec,
  type FloatingStatus,
  type Node,
  NodeStatusState,
} from '#proto/gen/swarm';

const what = 'the swarm cannot have a floating address';

function refuseUsedAddress(view: ReadTx, address: string): void {
  const refuse = (why: string): never => {
    throw new ShoalError(
      'invalid_argument',
      `${address} cannot float: ${why}; choose an unused address`,
    );
  };
  for (const node of view.node.all()) {
    const own = [...addressesOfNode(node).map(formatIp), node.description?.floating?.source];
    if (own.includes(address)) refuse(`it belongs to node ${hostnameOf(node)}`);
  }
  const range = gatewayRangeOf(view);
  if (parseSubnet(range)?.contains(address)) refuse(`containers get the addresses of ${range}`);
}

/** Errors: invalid_argument, failed_precondition. */
export function refuseBadFloatingSettings(view: ReadTx, stored: Cluster, spec: ClusterSpec): void {
  const [before, policy] = [stored, { ...stored, spec }].map(floatingPolicyOf);
  if (policy === undefined || deepEqual(policy, before)) return;
  for (const address of policy.addresses) refuseUsedAddress(view, address);
  if (!view.node.all().some((node) => servesRoutes(node, { spec }))) {
    const why = 'no node serves routes; change --edge-constraint';
    throw new ShoalError('failed_precondition', `${what}: ${why}`);
  }
  if (policy.job !== '' && view.service.where('name', policy.job).length === 0) {
    const message = `--edge-address-job names service ${policy.job}, which does not exist: create it first`;
    throw new ShoalError('failed_precondition', message);
  }
}

/** The checks need the swarm's nodes and services. */
export function refuseFloatingOfNewSwarm(spec: ClusterSpec): void {
  if (floatingPolicyOf({ id: '', spec }) === undefined) return;
  const message = 'a new swarm cannot have a floating address: set it with "shoal swarm update"';
  throw new ShoalError('invalid_argument', message);
}

export function floatingStatusOf(view: ReadTx): FloatingStatus | undefined {
  const floating = floatingOf(view);
  if (floating === undefined) return undefined;
  const { addresses, job, routerId, holders, candidates } = floating;
  const nodes = floating.nodes.map((node) => ({
    nodeId: node.id,
    hostname: hostnameOf(node),
    isHolder: holders.includes(node),
    exclusion: candidates.includes(node) ? '' : exclusionOf(node, floating),
    unfitness: isLastResort(node) ? (unfitnessOf(node) ?? '') : '',
  }));
  nodes.sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
  const isAwaited = ({ status }: Node): boolean => status?.state === NodeStatusState.UNKNOWN;
  const isHolderUnknown = holders.length === 0 && floating.nodes.some(isAwaited);
  return { addresses, job, routerId, nodes, isHolderUnknown };
}
