/**
 * The networks of standalone containers. A container has its networks before its process starts and
 * keeps them while it is up. For each overlay network it has an attachment from the managers.
 */

import { type Clock, within } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { poll } from '#lib/poll';
import { abortable, ignoreRejection } from '#lib/signal';
import { isActive, isTerminal } from '#model/base/task-state';
import { networkName } from '#model/network/network';
import type { Network } from '#proto/gen/swarm';
import type { Bridges } from '../../network/bridge/bridges.ts';
import { settingsOf } from '../../network/bridge/options.ts';
import type { GatewayEnd } from '../../network/bridge/types.ts';
import type { NodeNetworking } from '../../network/node-networking.ts';
import {
  parseResolvConf,
  renderHostResolvConf,
  renderResolvConf,
} from '../../network/resolver/resolv-conf.ts';
import type { NodeTask } from '../../network/table-source.ts';
import type { Reach } from '../../network/types.ts';
import { builtInDefaults, type DefaultsDeps, dnsWithDefaults } from '../defaults.ts';
import { readNodeResolvConf, replaceOwnAddress, writeEtcFiles } from '../etc-files.ts';
import { connectedPollMs, connectedWaitMs, leaveWaitMs } from './limits.ts';
import { localNamesOf } from './local-names.ts';
import {
  type BridgeStatus,
  bridgeDevicesOf,
  bridgesOf,
  endpointRequestOf,
  gatewayDeviceOf,
} from './on-bridges.ts';
import type { Records } from './records.ts';
import type { StandaloneRecord, WantedNetwork } from './types.ts';

export interface NetworkingDeps extends DefaultsDeps {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly log: Logger;
  readonly bridges: Bridges;
  readonly records: Pick<Records, 'get' | 'all'>;
}

/** The attachments of a container that have not ended yet. */
export function attachmentsOf(
  node: Pick<NodeNetworking, 'swarm'>,
  id: string,
): readonly NodeTask[] {
  return (node.swarm?.tasks() ?? []).filter(
    ({ task, status }) => task.spec?.attachment?.containerId === id && !isTerminal(status.state),
  );
}

function networkOf({ task }: NodeTask): Network | undefined {
  return task.networks[0]?.network;
}

/** Whether `target` can mean this network. A network that matches exactly takes precedence. */
export function matchesTarget(network: Network | undefined, target: string): boolean {
  return matchesExactly(network, target) || network?.id.startsWith(target) === true;
}

function matchesExactly(network: Network | undefined, target: string): boolean {
  return network !== undefined && (network.id === target || networkName(network) === target);
}

/** An exact match goes first, because a name may be the beginning of another network's id. */
function attachmentTo(
  node: Pick<NodeNetworking, 'swarm'>,
  id: string,
  target: string,
): NodeTask | undefined {
  const active = attachmentsOf(node, id).filter(({ task }) => isActive(task.desiredState));
  return (
    active.find((assigned) => matchesExactly(networkOf(assigned), target)) ??
    active.find((assigned) => matchesTarget(networkOf(assigned), target))
  );
}

/**
 * Whether neither `bridge` nor a swarm network gives the container a way out. An unknown network
 * counts as internal, because it may turn out to be.
 */
export function isInternalOnly(
  record: StandaloneRecord,
  node: Pick<NodeNetworking, 'swarm'>,
): boolean {
  const { networks } = record.place;
  if (record.place.kind !== 'own' || record.place.isOnBridge) return false;
  return networks.every((wanted) => {
    const attachment = attachmentTo(node, record.id, wanted.target);
    return attachment === undefined || networkOf(attachment)?.spec?.internal === true;
  });
}

/** The networks of the container for which there is no attachment yet. */
export function missingNetworks(
  record: StandaloneRecord,
  node: Pick<NodeNetworking, 'swarm'>,
): readonly WantedNetwork[] {
  return record.place.networks.filter(
    (wanted) => attachmentTo(node, record.id, wanted.target) === undefined,
  );
}

/** Whether the container may have attachments that this run of the daemon does not know yet. */
export function hasUnknownAttachments(
  record: StandaloneRecord,
  node: Pick<NodeNetworking, 'swarm'> | undefined,
): boolean {
  if (record.phase === 'down') return false;
  if (node === undefined) return record.place.networks.length > 0;
  return node.swarm?.hasAllTasks() === false && missingNetworks(record, node).length > 0;
}

export class Networking {
  readonly #deps: NetworkingDeps;
  /** Returns the directory of a container's /etc files. */
  readonly #folderOf: (id: string) => string;

  constructor(folderOf: (id: string) => string, deps: NetworkingDeps) {
    this.#folderOf = folderOf;
    this.#deps = deps;
  }

