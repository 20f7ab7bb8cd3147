/**
 * The description of this node for the managers: hostname, platform, CPUs, memory, and the kinds of
 * networks, volumes and logs that it supports.
 */
import * as os from 'node:os';
import { ownLevel } from '#model/levels/table';
import { logDrivers } from '#model/logging/log-driver';
import { macvlanPlugin } from '#model/network/network';
import { encryptionPlugin } from '#model/network/wireguard';
import { describeLacks } from '#model/node/conditions';
import type { Lack } from '#model/reasons/lacks';
import type {
  GenericResource,
  NodeDescription,
  NodeFinding,
  PluginDescription,
} from '#proto/gen/swarm';
import {
  createEngineDescription,
  createNodeDescription,
  createPlatform,
  createPluginDescription,
  createResources,
  NodeDescription as NodeDescriptionType,
} from '#proto/gen/swarm';

export interface MachineResources {
  readonly hostname: string;
  /** The output of `uname -m`, as Docker's nodes report it. */
  readonly machine: string;
  readonly os: string;
  readonly packageManager?: string;
  readonly processors: number;
  readonly memoryBytes: number;
  /** What the operator has declared, such as GPUs. */
  readonly generic?: readonly GenericResource[] | undefined;
}

export interface EngineSettings {
  readonly version: string;
  /** The operator's labels for this engine. */
  readonly labels: Readonly<Record<string, string>>;
}

export function readMachine(): MachineResources {
  return {
    hostname: os.hostname(),
    machine: os.machine(),
    os: os.platform(),
    processors: os.cpus().length,
    memoryBytes: os.totalmem(),
  };
}

export interface NetworkStatus {
  readonly lacks: readonly Lack[];
  readonly unchecked?: readonly NodeFinding[];
  /** The address where tunnels end; empty if it is the one that managers see. */
  readonly dataPathAddress: string;
  readonly gatewayIpv6: boolean;
}

/** Optional network features, each reported as a plugin of the engine. */
export interface NetworkPlugins {
  readonly canEncrypt: boolean;
  readonly hasMacvlan: boolean;
}

const nothingKnown: NetworkStatus = { lacks: [], dataPathAddress: '', gatewayIpv6: false };

const nanoCpusPerProcessor = 1e9;

/** Type and name of each plugin that every node has, for constraints and `docker info`. */
const plugins: readonly (readonly [string, string])[] = [
  ...logDrivers.map((name) => ['Log', name] as const),
  ['Network', 'bridge'],
  ['Network', 'host'],
  ['Network', 'overlay'],
  ['Volume', 'local'],
];

export function describeNode(
  machine: MachineResources,
  engine: EngineSettings,
  { canEncrypt, hasMacvlan }: NetworkPlugins,
  network = nothingKnown,
): NodeDescription {
  const abilities = [
    ...(canEncrypt ? [encryptionPlugin] : []),
    ...(hasMacvlan ? [macvlanPlugin] : []),
  ];
  return createNodeDescription({
    ...network,
    ...describeLacks(network.lacks),
    level: ownLevel,
    networkTables: true,
    hostname: machine.hostname,
    platform: createPlatform({ architecture: machine.machine, os: machine.os }),
    resources: createResources({
      nanoCpus: machine.processors * nanoCpusPerProcessor,
      memoryBytes: machine.memoryBytes,
      generic: machine.generic ?? [],
    }),
    engine: createEngineDescription({
      engineVersion: engine.version,
      labels: engine.labels,
      plugins: [
        ...plugins.map(([type, name]) => createPluginDescription({ type, name })),
        ...abilities.map((plugin) => createPluginDescription(plugin)),
      ].sort(byTypeAndName),
    }),
  });
}

/** Adds volume plugins, which the scheduler needs for tasks with their volumes. */
export function withVolumePlugins(
  description: NodeDescription,
  names: readonly string[],
): NodeDescription {
  const { engine } = description;
  if (engine === undefined || names.length === 0) return description;
  const added = names.map((name) => createPluginDescription({ type: 'Volume', name }));
  return {
    ...description,
    engine: { ...engine, plugins: [...engine.plugins, ...added].sort(byTypeAndName) },
  };
}

function byTypeAndName(one: PluginDescription, other: PluginDescription): number {
  return one.type.localeCompare(other.type) || one.name.localeCompare(other.name);
}

export function isSameDescription(one: NodeDescription, other: NodeDescription): boolean {
  const bytes = (description: NodeDescription): Uint8Array =>
    NodeDescriptionType.encode(description);
  return Buffer.compare(bytes(one), bytes(other)) === 0;
}
