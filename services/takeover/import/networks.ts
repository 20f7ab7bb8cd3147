/** Converts networks. They keep their ids and subnets, and get other VXLAN ids. */

import { idLength } from '#lib/ids';
import { parseIpBlock } from '#lib/ip/ip-block';
import { sha256Hex } from '#lib/sha256';
import type { ReadTx } from '#manager/state/store/types';
import { gatewayIpam } from '#manager/tasks/allocator/network/allocate';
import { allocateSubnets, gatewayOf } from '#manager/tasks/allocator/network/subnets';
import { Releases } from '#manager/tasks/allocator/releases';
import { validateNetworkSpec } from '#model/checks/network';
import { networkWarnings } from '#model/checks/warnings';
import { chooseGatewayRange, ipv4Blocks } from '#model/network/gateway-range';
import { networksOfNodes } from '#model/network/machine-addresses';
import {
  driverOf,
  ingressNetworkName,
  isEncrypted,
  isLan,
  isPredefined,
  macvlanDriver,
  normalizeOptions,
  overlayDriver,
  vniOption,
} from '#model/network/network';
import { encryptedTunnelPort, wireguardPort } from '#model/network/tunnel-ports';
import {
  Annotations,
  Driver,
  type IPAMConfig,
  IPAMConfigAddressFamily,
  IPAMOptions,
  Network,
  NetworkSpec,
  type StoreSnapshot,
} from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import {
  blocks,
  type Converted,
  differs,
  refusals,
  subjectOf,
} from '#services/daemon/takeover/findings';
import type { Inventory } from '#services/daemon/takeover/steps';
import { labelFindings } from './labels.ts';
import { mergeSettings } from './node-settings.ts';
import { viewOf } from './view.ts';
import { renumber } from './vnis.ts';

const replace = 'Create another network, update the services to it, and remove this one';

/** Swarms from before Docker 17.05 mark it with a label. */
export function isIngress({ spec }: Network): boolean {
  const { name, labels = {} } = spec?.annotations ?? {};
  const isOld = name === ingressNetworkName && 'com.docker.swarm.internal' in labels;
  return spec?.ingress === true || isOld;
}

/** Returns the spec without a requested VXLAN id. */
function specOf({ spec = NetworkSpec.create() }: Network): NetworkSpec {
  const { driverConfig } = spec;
  if (driverConfig === undefined) return spec;
  const { [vniOption]: _, ...options } = driverConfig.options;
  return normalizeOptions({ ...spec, driverConfig: { ...driverConfig, options } });
}

function tunnelOf({ driverConfig }: NetworkSpec, vni: number): Driver {
  const options = { ...driverConfig?.options, [vniOption]: String(vni) };
  return Driver.create({ name: overlayDriver, options });
}

/** Docker may leave out the family, and on a LAN the gateway, whose address no task must get. */
function completed(config: IPAMConfig): IPAMConfig {
  const block = parseIpBlock(config.subnet);
  if (block === undefined) return config;
  const { IPV4, IPV6 } = IPAMConfigAddressFamily;
  const gateway = config.gateway || gatewayOf(block);
  return { ...config, gateway, family: block.family === 4 ? IPV4 : IPV6 };
}

/** Shoal lists IPv4 first. */
function poolsOf(spec: NetworkSpec, pools: IPAMOptions | undefined): IPAMOptions {
  const configs = (pools?.configs ?? []).map(completed).sort((a, b) => a.family - b.family);
  return IPAMOptions.create({ driver: spec.ipam?.driver, configs });
}

/** Shoal's ingress network is that of the nodes' gateways, so Docker's subnet does not apply. */
function convertIngress(network: Network, vni: number, range: string): Converted<Network> {
  const spec = { ...specOf(network), ingress: true, ipam: undefined };
  const object = { ...network, spec, driverState: tunnelOf(spec, vni), ipam: gatewayIpam(range) };
  const remedy = 'Remove the ingress network in Docker and create it without that setting';
  const subject = subjectOf('network', network);
  const findings = refusals(subject, remedy, [() => validateNetworkSpec(spec)]);
  return { object, findings: [...findings, ...encryptionFindings(object)] };
}

/** Shoal needs an ingress network, and the one that it would create has a VXLAN id of Docker. */
function newIngress({ clusters: [cluster], networks }: StoreSnapshot): Network {
  const id = sha256Hex(`${cluster?.id}/${ingressNetworkName}`).slice(0, idLength);
  const isTaken = networks.some(
    ({ spec }) => spec?.annotations?.name.toLowerCase() === ingressNetworkName,
  );
  const name = isTaken ? `${ingressNetworkName}-${id}` : ingressNetworkName;
  const driverConfig = Driver.create({ name: overlayDriver });
  const spec = NetworkSpec.create({ annotations: Annotations.create({ name }), driverConfig });
  return Network.create({ id, meta: cluster?.meta, spec });
}

