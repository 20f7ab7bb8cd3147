/**
 * Overlay networks. The transaction that creates a network also chooses its VNI and subnets, so a
 * network that cannot get them is refused at once.
 */

import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { joinedCopy } from '#manager/model/stack-copies';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { isInUse } from '#manager/tasks/allocator/network/reconcile';
import { taskName } from '#model/base/task-name';
import { isWanted } from '#model/base/task-state';
import { aboutField } from '#model/base/validate';
import { validateNetworkSpec } from '#model/checks/network';
import { isPredefined, networkName, normalizeOptions } from '#model/network/network';
import { Network, type NetworkSpec, type Task } from '#proto/gen/swarm';
import { matchesAnnotations } from './filters.ts';
import { requireObject, write } from './request.ts';
import { refuseUsedInDocker } from './takeover/refusals.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

type NetworkMethods = 'getNetwork' | 'listNetworks' | 'createNetwork' | 'removeNetwork';

export function networkHandlers(deps: ControlDeps): Pick<ControlHandlers, NetworkMethods> {
  const { store } = deps;
  return {
    getNetwork: async ({ networkId, name }) => ({ network: find(store.view, networkId, name) }),
    listNetworks: async ({ filters }) => {
      const networks = store.view.network
        .all()
        .filter(({ id, spec }) => matchesAnnotations(filters, id, spec?.annotations));
      return { networks };
    },
    createNetwork: async ({ spec }) => {
      validateNetworkSpec(spec);
      const network = await createNetwork(deps, normalizeOptions(spec));
      return { network };
    },
    removeNetwork: ({ networkId, name }) =>
      write(store, (tx) => removeNetwork(tx, find(tx, networkId, name))),
  };
}

/** Looks up by id or, if that is empty, by name. */
function find(view: ReadTx, networkId: string, name: string): Network {
  if (networkId === '' && name === '') {
    throw new ShoalError('invalid_argument', 'the request names no network');
  }
  const network =
    networkId === ''
      ? view.network.where('name', name.toLowerCase())[0]
      : view.network.get(networkId);
  return requireObject('network', networkId || name, network);
}

function createNetwork(deps: ControlDeps, spec: NetworkSpec): Promise<Network> {
  const id = newId(deps.random);
  return deps.store.update((tx) => {
    refuseDuplicate(tx, spec);
    const copyId = joinedCopy(tx, spec.annotations)?.id ?? '';
    const allocate = (): Network => deps.allocateNetwork(tx, Network.create({ id, spec, copyId }));
    return tx.create('network', aboutField('IPAM.Config', allocate));
  });
}

function refuseDuplicate(view: ReadTx, spec: NetworkSpec): void {
  const name = spec.annotations?.name ?? '';
  const same = view.network.where('name', name.toLowerCase())[0];
  if (same?.pendingDelete === true) {
    const reason = `network ${name} is being removed: its last tasks are stopping`;
    throw new ShoalError('already_exists', `${reason}; try again when they have stopped`);
  }
  if (same !== undefined) {
    throw new ShoalError('already_exists', `network with name ${name} already exists (${same.id})`);
  }
  if (!spec.ingress) return;
  const ingress = view.network.all().find((network) => network.spec?.ingress === true);
  if (ingress === undefined) return;
  const message = `ingress network (${ingress.id}) is already present: a swarm has one`;
  throw new ShoalError('already_exists', message);
}

/** Removes the network at once, or after the last task in it has stopped. */
function removeNetwork(tx: WriteTx, network: Network): void {
  const name = networkName(network);
  if (isPredefined(network)) {
    const message = `${name} is a pre-defined network and cannot be removed`;
    throw new ShoalError('permission_denied', message);
  }
  if (network.spec?.ingress === true) {
    const reason = 'every container uses it to reach the outside';
    throw new ShoalError('failed_precondition', `network ${name} cannot be removed: ${reason}`);
  }
  refuseUsedByServices(tx, network);
  const tasks = tx.task.where('network', network.id);
  refuseUsedByContainers(tx, network, tasks);
  if (!isInUse(tx, network.id)) tx.remove('network', network.id);
  else if (!network.pendingDelete) tx.update('network', { ...network, pendingDelete: true });
}

/** Number of services that an error message lists. */
const servicesNamedMax = 10;

function refuseUsedByServices(view: ReadTx, network: Network): void {
  const services = view.service.where('network', network.id);
  if (services.length === 0) return;
  refuseUsedInDocker('network', network, services);
  const names = services
    .slice(0, servicesNamedMax)
    .map(({ id, spec }) => spec?.annotations?.name ?? id)
    .sort()
    .join(', ');
  const more = services.length > servicesNamedMax ? ', …' : '';
  const isOne = services.length === 1;
  const [noun, them] = isOne ? ['service', 'it'] : ['services', 'them'];
  throw new ShoalError(
    'failed_precondition',
    `network ${networkName(network)} is in use by ${noun} ${names}${more}: ` +
      `remove ${them}, or update ${them} without the network (--network-rm)`,
  );
}

/** Refuses if users attached containers by hand, because only users can detach those. */
function refuseUsedByContainers(view: ReadTx, network: Network, tasks: readonly Task[]): void {
  const attached = tasks.find((task) => task.spec?.attachment !== undefined && isWanted(task));
  if (attached === undefined) return;
  const host = view.node.get(attached.nodeId)?.description?.hostname ?? attached.nodeId;
  const [name, container] = [networkName(network), taskName(attached)];
  throw new ShoalError(
    'failed_precondition',
    `network ${name} is in use by container ${container} on node ${host}: ` +
      `disconnect it there (docker network disconnect ${name} ${container})`,
  );
}
