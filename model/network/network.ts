/** The meaning of a network object: driver, options, and the networks of a service's tasks. */

import { ShoalError } from '#lib/errors';
import {
  type Network,
  type NetworkAttachmentConfig,
  type NetworkSpec,
  type PortConfig,
  PortConfigPublishMode,
  type ServiceSpec,
  type TaskSpec,
} from '#proto/gen/swarm';
import { aliasLengthMax, interfaceNameLengthMax } from '../base/limits.ts';
import { expandNames, type TemplateContext } from '../templates/expand.ts';

/** The network for published ports and for the outgoing traffic of all containers. */
export const ingressNetworkName = 'ingress';
/** Marks networks that every node has anyway, and that services can name. */
export const predefinedLabel = 'com.docker.swarm.predefined';

/** Stands for the node's address in an entry of a container's /etc/hosts. */
export const hostGateway = 'host-gateway';

/** The VXLAN network identifier (VNI), or several separated by commas. */
export const vniOption = 'com.docker.network.driver.overlay.vxlanid_list';
export const mtuOption = 'com.docker.network.driver.mtu';
export const encryptedOption = 'encrypted';
/** Options of `docker network create --opt` for an overlay network. */
export const networkOptions: readonly string[] = [vniOption, mtuOption, encryptedOption];
/** The node interface to which containers of a macvlan network are linked. */
export const parentOption = 'parent';
/** Whether containers on one node reach each other through the parent interface, or not at all. */
export const macvlanModeOption = 'macvlan_mode';
export const macvlanModes: readonly string[] = ['bridge', 'private', 'vepa'];
/** Options of `docker network create --opt` for a macvlan network. */
export const macvlanOptions: readonly string[] = [parentOption, macvlanModeOption, mtuOption];

/** The default driver, for networks that span nodes. */
export const overlayDriver = 'overlay';
/** The driver for containers on the physical network of the nodes, without a tunnel. */
export const macvlanDriver = 'macvlan';
/** A node with this plugin can run tasks of macvlan networks. */
export const macvlanPlugin = { type: 'Network', name: macvlanDriver } as const;
/** Networks with these drivers exist on one node each; the cluster assigns no addresses in them. */
const localDrivers: readonly string[] = ['bridge', 'host', 'null', 'ipvlan'];

export function driverOf(spec: NetworkSpec | undefined): string {
  return spec?.driverConfig?.name || overlayDriver;
}

export function isNodeLocal(network: Network): boolean {
  return localDrivers.includes(driverOf(network.spec));
}

/** Whether the network is an existing LAN, with addresses, but without a tunnel and a VNI. */
export function isLan({ spec }: Pick<Network, 'spec'>): boolean {
  return driverOf(spec) === macvlanDriver;
}

/** Applies the kernel's rules, and excludes characters with a meaning in `ip -batch`. */
export function isInterfaceName(text: string): boolean {
  const isName = /^[^/:'"#\\\s]+$/.test(text) && text !== '.' && text !== '..';
  return isName && Buffer.byteLength(text) <= interfaceNameLengthMax;
}

export function parentOf(spec: NetworkSpec | undefined): string {
  return spec?.driverConfig?.options[parentOption] ?? '';
}

export function macvlanModeOf(spec: NetworkSpec | undefined): string {
  return spec?.driverConfig?.options[macvlanModeOption] || 'bridge';
}

export function isPredefined({ spec }: Network): boolean {
  return spec?.annotations?.labels[predefinedLabel] === 'true';
}

export function networkName({ id, spec }: Network): string {
  return spec?.annotations?.name || id;
}

/** The VNI, or undefined until one is allocated. */
export function vniOf({ driverState }: Network): number | undefined {
  const text = driverState?.options[vniOption]?.split(',')[0] ?? '';
  return /^\d+$/.test(text) ? Number(text) : undefined;
}

/** The MTU that the user requested. */
export function requestedMtuOf(spec: NetworkSpec | undefined): number | undefined {
  const text = spec?.driverConfig?.options[mtuOption];
  return text === undefined ? undefined : Number(text);
}

/**
 * In Docker, the option means encrypted with any value. Earlier versions of Shoal took `false` for
 * unencrypted, and existing networks stay so. A new network gets the value `true` instead.
 */
export function normalizeOptions(spec: NetworkSpec): NetworkSpec {
  const { driverConfig } = spec;
  if (driverConfig?.options[encryptedOption] !== 'false') return spec;
  const options = { ...driverConfig.options, [encryptedOption]: 'true' };
  return { ...spec, driverConfig: { ...driverConfig, options } };
}

/** `--opt encrypted` has no value. */
export function isEncrypted(spec: NetworkSpec | undefined): boolean {
  const value = spec?.driverConfig?.options[encryptedOption];
  return value !== undefined && value !== 'false';
}

/** The networks of a service's tasks, from the task spec or, if it has none, from the service. */
export function attachmentsOf(
  task: TaskSpec | undefined,
  service: ServiceSpec | undefined,
): readonly NetworkAttachmentConfig[] {
  const own = task?.networks ?? [];
  return own.length > 0 ? own : (service?.networks ?? []);
}

/** A container's MAC address: locally administered, and derived from the IPv4 address. */
export function hardwareAddress(address: string): string {
  const bytes = address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'));
  return ['02', '67', ...bytes].join(':');
}

/** DNS names, possibly with dots. */
const aliasPattern = /^[a-z0-9_](?:[-_.a-z0-9]*[a-z0-9_])?$/i;

export function isAlias(text: string): boolean {
  return text.length <= aliasLengthMax && aliasPattern.test(text);
}

/** Whether the alias is a template such as `db-{{.Task.Slot}}`, and so a name of single tasks. */
export function isTaskAlias(alias: string): boolean {
  return alias.includes('{{');
}

const templateFields = [
  'Service.ID',
  'Service.Name',
  'Service.Labels',
  'Node.ID',
  'Node.Hostname',
  'Node.Platform.Architecture',
  'Node.Platform.OS',
  'Task.ID',
  'Task.Name',
  'Task.Slot',
];
const fieldPattern = new RegExp(`(?<=\\.)(?:${templateFields.join('|')})\\b`, 'gi');

/** `docker service create --network` sends its options in lower case, and with them the fields. */
export function restoreFieldNames(alias: string): string {
  return alias.replaceAll(
    fieldPattern,
    (found) => templateFields.find((name) => name.toLowerCase() === found.toLowerCase()) ?? found,
  );
}

/** Expands the templates among the aliases. Throws `invalid_argument` if one gives no DNS name. */
export function taskAliases(aliases: readonly string[], context: TemplateContext): string[] {
  const templates = aliases.filter(isTaskAlias);
  const names = expandNames(templates.map(restoreFieldNames), context);
  names.forEach((name, index) => {
    if (isAlias(name)) return;
    const start = name.slice(0, aliasLengthMax);
    const reason = `becomes ${JSON.stringify(start)}, which is not a name that DNS can carry`;
    throw new ShoalError('invalid_argument', `network alias ${templates[index]} ${reason}`);
  });
  return names;
}

/** Whether the port is published in ingress mode, so that every node answers on it. */
export function isMesh({ publishMode }: PortConfig): boolean {
  return publishMode === PortConfigPublishMode.INGRESS;
}
