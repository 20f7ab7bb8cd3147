/**
 * Finds what was made in Shoal and stands in the way of a group. A move learns this when Shoal
 * refuses its writes, which `check` must not make.
 */
import { messageOf } from '#lib/errors';
import { areInConflict } from '#manager/control/service/ports';
import { httpPort, httpsPort } from '#model/edge/routes';
import { isMesh } from '#model/network/network';
import { settings } from '#model/settings/table';
import { type PortConfig, PortConfigProtocol, type Service } from '#proto/gen/swarm';
import { port as portCodec } from '#services/daemon/api/convert/spec/common';
import { unsharedText } from '#services/daemon/takeover/examine';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks, subjectOf } from '#services/daemon/takeover/findings';
import type { Inventory, NodeSteps } from '#services/daemon/takeover/steps';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { forEach } from '../move/waiting.ts';
import type { Group } from '../plan/types.ts';

/** Whether a port in host mode is on a node of the edge, only the leader can tell. */
function isEdgePort(port: PortConfig): boolean {
  const isTcp = port.protocol === PortConfigProtocol.TCP;
  return isTcp && isMesh(port) && [httpPort, httpsPort].includes(port.publishedPort);
}

/** `groups` have not begun to move. Pure. */
export function serviceClashes(
  groups: readonly Group[],
  docker: readonly Service[],
  shoal: readonly ServiceJson[],
): Finding[] {
  const waiting = new Set(groups.flatMap(({ services }) => services.map(({ id }) => id)));
  // The copies of Docker's services follow its changes, so they cannot clash with them.
  const own = shoal.filter(({ ID, RunsInDocker }) => !RunsInDocker && !waiting.has(ID));
  const names = new Set(own.map(({ Spec }) => Spec.Name.toLowerCase()));
  const taken = own
    .flatMap(({ Spec, Endpoint }) =>
      (Endpoint.Ports ?? []).map((json) => ({ user: Spec.Name, port: portCodec.decode(json, '') })),
    )
    .filter(({ port }) => port.publishedPort !== 0);
  const routed = own.find(({ Spec }) => Spec.Labels?.[settings.route.name]);
  return docker
    .filter(({ id }) => waiting.has(id))
    .flatMap((service) => {
      const subject = subjectOf('service', service);
      if (names.has(subject.name.toLowerCase())) {
        return blocks(subject, 'Shoal has another service of this name', 'Remove one of the two');
      }
      const ports = service.spec?.endpoint?.ports ?? [];
      const ofEdge = ports.find(isEdgePort);
      if (routed !== undefined && ofEdge !== undefined) {
        const problem = `The routes of service ${routed.Spec.Name} need its port ${ofEdge.publishedPort} in Shoal`;
        return blocks(subject, problem, 'Give it another port, or remove the routes');
      }
      return taken
        .filter(({ port }) => ports.some((wanted) => areInConflict(wanted, port)))
        .map(({ user, port }) => {
          const problem = `Service ${user} publishes its port ${port.publishedPort} in Shoal`;
          return blocks(subject, problem, 'Give one of the two another port');
        });
    });
}

/** The volumes of the groups that Shoal has too, with other data or settings. */
export async function volumeClashes(
  groups: readonly Group[],
  inventories: readonly Inventory[],
  stepsOf: (nodeId: string) => Pick<NodeSteps, 'examine'>,
): Promise<Finding[]> {
  const used = Map.groupBy(
    groups.flatMap(({ volumes }) => volumes),
    ({ nodeId }) => nodeId,
  );
  const found = await forEach(inventories, async ({ nodeId, hostname: node }) => {
    const volumes = (used.get(nodeId) ?? []).map(({ name }) => name);
    if (volumes.length === 0) return [];
    const results = await stepsOf(nodeId)
      .examine({ containers: [], ports: [], volumes })
      .catch((cause: unknown) => {
        throw new Error(`cannot examine the volumes of ${node}: ${messageOf(cause)}`, { cause });
      });
    return volumes.flatMap((name, at) => {
      const problem = results[at]?.problem ?? '';
      if (problem === '' || problem === unsharedText) return [];
      const remedy = `Save what you need, then remove one of the two on that node with \`shoal volume rm ${name}\` or \`docker volume rm ${name}\``;
      const finding = blocks(
        { kind: 'volume', name },
        `It exists in Shoal too: ${problem}`,
        remedy,
      );
      return { ...finding, Node: node, NodeId: nodeId };
    });
  });
  return found.flat();
}
