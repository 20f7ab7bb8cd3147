/**
 * Checks whether a container may be attached to a network, and creates the task for it. The task
 * has runtime `attachment` and gets its address and interface like any other task. Pure functions.
 */
import { ShoalError } from '#lib/errors';
import { parseIp } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import { taskName } from '#model/base/task-name';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { validateAliases } from '#model/checks/task';
import { isLan, isNodeLocal, networkName } from '#model/network/network';
import {
  Annotations,
  type Network,
  NetworkAttachmentConfig,
  NetworkAttachmentSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import {
  attachmentsPerContainerMax,
  attachmentsPerNodeMax,
  containerNameLengthMax,
} from './limits.ts';

export interface RequestedAttachment {
  readonly id: string;
  readonly nodeId: string;
  readonly containerId: string;
  /** Name of a container that was created on the node directly; empty for a task's container. */
  readonly containerName: string;
  readonly config: NetworkAttachmentConfig;
}

/** The task or node that the container belongs to. */
interface Owner {
  readonly name: string;
  readonly nodeId: string;
  readonly networkIds: readonly string[];
}

/** Returns the task to create. Throws an error for the user if the container cannot be attached. */
export function planAttachment(view: ReadTx, requested: RequestedAttachment): Task {
  const { id, nodeId, containerId, config } = requested;
  const network = findNetwork(view, config.target);
  refuseNetwork(network);
  const owner = ownerOf(view, requested);
  refuseDuplicate(view, owner, containerId, network);
  validateAliases('EndpointConfig.Aliases', config.aliases);
  for (const address of config.addresses) refuseAddress(address);
  const { aliases, addresses } = config;
  return Task.create({
    id,
    nodeId,
    // The container's name, which others in the network can resolve.
    annotations: Annotations.create({ name: owner.name }),
    spec: TaskSpec.create({
      attachment: NetworkAttachmentSpec.create({ containerId }),
      networks: [NetworkAttachmentConfig.create({ target: network.id, aliases, addresses })],
    }),
    status: TaskStatus.create({ state: TaskState.NEW, message: 'created' }),
    desiredState: TaskState.RUNNING,
  });
}

/** Finds a network by id, name, or a unique prefix of its id. */
function findNetwork(view: ReadTx, wanted: string): Network {
  const exact = view.network.get(wanted) ?? view.network.where('name', wanted.toLowerCase())[0];
  if (exact !== undefined) return exact;
  const matches = view.network.all().filter(({ id }) => wanted !== '' && id.startsWith(wanted));
  const [match] = matches;
  if (match === undefined) throw new ShoalError('not_found', `network ${wanted} not found`);
  if (matches.length === 1) return match;
  const message = `network ${wanted} is ambiguous (${matches.length} matches found)`;
  throw new ShoalError('invalid_argument', message);
}

function refuseNetwork(network: Network): void {
  const name = networkName(network);
  if (network.pendingDelete) {
    const reason = 'it is being removed: its last tasks are stopping';
    throw new ShoalError('not_found', `network ${name} not found: ${reason}`);
  }
  if (network.spec?.ingress === true || isNodeLocal(network)) {
    const reason = 'only attachable overlay networks can be connected to';
    throw new ShoalError('permission_denied', `network ${name} not manually attachable: ${reason}`);
  }
  if (isLan(network)) {
    const reason = 'containers join a macvlan network by their service only';
    const instead = 'use "docker service update --network-add"';
    const message = `network ${name} not manually attachable: ${reason}; ${instead}`;
    throw new ShoalError('permission_denied', message);
  }
  if (network.spec?.attachable === true) return;
  const instead = 'create it with --attachable, or use "docker service update --network-add"';
  throw new ShoalError('permission_denied', `network ${name} not manually attachable: ${instead}`);
}

/** A full container id. */
const idPattern = /^[0-9a-f]{64}$/;
const namePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]+$/;

/**
 * Finds the owner of the container. The managers know the containers of tasks. For all others, the
 * node vouches by sending a name, which only gets it addresses for itself.
 */
function ownerOf(view: ReadTx, { nodeId, containerId, containerName }: RequestedAttachment): Owner {
  const task = view.task
    .where('node', nodeId)
    .find(
      ({ spec, status }) =>
        spec?.attachment === undefined &&
        containerId !== '' &&
        status?.container?.containerId === containerId,
    );
  if (task === undefined && containerName !== '') {
    checkStandalone(containerId, containerName);
    return { name: containerName, nodeId, networkIds: [] };
  }
  if (task === undefined || observedState(task) !== TaskState.RUNNING) {
    const reason = 'the managers know no running container with this id on this node';
    throw new ShoalError(
      'failed_precondition',
      `container ${containerId} not connected: ${reason}`,
    );
  }
  refuseTask(task);
  const networkIds = task.networks.flatMap(({ network }) => network?.id ?? []);
  return { name: taskName(task), nodeId, networkIds };
}

function checkStandalone(containerId: string, name: string): void {
  if (!idPattern.test(containerId)) {
    throw new ShoalError('invalid_argument', `container id "${containerId}" is not usable`);
  }
  if (namePattern.test(name) && name.length <= containerNameLengthMax) return;
  throw new ShoalError('invalid_argument', `Invalid container name (${name.slice(0, 200)})`);
}

function refuseTask(task: Task): void {
  if (!isActive(task.desiredState)) {
    const message = `container ${taskName(task)} is being stopped: nothing is connected to it`;
    throw new ShoalError('failed_precondition', message);
  }
  const exclusive = task.networks.find(({ network }) =>
    ['host', 'null'].includes(network?.spec?.driverConfig?.name ?? ''),
  );
  if (exclusive?.network === undefined) return;
  const where = networkName(exclusive.network);
  const message = `container ${taskName(task)} is in network ${where} and cannot join another one`;
  throw new ShoalError('failed_precondition', message);
}

/** Whether the node has the attachment or may still set it up. True while it is being removed. */
function isPresent(task: Task): boolean {
  const state = observedState(task);
  if (isTerminal(state)) return false;
  return isActive(task.desiredState) || state >= TaskState.ASSIGNED;
}

function attachmentsOn(view: ReadTx, nodeId: string): Task[] {
  return view.task
    .where('node', nodeId)
    .filter((task) => task.spec?.attachment !== undefined && isPresent(task));
}

function refuseDuplicate(view: ReadTx, owner: Owner, containerId: string, network: Network): void {
  const { name, nodeId, networkIds } = owner;
  const ofNode = attachmentsOn(view, nodeId);
  const ofContainer = ofNode.filter(({ spec }) => spec?.attachment?.containerId === containerId);
  const hasIt =
    networkIds.includes(network.id) ||
    ofContainer.some(({ spec }) => spec?.networks[0]?.target === network.id);
  if (hasIt) {
    const message = `endpoint with name ${name} already exists in network ${networkName(network)}`;
    throw new ShoalError('already_exists', message);
  }
  if (ofContainer.length >= attachmentsPerContainerMax) {
    const message = `container ${name} is connected to ${ofContainer.length} networks, which is the limit`;
    throw new ShoalError('resource_exhausted', message);
  }
  if (ofNode.length < attachmentsPerNodeMax) return;
  const message = `containers of this node have ${ofNode.length} attachments, which is the limit`;
  throw new ShoalError('resource_exhausted', message);
}

function refuseAddress(address: string): void {
  if (parseIp(address) !== undefined) return;
  const message = `invalid address ${JSON.stringify(address)}: use one of the network's subnet`;
  throw new ShoalError('invalid_argument', message);
}
