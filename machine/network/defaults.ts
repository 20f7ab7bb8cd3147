/** The defaults that the operator of a node sets for its networks. */
import type { ContainerDns } from './resolver/resolv-conf.ts';
import { type Addressing, dockerAddressing } from './subnet-pools.ts';

export interface NetworkDefaults {
  readonly dns: ContainerDns;
  /** The addresses of `host-gateway`; empty for the node's address on the gateway network. */
  readonly hostGatewayIps: readonly string[];
  readonly addressing: Addressing;
  /** The MTU of the interface through which containers reach the outside. */
  readonly mtuBytes: number | undefined;
  /** Where containers on the network `bridge` publish ports that name no address; empty for all. */
  readonly hostIp: string;
  /** Whether containers on the network `bridge` are kept from reaching each other. */
  readonly isBridgeIsolating: boolean;
  /** Whether the forwarding that Shoal turns on also serves networks other than its own. */
  readonly routesOtherNetworks: boolean;
  /** The options of new networks, by driver. */
  readonly networkOptions: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

export const builtInNetworkDefaults: NetworkDefaults = {
  dns: { nameservers: [], search: [], options: [] },
  hostGatewayIps: [],
  addressing: dockerAddressing,
  mtuBytes: undefined,
  hostIp: '',
  isBridgeIsolating: false,
  routesOtherNetworks: false,
  networkOptions: {},
};

export interface NetworkDefaultsDeps {
  /** Absent for `builtInNetworkDefaults`. */
  readonly defaults?: NetworkDefaults;
}