  /** Sets up all that must exist before the process starts. Idempotent, even after a failure. */
  async bringUp(record: StandaloneRecord, node: NodeNetworking): Promise<void> {
    await this.#attach(record, node);
    await this.#joinBridges(record, node);
    for (const wanted of record.place.networks) await this.connect(record, wanted, node);
    await node.network.setReach(record.id, this.#reachOf(record, node));
    await this.#writeFiles(record, node);
    await this.#publish(record, node);
  }

  /**
   * Takes over the networks of a container that kept running without the daemon. The tasks of its
   * attachments take over the attachments.
   */
  async adopt(record: StandaloneRecord, node: NodeNetworking, pid: number): Promise<void> {
    await this.#attach(record, node);
    node.network.started(record.id, pid);
    await this.networksChanged(record, node);
  }

  /**
   * Connects the container to a network. If there is an attachment from before a restart of the
   * node, this waits until the node's agent has connected it.
   */
  async connect(
    record: StandaloneRecord,
    wanted: WantedNetwork,
    node: NodeNetworking,
  ): Promise<void> {
    const { id, name } = record;
    const attachment = attachmentTo(node, id, wanted.target);
    if (attachment === undefined) {
      if (node.swarm === undefined) {
        // Docker's text, followed by the reason.
        const message = `network ${wanted.target} not found: this node is not in a swarm`;
        throw new ShoalError('not_found', message);
      }
      const request = { ...wanted, containerId: id, containerName: name };
      return abortable(node.swarm.attachments.attach(request), node.signal);
    }
    const networkId = networkOf(attachment)?.id ?? '';
    const polling = { limitMs: connectedWaitMs, pauseMs: connectedPollMs, signal: node.signal };
    if (await poll(this.#deps.clock, polling, () => node.network.isConnected(id, networkId)))
      return;
    const why = reasonOf(attachmentTo(node, id, wanted.target) ?? attachment);
    const message = `container ${name} waits for network ${wanted.target}: ${why}`;
    throw new ShoalError('unavailable', message);
  }

  /**
   * Disconnects a container, running or not, from a network. Returns a predicate for the names that
   * its record may have for that network. Only a container that is up has attachments.
   */
  async disconnect(
    record: StandaloneRecord,
    target: string,
    node: NodeNetworking | undefined,
  ): Promise<(name: string) => boolean> {
    const attachment = node && attachmentTo(node, record.id, target);
    if (attachment === undefined && hasUnknownAttachments(record, node)) {
      throw new ShoalError(
        'unavailable',
        `container ${record.name} cannot leave network ${target} before this node has reached a ` +
          'manager: see "docker info", or stop the container first',
      );
    }
    if (node === undefined || attachment === undefined) return (name) => name === target;
    await detach(attachment.task.id, node);
    return (name) => name === target || matchesTarget(networkOf(attachment), name);
  }

  /** Applies a change of the container's networks to its outgoing traffic, neighbours and ports. */
  async networksChanged(record: StandaloneRecord, node: NodeNetworking | undefined): Promise<void> {
    const { id, place, phase } = record;
    await this.#leaveBridges(id, place.bridges ?? []);
    if (place.kind !== 'own' || phase === 'down' || node?.network.find(id) === undefined) return;
    await this.#joinBridges(record, node);
    await node.network.setReach(id, this.#reachOf(record, node));
    await this.#publish(record, node);
  }

  /** Points the hostname to the address that the container has after a change of its networks. */
  async updateHosts(record: StandaloneRecord, node: NodeNetworking | undefined): Promise<void> {
    if (record.place.kind !== 'own' || node?.network.find(record.id) === undefined) return;
    const address = this.#ownAddress(record, node);
    await replaceOwnAddress(this.#deps.disk, this.#folderOf(record.id), {
      ...record.place,
      address,
    });
  }

  /** Removes everything that the container has on the network. Idempotent. */
  async takeDown(id: string, node: NodeNetworking | undefined): Promise<void> {
    await this.#leaveBridges(id, []);
    if (node === undefined) return;
    const leaving = attachmentsOf(node, id).map(({ task }) =>
      this.#releaseAttachment(task.id, node),
    );
    await Promise.all(leaving);
    await node.network.detach(id);
  }

  /** Tells the managers at once, so that the address becomes free for others. */
  async #releaseAttachment(attachmentId: string, node: NodeNetworking): Promise<void> {
    const asked = ignoreRejection(detach(attachmentId, node));
    try {
      await within(this.#deps.clock, leaveWaitMs, asked);
    } catch (error) {
      // The container is down, so the attachment's task has ended or will end by itself.
      if (!isShoalError(error)) throw error;
      const fields = { attachment: attachmentId, err: explain(error) };
      this.#deps.log.info('an attachment ends without notice to the managers', fields);
    }
  }

  async #attach(record: StandaloneRecord, node: NodeNetworking): Promise<void> {
    const { kind, dns, defaultEndpoint } = record.place;
    const { bridges, records } = this.#deps;
    await node.network.attach(record.id, {
      taskId: '',
      kind,
      firstId: record.firstId,
      networks: [],
      ...this.#reachOf(record, node),
      nameservers: dns.nameservers,
      search: dns.search,
      hardware: defaultEndpoint?.hardware,
      gatewayDevice: gatewayDeviceOf(record, bridges),
      bridgeDevices: (device) => bridgeDevicesOf(records.get(record.id) ?? record, bridges, device),
      localNames: (addressOf) => {
        const now = records.get(record.id);
        return now && localNamesOf(now, { bridges, addressOf, records: () => records.all() });
      },
    });
  }

  async #joinBridges(record: StandaloneRecord, node: NodeNetworking): Promise<void> {
    const { bridges } = this.#deps;
    const { id, place } = record;
    const gatewayAddress = node.network.find(id)?.address.v4 ?? '';
    for (const { wanted } of bridgesOf(record, bridges)) {
      await bridges.join(wanted.target, endpointRequestOf(record, wanted, gatewayAddress));
    }
    await bridges.containerSide.configureDefault(
      gatewayEndOf(id, node),
      place.defaultEndpoint ?? {},
    );
  }

  async #leaveBridges(id: string, kept: readonly WantedNetwork[]): Promise<void> {
    const { bridges } = this.#deps;
    for (const network of bridges.networksOf(id)) {
      if (!kept.some(({ target }) => target === network.name)) await bridges.leave(network.id, id);
    }
  }

