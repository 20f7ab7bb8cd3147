/** What an agent needs from the program that runs it. */

import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import type { Logger } from '#lib/log';
import type { RunCommand } from '#lib/process/command';
import type { Random } from '#lib/random';
import type { Handlers } from '#lib/rpc/types';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import type { NodeConditions } from '#machine/conditions/node-conditions';
import type { DefaultsDeps } from '#machine/containers/defaults';
import type { MachineCore } from '#machine/core';
import type { NetworkAttachments } from '#machine/network/table-source';
import type { AgentService } from '#proto/gen/shoal';
import type { Node, NodeTLSInfo } from '#proto/gen/swarm';
import type { RelayClient } from './calls/relay.ts';
import type { EngineSettings, MachineResources } from './description/node-description.ts';
import type { ImageCopier } from './images/image-copier.ts';
import type { Sealing } from './secrets/saved-dependencies.ts';
import type { ManagerAddress } from './session/remotes.ts';
import type { CloneState, Connect } from './session/types.ts';
import type { TablesClient } from './tables/tables.ts';

export interface AgentOptions {
  readonly nodeId: string;
  /** For data that survives a reboot. */
  readonly dataRoot: string;
  /** For data that need not survive a reboot. */
  readonly execRoot: string;
  /** This node's address for overlay tunnels; empty while unknown. */
  readonly dataPathAddress: string;
  readonly engine: EngineSettings;
  /** Managers known before the first session, from the join or saved by an earlier run. */
  readonly managers: readonly ManagerAddress[];
}

/** The parts of the machine that an agent uses. */
export type AgentMachine = Pick<
  MachineCore,
  | 'runtime'
  | 'networks'
  | 'edgeProxy'
  | 'floating'
  | 'volumes'
  | 'pluginVolumes'
  | 'volumeArchives'
  | 'volumeWork'
  | 'taskFiles'
  | 'imageGate'
  | 'defaultUserns'
  | 'containers'
  | 'standalone'
>;

export interface AgentDeps extends DefaultsDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly disk: Disk;
  readonly machine: AgentMachine;
  /** What is wrong on this node; it becomes part of the node's description. */
  readonly conditions?: NodeConditions;
  readonly diskWatch?: NodeDisk;
  /** Calls of managers that other parts of the daemon than the agent answer. */
  readonly daemonCalls?: Handlers<typeof AgentService>;
  readonly connect: Connect;
  readonly clone?: CloneState;
  /** Encrypts the secrets and configs that the agent keeps on disk. */
  readonly sealing: Sealing;
  /** Connects to a manager's service for network tables. */
  readonly connectTables: (address: string) => TablesClient;
  /** Connects to the manager with this node id, to serve its call. */
  readonly connectRelay: (address: string, managerId: string) => RelayClient;
  readonly copier: Pick<ImageCopier, 'locate' | 'copy'>;
  /** Asks the leader to attach standalone containers to networks. */
  readonly attachments: NetworkAttachments;
  readonly runCommand: RunCommand;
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
  /** Called on a bug: the process must not continue. */
  onBroken(error: unknown): void;
}
