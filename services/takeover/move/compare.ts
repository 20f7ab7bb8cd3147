/** Compares a group in Shoal with how it ran in Docker. */
import { messageOf } from '#lib/errors';
import type { Comparison, PublishedPort } from '#services/daemon/takeover/steps';
import { changeText, serviceChanges } from '#services/shared/service-spec/changes';
import type { Group } from '../plan/types.ts';
import type { GroupRecord } from '../record.ts';
import { misplacedTasks, savedSpec } from './homes.ts';
import type { Network, Systems } from './systems.ts';
import { arrivedCount, lastError, runs } from './tasks.ts';
import { hostnameIn, isReady, type Member, type View } from './view.ts';
import { forEach } from './waiting.ts';

export function problemsIn(comparisons: readonly Comparison[]): string[] {
  return comparisons.flatMap(({ subject, problem }) => (problem ? `${subject}: ${problem}` : []));
}

/** `shoal` has the services as Shoal shows them, held or not. */
export function compareSpecs(
  record: Pick<GroupRecord, 'group' | 'specs'>,
  shoal: readonly Member[],
): Comparison[] {
  return record.group.services.map(({ id, name }) => {
    const subject = `spec of service ${name}`;
    const spec = shoal.find((member) => member.id === id)?.service.Spec;
    if (spec === undefined) return { subject, problem: 'Shoal does not have this service' };
    const changes = serviceChanges(savedSpec(record, id), spec).map(changeText).join(', ');
    return { subject, problem: changes && `it differs from Docker's in ${changes}` };
  });
}

/** Picks the comparisons of the secrets, configs and networks that a group uses. */
export function ofGroup(
  comparisons: readonly Comparison[],
  record: Pick<GroupRecord, 'group' | 'specs'>,
): Comparison[] {
  const { services, networks } = record.group;
  const used = new Set(networks.map((name) => `network ${name}`));
  for (const { id } of services) {
    const { Secrets = [], Configs = [] } = savedSpec(record, id).TaskTemplate.ContainerSpec;
    for (const { SecretName } of Secrets) used.add(`secret ${SecretName}`);
    for (const { ConfigName } of Configs) used.add(`config ${ConfigName}`);
  }
  return comparisons.filter(({ subject }) => used.has(subject));
}

/** Empty if at least `expected` replicas run and are healthy. */
export function shortfallOf(member: Member, expected: number): string {
  const count = arrivedCount(member);
  if (count >= expected) return '';
  const error = lastError(member);
  return `${count} of ${expected} run${error && ` (${error})`}`;
}

/** Leaves out the services that did not run in Docker. */
export function compareReplicas({ baseline }: GroupRecord, view: View): Comparison[] {
  return view.members
    .filter(({ id }) => (baseline.running[id] ?? 0) > 0)
    .map((member) => ({
      subject: `replicas of service ${member.name}`,
      problem: shortfallOf(member, baseline.running[member.id] ?? 0),
    }));
}

export function compareHomes(homes: GroupRecord['homes'], view: View): Comparison[] {
  return view.members
    .filter(({ id }) => id in homes)
    .map((member) => {
      const problems = misplacedTasks(member, homes[member.id]).map(({ Slot = 0, NodeID = '' }) => {
        const [node, home] = [NodeID, homes[member.id]?.[Slot] ?? ''];
        return `replica ${Slot} runs on ${hostnameIn(view.nodes, node)}, but its data was on ${hostnameIn(view.nodes, home)}`;
      });
      return { subject: `nodes of service ${member.name}`, problem: problems.join(', ') };
    });
}

export function portText({ port, protocol }: PublishedPort): string {
  return `${port}/${protocol}`;
}

/** Shoal replaces a port number that Docker has chosen if one of its own services has it. */
export function comparePorts({ ports }: Group, shoal: readonly Member[]): Comparison[] {
  const former = ports.filter(({ mode }) => mode === 'ingress').map(portText);
  const present = shoal
    .flatMap(({ service }) => service.Endpoint.Ports ?? [])
    .filter(({ PublishMode }) => PublishMode !== 'host')
    .map(({ PublishedPort, Protocol = 'tcp' }) => `${PublishedPort}/${Protocol}`);
  return former.length === 0 ? [] : [compareNumbers('published ports', former, present)];
}

/** Shoal replaces a subnet that Docker has chosen if one of its own networks overlaps it. */
export function compareSubnets(
  docker: readonly Network[],
  shoal: readonly Network[],
): Comparison[] {
  const subnetsOf = ({ IPAM }: Network): string[] =>
    (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet || []);
  const byId = new Map(shoal.map((network) => [network.Id, network]));
  return docker.flatMap((network) => {
    const [own, former] = [byId.get(network.Id), subnetsOf(network)];
    // Shoal's ingress network always has a subnet of its own.
    if (own === undefined || network.Ingress === true || former.length === 0) return [];
    return compareNumbers(`subnets of network ${network.Name}`, former, subnetsOf(own));
  });
}

function compareNumbers(
  subject: string,
  former: readonly string[],
  present: readonly string[],
): Comparison {
  const lost = former.filter((one) => !present.includes(one)).join(', ');
  const added = present.filter((one) => !former.includes(one)).join(', ');
  return { subject, problem: lost && `Shoal has ${added || 'none'} instead of Docker's ${lost}` };
}

/** The ports on which one node should answer for the group. */
export function portsOn(
  nodeId: string,
  group: Group,
  containerPorts: GroupRecord['baseline']['containerPorts'],
  members: readonly Member[],
): PublishedPort[] {
  const ofTasks = members
    .flatMap(({ tasks }) => tasks.filter((task) => runs(task) && task.NodeID === nodeId))
    .flatMap(({ Status }) => Status.PortStatus?.Ports ?? [])
    .map(({ PublishedPort: port = 0, Protocol: protocol = 'tcp' }): PublishedPort => {
      return { port, protocol, mode: 'host' };
    });
  const ofMesh = group.ports.filter(({ mode }) => mode === 'ingress');
  return [...ofMesh, ...ofTasks, ...(containerPorts[nodeId] ?? [])].filter(({ port }) => port > 0);
}

/** Asks the nodes about containers, volumes and ports. A node that cannot tell is a problem. */
export async function examineNodes(
  systems: Systems,
  record: GroupRecord,
  shoal: View,
): Promise<Comparison[]> {
  const { group, baseline } = record;
  const steady = shoal.members.filter(({ id }) => (baseline.running[id] ?? 0) > 0);
  const hosts = steady.flatMap(({ tasks }) => tasks.filter(runs).map(({ NodeID = '' }) => NodeID));
  const nodeIds = new Set([...baseline.nodeIds, ...hosts]);
  const nodes = shoal.nodes.filter(({ ID }) => nodeIds.has(ID));
  const results = await forEach(nodes, async ({ ID }): Promise<readonly Comparison[]> => {
    const subject = `node ${hostnameIn(nodes, ID)}`;
    const request = {
      containers: record.containers[ID] ?? [],
      volumes: group.volumes.filter(({ nodeId }) => nodeId === ID).map(({ name }) => name),
      ports: portsOn(ID, group, baseline.containerPorts, steady).filter(
        (port) => !baseline.closedPorts.includes(portText(port)),
      ),
    };
    if (Object.values(request).every(({ length }) => length === 0)) return [];
    if (!isReady(nodes, ID)) return [{ subject, problem: 'it is down' }];
    const examined = systems.node(ID).examine(request);
    return examined.catch((error: unknown) => [{ subject, problem: messageOf(error) }]);
  });
  return results.flat();
}