function encryptionFindings(network: Network): Finding[] {
  if (!isEncrypted(network.spec)) return [];
  const problem = 'Shoal encrypts it with WireGuard instead of IPsec';
  const ports = `${encryptedTunnelPort}/udp and ${wireguardPort}/udp`;
  const remedy = `Open ${ports} between the nodes; \`shoal doctor\` checks each kernel`;
  return [differs(subjectOf('network', network), problem, remedy)];
}

/** `others` has the nodes, and the networks whose subnets Docker has not kept apart from this one. */
function findingsOf(network: Network, others: ReadTx): Finding[] {
  const subject = subjectOf('network', network);
  const own = network.spec ?? NetworkSpec.create();
  const labelled = labelFindings(subject, 'network', own.annotations?.labels);
  const annotations = Annotations.create({ name: subject.name });
  const spec = { ...own, annotations, ipam: network.ipam ?? own.ipam };
  const refused = refusals(subject, replace, [
    () => {
      validateNetworkSpec(spec);
      allocateSubnets(others, network.id, spec, new Releases(() => 0));
    },
  ]);
  if (refused.length > 0) return refused;
  const ignored = networkWarnings(own).map((warning) =>
    differs(subject, `In Shoal, ${warning}`, 'Check that you do not need it'),
  );
  return [...encryptionFindings(network), ...ignored, ...labelled];
}

function convertOverlay(network: Network, vni: number | undefined): Network {
  const spec = specOf(network);
  // Shoal's allocator completes a network that Docker has not allocated.
  if (vni === undefined) return { ...network, spec, driverState: undefined, ipam: undefined };
  const ipam = poolsOf(spec, network.ipam);
  return { ...network, spec, driverState: tunnelOf(spec, vni), ipam };
}

function convertLan(network: Network, spec: NetworkSpec): Network {
  const options = spec.driverConfig?.options ?? {};
  const driverState = Driver.create({ name: macvlanDriver, options });
  return { ...network, spec, driverState, ipam: poolsOf(spec, spec.ipam) };
}

/** Has findings only if the nodes' settings cannot be merged. */
function convertLanOfNodes(
  network: Network,
  inventories: readonly Inventory[],
  isComplete: boolean,
): Converted<Network> {
  const spec = specOf(network);
  const merged = mergeSettings(spec, inventories);
  if (merged.kind === 'merged') return { object: convertLan(network, merged.spec), findings: [] };
  const subject = subjectOf('network', network);
  const settings = `the network ${spec.network} (--config-only)`;
  const remedy = `Create ${settings} with the same settings on all nodes`;
  const unmerged = (finding: Finding): Converted<Network> => ({
    object: network,
    findings: [finding],
  });
  if (merged.kind === 'disputed') {
    const problem = `Shoal needs one set of settings, but the nodes have different ${merged.what}`;
    return unmerged(blocks(subject, problem, remedy));
  }
  if (isComplete) return unmerged(blocks(subject, 'No node has its settings', remedy));
  const problem = 'Its settings are on nodes that were not examined; no task starts without them';
  return unmerged(differs(subject, problem, 'Check again when all nodes have joined Shoal'));
}

export function convertNetworks(
  docker: StoreSnapshot,
  inventories: readonly Inventory[],
): Converted<Network>[] {
  const vnis = renumber(docker.networks);
  const examined = new Set(inventories.map(({ nodeId }) => nodeId));
  const isComplete = docker.nodes.every(({ id }) => examined.has(id));
  const convert = (network: Network): Converted<Network> => {
    if (isLan(network) && network.spec?.network !== undefined) {
      return convertLanOfNodes(network, inventories, isComplete);
    }
    const isOverlay = driverOf(network.spec) === overlayDriver;
    const other = isLan(network)
      ? convertLan(network, specOf(network))
      : { ...network, driverState: undefined, ipam: undefined };
    const object = isOverlay ? convertOverlay(network, vnis.byNetwork.get(network.id)) : other;
    return { object, findings: [] };
  };
  const ingress = docker.networks.find(isIngress) ?? newIngress(docker);
  const converted = docker.networks.filter((network) => network !== ingress).map(convert);
  const lans = converted.map(({ object }) => object).filter(isLan);
  const subnets = converted.flatMap(({ object }) => object.ipam?.configs ?? []);
  const used = [...networksOfNodes(docker.nodes), ...ipv4Blocks(subnets.map((one) => one.subnet))];
  const gateway = convertIngress(ingress, vnis.ingress, chooseGatewayRange(used));
  const network = [gateway.object, ...lans];
  const others = viewOf({ node: docker.nodes, cluster: docker.clusters, network });
  return [
    gateway,
    ...converted.map((one) =>
      one.findings.length > 0 || isPredefined(one.object)
        ? one
        : { ...one, findings: findingsOf(one.object, others) },
    ),
  ];
}
