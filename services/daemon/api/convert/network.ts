/**
 * Networks in Docker's two formats: as `/networks` shows them (with `Id`, not `ID`), and as tasks
 * carry copies of them. Also the networks that a node has for itself.
 */
import type { BridgeNetwork } from '#machine/network/bridge/types';
import { rfc3339, timestampOfMs } from '#model/base/time';
import { driverOf } from '#model/network/network';
import {
  IPAMConfig,
  type IPAMOptions,
  type Network,
  type NetworkAttachment,
  type NetworkSpec,
} from '#proto/gen/swarm';
import { ifSet, metaJson } from './meta.ts';
import { ipamConfig } from './spec/network-spec.ts';

function ipamJson(ipam: IPAMOptions | undefined) {
  return {
    Driver: { ...ifSet('Name', ipam?.driver?.name) },
    Configs: (ipam?.configs ?? []).map((config) => ({
      ...ifSet('Subnet', config.subnet),
      ...ifSet('Range', config.range),
      ...ifSet('Gateway', config.gateway),
    })),
  };
}

function specJson(spec: NetworkSpec | undefined) {
  const driver = spec?.driverConfig;
  return {
    ...ifSet('Name', spec?.annotations?.name),
    Labels: spec?.annotations?.labels ?? {},
    DriverConfiguration: {
      ...ifSet('Name', driver?.name),
      ...(Object.keys(driver?.options ?? {}).length === 0 ? {} : { Options: driver?.options }),
    },
    ...ifSet('IPv6Enabled', spec?.ipv6Enabled),
    ...ifSet('Internal', spec?.internal),
    ...ifSet('Attachable', spec?.attachable),
    ...ifSet('Ingress', spec?.ingress),
    ...(spec?.ipam === undefined ? {} : { IPAMOptions: ipamJson(spec.ipam) }),
    Scope: 'swarm',
  };
}

function swarmNetworkJson(network: Network) {
  const { driverState } = network;
  return {
    ID: network.id,
    ...metaJson(network.meta),
    Spec: specJson(network.spec),
    DriverState: {
      ...ifSet('Name', driverState?.name),
      ...(driverState === undefined ? {} : { Options: driverState.options }),
    },
    IPAMOptions: ipamJson(network.ipam),
  };
}

/** Tasks share the objects of their networks, so a list of tasks converts each network once. */
const attachedNetworks = new WeakMap<Network, ReturnType<typeof swarmNetworkJson>>();

function attachedNetworkJson(network: Network): ReturnType<typeof swarmNetworkJson> {
  const json = attachedNetworks.get(network) ?? swarmNetworkJson(network);
  attachedNetworks.set(network, json);
  return json;
}

export function networkAttachmentJson(attachment: NetworkAttachment) {
  const { network, addresses } = attachment;
  return {
    ...(network === undefined ? {} : { Network: attachedNetworkJson(network) }),
    ...(addresses.length === 0 ? {} : { Addresses: addresses }),
  };
}

/** A swarm network, as `/networks` shows it. */
export function networkJson(network: Network) {
  const { spec, driverState, ipam = spec?.ipam } = network;
  return {
    Name: spec?.annotations?.name ?? '',
    Id: network.id,
    Created: rfc3339(network.meta?.createdAt),
    Scope: 'swarm',
    Driver: driverState?.name || driverOf(spec),
    EnableIPv4: true,
    EnableIPv6: spec?.ipv6Enabled ?? false,
    IPAM: {
      Driver: ipam?.driver?.name || 'default',
      Options: Object.keys(ipam?.driver?.options ?? {}).length === 0 ? null : ipam?.driver?.options,
      Config: (ipam?.configs ?? []).map((config) => ipamConfig.encode(config)),
    },
    Internal: spec?.internal ?? false,
    Attachable: spec?.attachable ?? false,
    Ingress: spec?.ingress ?? false,
    ConfigFrom: { Network: spec?.network ?? '' },
    ConfigOnly: false,
    Containers: {},
    Options: { ...spec?.driverConfig?.options, ...driverState?.options },
    Labels: spec?.annotations?.labels ?? {},
  };
}

export type NetworkJson =
  | ReturnType<typeof networkJson>
  | ReturnType<typeof localNetworkJson>
  | ReturnType<typeof bridgeNetworkJson>;

/** A predefined network, which every node has for itself. */
export interface LocalNetwork {
  readonly id: string;
  readonly name: string;
  readonly driver: string;
}

export function localNetworkJson(network: LocalNetwork, createdAt: string) {
  const Config: readonly { Subnet: string; Gateway: string }[] = [];
  const none: Readonly<Record<string, string>> = {};
  return {
    Name: network.name,
    Id: network.id,
    Created: createdAt,
    Scope: 'local',
    Driver: network.driver,
    EnableIPv4: true,
    EnableIPv6: false,
    IPAM: { Driver: 'default', Options: null, Config },
    Internal: false,
    Attachable: false,
    Ingress: false,
    ConfigFrom: { Network: '' },
    ConfigOnly: false,
    Containers: {},
    Options: none,
    Labels: none,
  };
}

export function bridgeNetworkJson(network: BridgeNetwork) {
  const { pools, ipamOptions, createdAtMs } = network;
  return {
    ...localNetworkJson({ ...network, driver: 'bridge' }, rfc3339(timestampOfMs(createdAtMs))),
    EnableIPv6: pools.length > 1,
    IPAM: {
      Driver: 'default',
      Options: Object.keys(ipamOptions).length === 0 ? null : ipamOptions,
      Config: pools.map((pool) => ipamConfig.encode(IPAMConfig.create(pool))),
    },
    Internal: network.isInternal,
    Attachable: network.isAttachable,
    Options: network.options,
    Labels: network.labels,
  };
}
