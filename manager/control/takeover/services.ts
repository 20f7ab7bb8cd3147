/** Takes the services that run in Docker, without giving them tasks. */
import { refusal } from '#lib/errors';
import { ipBlockHas, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import { portsOf } from '#manager/model/service-ports';
import { asInDocker } from '#manager/sources/takeover/keeper';
import { originOf } from '#manager/sources/takeover/origins';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { validateServiceSpec } from '#model/checks/service';
import { isMesh } from '#model/network/network';
import { replicasOf } from '#model/service/defaults';
import { isReleasedIn, referencesOf } from '#model/takeover/records';
import {
  Endpoint,
  type EndpointVirtualIP,
  type PortConfig,
  Service,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { admit } from '../service/admission.ts';
import { areInConflict } from '../service/ports.ts';
import { nameOf } from './refusals.ts';
import { followsDocker, type Scope } from './scope.ts';

export function syncService(scope: Scope, docker: Service): void {
  const { tx, deps, groups } = scope;
  const stored = tx.service.get(docker.id);
  const group = groups.get(docker.id);
  if (group !== undefined) {
    if (stored?.runsInDocker && !isReleasedIn(group.phase)) takeSlots(scope, stored, docker);
    return;
  }
  if (stored?.runsInDocker === false) return;
  const { spec, jobStatus, dockerSlots, dockerTaskIds } = docker;
  const progress = { jobStatus, dockerSlots, dockerTaskIds };
  const isSameSpec = stored !== undefined && deepEqual(spec, stored.spec);
  if (!isSameSpec) {
    validateServiceSpec(spec, stored?.spec);
    refuseConflicts(scope, docker, spec);
    const ignores = (other: Service): boolean => followsDocker(scope, other);
    admit({ cause: 'sync', view: tx, deps, spec, stored, rights: undefined, ignores });
  }
  refuseMissing(tx, spec);
  if (stored === undefined) {
    const { id, previousSpec } = docker;
    // Docker's versions may be higher than those of Shoal's later updates.
    const specVersion = { index: previousSpec === undefined ? 0 : 1 };
    const service = Service.create({ id, spec, previousSpec, specVersion, ...progress });
    tx.create('service', asInDocker({ ...service, endpoint: endpointOf(tx, docker, undefined) }));
    return;
  }
  const next = {
    ...(isSameSpec ? withPorts(tx, stored, docker) : withSpec(tx, stored, docker)),
    ...progress,
  };
  if (!deepEqual(next, stored)) tx.update('service', next);
}

/** Docker may choose the number of a port after Shoal has read the spec, or choose it again. */
function withPorts(view: ReadTx, stored: Service, docker: Service): Service {
  const ports = docker.endpoint?.ports ?? [];
  if (deepEqual(ports, stored.endpoint?.ports ?? [])) return stored;
  const endpoint = endpointOf(view, docker, stored);
  const isComplete =
    deepEqual(endpoint?.spec, stored.spec?.endpoint) &&
    endpoint?.ports.length === stored.spec?.endpoint?.ports.length;
  return isComplete ? { ...stored, endpoint } : stored;
}

/** Docker's previous spec is not taken: after an undo it is the parked one. */
function withSpec(view: ReadTx, stored: Service, docker: Service): Service {
  return {
    ...stored,
    spec: docker.spec,
    specVersion: stored.meta?.version,
    previousSpec: stored.spec,
    previousSpecVersion: stored.specVersion,
    autoscale: undefined,
    endpoint: endpointOf(view, docker, stored),
  };
}

/** Docker forgets the slots of a parked service, so only a complete list is taken. */
function takeSlots({ tx }: Scope, stored: Service, { dockerSlots }: Service): void {
  if (dockerSlots.length < replicasOf(stored.spec)) return;
  if (!deepEqual(dockerSlots, stored.dockerSlots)) tx.update('service', { ...stored, dockerSlots });
}

function refuseMissing(view: ReadTx, spec: ServiceSpec | undefined): void {
  for (const { table, id } of referencesOf(spec)) {
    const { problem } = originOf(view, id);
    if (problem !== '') throw refusal(problem);
    if (view[table].get(id) === undefined) throw refusal(`its ${table} ${id} is missing`);
  }
}

/** Another copy of Docker's may still have a port, but the same sync takes it from that one. */
function refuseConflicts(scope: Scope, docker: Service, spec: ServiceSpec): void {
  const { tx } = scope;
  const [holder] = tx.service.where('name', nameOf(docker).toLowerCase());
  if (holder !== undefined && holder.id !== docker.id) {
    throw refusal('Shoal has another service of this name: remove one of the two');
  }
  for (const port of spec.endpoint?.ports ?? []) {
    const user = usersOf(tx, docker.id, port).find((other) => !followsDocker(scope, other));
    if (user === undefined) continue;
    throw refusal(
      `service ${nameOf(user)} publishes its port ${port.publishedPort} in Shoal: ` +
        'give one of the two another port',
    );
  }
}

function usersOf(view: ReadTx, serviceId: string, port: PortConfig): Service[] {
  return view.service
    .all()
    .filter((other) => other.id !== serviceId)
    .filter((other) => portsOf(other).some((taken) => areInConflict(port, taken)));
}

/**
 * Docker's ports and addresses, as far as they are free in Shoal. The allocator replaces those that
 * are left out. An address that the service has in Shoal stays.
 */
function endpointOf(view: ReadTx, docker: Service, stored?: Service): Endpoint | undefined {
  const { id, endpoint } = docker;
  if (endpoint === undefined) return stored?.endpoint;
  const own = stored?.endpoint?.virtualIps ?? [];
  const added = endpoint.virtualIps.filter(
    (vip) => !own.some(({ networkId }) => networkId === vip.networkId),
  );
  const taken = added.filter((vip) => !isFree(view, vip)).map(({ networkId }) => networkId);
  return Endpoint.create({
    spec: endpoint.spec,
    ports: endpoint.ports.filter((port) => !isMesh(port) || usersOf(view, id, port).length === 0),
    virtualIps: [...own, ...added.filter(({ networkId }) => !taken.includes(networkId))],
  });
}

/** The addresses of ended tasks count as taken, because they may be in quarantine. */
function isFree(view: ReadTx, { networkId, addr }: EndpointVirtualIP): boolean {
  const ip = parseIp(addr.split('/')[0] ?? '');
  const isInSubnet = view.network.get(networkId)?.ipam?.configs.some(({ subnet }) => {
    const block = parseIpBlock(subnet);
    return ip !== undefined && block !== undefined && ipBlockHas(block, ip);
  });
  const hasIt = ({ endpoint }: Service): boolean =>
    endpoint?.virtualIps.some((vip) => vip.addr === addr) ?? false;
  const tasks = view.task.where('network', networkId);
  return (
    isInSubnet === true &&
    !view.service.all().some(hasIt) &&
    !tasks.some(({ networks }) => networks.some(({ addresses }) => addresses.includes(addr)))
  );
}
