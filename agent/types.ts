/** What an agent needs from the program that runs it. */
import type { Clock } from '#lib/clock';
import type { Random } from '#lib/random';
import type { Handlers } from '#lib/rpc/types';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import type { NodeConditions } from '#machine/conditions/node-conditions';
import type { StartDetached, WatchCommand } from '#machine/network/command';
import type { ReadProcNet } from '#machine/network/listeners';
import type { SavedBlockDeps } from '#machine/network/local/saved-block';
import type { ResolverProcessSettings } from '#machine/network/resolver/process/placement';
import type { Runtime } from '#machine/runtime/types';
import type { LocalVolumes } from '#machine/volumes/volumes';
import type { AgentService } from '#proto/gen/shoal';
import type { EncryptionKey, Node, NodeTLSInfo } from '#proto/gen/swarm';
import type { RelayClient } from './calls/relay.ts';
import type { EngineSettings, MachineResources } from './description/node-description.ts';
import type { ImageCopier } from './images/image-copier.ts';
import type { Sealing } from './secrets/saved-dependencies.ts';
import type { ManagerAddress } from './session/remotes.ts';
import type { Connect } from './session/types.ts';
import type { TablesClient } from './tables/tables.ts';
import type { Presence } from './task/executor/attachment-executor.ts';

export interface AgentOptions {
  readonly nodeId: string;
  /** For data that survives a reboot. */
  readonly dataRoot: string;
  /** On a tmpfs: for data that a reboot must clear. */
  readonly execRoot: string;
  /** The directory of `ip netns`: `/run/netns`. */
  readonly netnsDirectory: string;
  readonly namespacePrefix: string;
  readonly mtuBytes: number;
  /** This node's address for overlay tunnels; empty while unknown. */
  readonly dataPathAddress: string;
  readonly engine: EngineSettings;
  /** Managers known before the first session, from the join or saved by an earlier run. */
  readonly managers: readonly ManagerAddress[];
}

export interface AgentDeps extends SavedBlockDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly runtime: Runtime;
  /** What is wrong on this node; it becomes part of the node's description. */
  readonly conditions?: NodeConditions;
  readonly disk?: NodeDisk;
  /** Calls of managers that other parts of the daemon than the agent answer. */
  readonly daemonCalls?: Handlers<typeof AgentService>;
  /** Shared with the other code that creates volumes on this node. */
  readonly volumes?: LocalVolumes;
  /** Standalone containers (`docker run`) of this node; absent if it has none. */
  readonly standalone?: Presence & { ids(): readonly string[] };
  readonly connect: Connect;
  /** Encrypts the secrets and configs that the agent keeps on disk. */
  readonly sealing: Sealing;
  /** Connects to a manager's service for network tables. */
  readonly connectTables: (address: string) => TablesClient;
  /** Connects to the manager with this node id, to serve its call. */
  readonly connectRelay: (address: string, managerId: string) => RelayClient;
  readonly copier: Pick<ImageCopier, 'locate' | 'copy'>;
  /** Starts the userspace WireGuard program if the kernel has no WireGuard. */
  readonly startDetached: StartDetached;
  /** Reports changes of the node's network; without it, the agent polls more often. */
  readonly watchCommand?: WatchCommand;
  /** The process that resolves names while the daemon is away; without it, the agent does. */
  readonly resolverProcess?: ResolverProcessSettings;
  readonly readProcNet: ReadProcNet;
  readMachine(): MachineResources;
  /** The address where this node's tunnels end; empty if it is the one that managers see. */
  tunnelAddress(): string;
  /** The issuer of the node's certificate; managers compare it with the cluster's root. */
  tlsInfo?(): NodeTLSInfo;
  /** Reads a file in /proc or of a cgroup; empty if it does not exist. */
  readKernelFile(path: string): string;
  /** Saves the list for the next start. The agent logs a failure. */
  saveManagers(managers: readonly ManagerAddress[]): Promise<void>;
  onNode(node: Node): void;
  onRootCa(certificate: Uint8Array): void;
  onNetworkKeys(keys: readonly EncryptionKey[]): void;
  /** Called on a bug: the process must not continue. */
  onBroken(error: unknown): void;
}
