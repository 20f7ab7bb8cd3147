/** Derives the networks of a task's container from what the allocator assigned. Pure. */
import { ipBlockHas, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import type {
  ContainerNetwork,
  ContainerNetworking,
  LanAttachment,
} from '#machine/network/attachment/container-networking';
import {
  macvlanDriver,
  macvlanModeOf,
  overlayDriver,
  parentOf,
  requestedMtuOf,
  taskAliases,
} from '#model/network/network';
import type { TemplateContext } from '#model/templates/expand';
import type { Network, NetworkAttachment, Task } from '#proto/gen/swarm';

/** Drivers of networks that belong to the node instead of the cluster. */
const hostDriver = 'host';
const noneDrivers = new Set(['none', 'null']);
const clusterDrivers = new Set([overlayDriver, macvlanDriver]);

export function networkingOf(task: Task): ContainerNetworking {
  // Any other network would lead to the node or to its LAN.
  const attachments = task.isIsolated
    ? task.networks.filter((attachment) => driverOf(attachment) === overlayDriver)
    : task.networks;
  const drivers = attachments.map(driverOf);
  const kind = drivers.includes(hostDriver)
    ? 'host'
    : drivers.some((driver) => noneDrivers.has(driver))
      ? 'none'
      : 'own';
  // Ports of the routing mesh arrive through the gateway network, which every container is on.
  const networks = attachments.filter(
    (attachment) =>
      clusterDrivers.has(driverOf(attachment)) && attachment.network?.spec?.ingress !== true,
  );
  const isInternal = ({ network }: NetworkAttachment): boolean => network?.spec?.internal === true;
  return {
    taskId: task.id,
    kind,
    networks: networks.map(networkOf),
    isInternal: task.isIsolated || (networks.length > 0 && networks.every(isInternal)),
    isBridged: drivers.includes('bridge'),
  };
}

/**
 * The task's own aliases (`db-{{.Task.Slot}}`) as entries `IP name` of /etc/hosts, so that the task
 * finds itself before the managers have announced it. Throws `invalid_argument` if an alias does not
 * become a DNS name.
 */
export function aliasEntries({ networks }: Task, context: TemplateContext): string[] {
  return networks.flatMap(({ aliases, addresses }) => {
    const names = taskAliases(aliases, context);
    return names.length === 0
      ? []
      : addresses.map((address) => `${address.split('/')[0]} ${names.join(' ')}`);
  });
}

function networkOf(attachment: NetworkAttachment): ContainerNetwork {
  const { network, addresses } = attachment;
  const container = {
    networkId: network?.id ?? '',
    networkName: network?.spec?.annotations?.name ?? '',
    addresses: addresses.map((address) => address.split('/')[0] ?? address),
  };
  if (network === undefined || driverOf(attachment) !== macvlanDriver) return container;
  return { ...container, lan: lanOf(network, addresses) };
}

function lanOf(network: Network, addresses: readonly string[]): LanAttachment {
  const { spec } = network;
  return {
    parent: parentOf(spec),
    mode: macvlanModeOf(spec),
    mtuBytes: requestedMtuOf(spec),
    addresses,
    gateways:
      spec?.internal === true
        ? []
        : addresses.flatMap((address) => routerOf(network, address) ?? []),
  };
}

/** The router of the subnet that contains the address. */
function routerOf({ ipam }: Network, address: string): string | undefined {
  const ip = parseIp(address.split('/')[0] ?? '');
  const pool = (ipam?.configs ?? []).find(({ subnet }) => {
    const block = parseIpBlock(subnet);
    return ip !== undefined && block !== undefined && ipBlockHas(block, ip);
  });
  return pool === undefined || pool.gateway === '' ? undefined : pool.gateway;
}

/** A predefined network has no driver of its own, but its name tells the driver. */
function driverOf({ network }: NetworkAttachment): string {
  const name = network?.driverState?.name || network?.spec?.driverConfig?.name;
  if (name !== undefined && name !== '') return name;
  const title = network?.spec?.annotations?.name ?? '';
  return title === hostDriver || noneDrivers.has(title) ? title : overlayDriver;
}