  /** The container's first bridge network that is not internal. */
  #openBridge(record: StandaloneRecord): BridgeStatus | undefined {
    return bridgesOf(record, this.#deps.bridges).find(
      ({ network }) => network?.isInternal === false,
    );
  }

  #reachOf(record: StandaloneRecord, node: NodeNetworking): Reach {
    const isInternal = isInternalOnly(record, node) && this.#openBridge(record) === undefined;
    return { isInternal, isBridged: record.place.isOnBridge };
  }

  /** As in Docker, a container that has only internal bridge networks, or none, publishes nothing. */
  async #publish(record: StandaloneRecord, node: NodeNetworking): Promise<void> {
    const { id, name, place } = record;
    const bridge = place.isOnBridge ? undefined : this.#openBridge(record);
    if (place.bridges !== undefined) {
      const tcp = place.ports.filter(({ protocol }) => protocol === 'tcp');
      const targets = [...new Set(tcp.map(({ targetPort }) => targetPort))];
      await this.#deps.bridges.containerSide.setPortTarget(
        gatewayEndOf(id, node),
        targets,
        bridge?.endpoint?.addresses[0],
      );
    }
    const hostIp = bridge?.network && settingsOf(bridge.network).hostIp;
    const ports = place.ports.map((port) => (hostIp === undefined ? port : { hostIp, ...port }));
    const isReachable = place.isOnBridge || place.networks.length > 0 || bridge !== undefined;
    await node.network.publish(id, name, isReachable ? ports : []);
  }

  /** The address of the container's hostname. */
  #ownAddress(record: StandaloneRecord, node: NodeNetworking): string {
    const attachment = node.network.find(record.id);
    const bridge = this.#openBridge(record) ?? bridgesOf(record, this.#deps.bridges)[0];
    const first = bridge?.endpoint ?? attachment?.networking.networks[0];
    const address = record.place.isOnBridge ? undefined : first?.addresses[0];
    return address ?? attachment?.address.v4 ?? '';
  }

  async #writeFiles(record: StandaloneRecord, node: NodeNetworking): Promise<void> {
    const { id, place } = record;
    const { defaults = builtInDefaults } = this.#deps;
    const fromNode = parseResolvConf(await readNodeResolvConf(this.#deps.disk));
    const render = place.kind === 'own' ? renderResolvConf : renderHostResolvConf;
    await writeEtcFiles(this.#deps.disk, this.#folderOf(id), {
      hostname: place.hostname,
      ...(place.domainname ? { domainname: place.domainname } : {}),
      address: this.#ownAddress(record, node),
      hosts: place.hosts,
      hostGatewayIps: defaults.hostGatewayIps,
      resolvConf: render(dnsWithDefaults(place.dns, defaults), fromNode),
    });
  }
}

function gatewayEndOf(containerId: string, { network }: NodeNetworking): GatewayEnd {
  return { containerId, device: network.find(containerId)?.device ?? '' };
}

async function detach(attachmentId: string, { swarm, signal }: NodeNetworking): Promise<void> {
  if (swarm !== undefined) await abortable(swarm.attachments.detach(attachmentId), signal);
}

function reasonOf({ status }: NodeTask): string {
  return status.err === '' ? 'this node has not connected it yet' : status.err;
}
