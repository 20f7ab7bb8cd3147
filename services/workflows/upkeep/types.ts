/** What a rolling upgrade or reboot needs of the swarm, of its machines and of the user. */

import type { Finding } from '#model/base/finding';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { Time } from '#services/shared/client/wait';

/** What a machine says about itself. */
export interface Facts {
  readonly bootId: string;
  readonly needsReboot: boolean;
  /** In the words of dpkg; empty without dpkg. */
  readonly architecture: string;
  /** The version of the Debian package; empty without one. */
  readonly packageVersion: string;
  /** Whether dpkg has finished the installation of that version. */
  readonly isConfigured: boolean;
  /** The `LocalNodeState` of its daemon; empty if that does not answer. */
  readonly state: string;
  /** Empty if the daemon is locked or does not answer. */
  readonly nodeId: string;
}

export interface Member {
  readonly node: NodeJson;
  readonly facts: Facts;
}

export interface Package {
  readonly kind: 'deb' | 'tgz';
  readonly version: string;
  readonly architecture: string;
  /** Whether each machine fetches it from its own apt repositories, instead of getting a file. */
  readonly isFromApt?: boolean;
}

/** Each call rejects if the machine cannot be reached, or the work fails there. */
export interface Machines {
  read(node: NodeJson): Promise<Facts>;
  /** Lets that machine read the package, because the client may lack the tools, or ask its apt. */
  inspectPackage(node: NodeJson): Promise<Package>;
  /** Resolves when the daemon has been started again. */
  install(node: NodeJson, version: string): Promise<void>;
  unlock(node: NodeJson): Promise<void>;
  /** Resolves when the reboot has begun. Does nothing if the machine has another boot id by now. */
  reboot(node: NodeJson, bootId: string): Promise<void>;
}

/** Calls outlast an election, and a restart of the client's manager. */
export interface Swarm {
  nodes(): Promise<readonly NodeJson[]>;
  /** With their counts of tasks. */
  services(): Promise<readonly ServiceJson[]>;
  tasksOn(node: NodeJson): Promise<readonly TaskJson[]>;
  tasksOf(service: ServiceJson): Promise<readonly TaskJson[]>;
  /** Describes the open moves, backups and restores in which the node takes part. */
  volumeWorkOn(node: NodeJson): Promise<readonly string[]>;
  /** Whether the node holds the floating address, although another one could. */
  mustHandOver(node: NodeJson): Promise<boolean>;
  /** `change` may be applied more than once. */
  update(node: NodeJson, change: (spec: NodeJson['Spec']) => NodeJson['Spec']): Promise<void>;
  /** The files that the tasks of the node would leave behind. */
  leftFiles(node: NodeJson): Promise<readonly Finding[]>;
  /** Rejects if a task that should leave the node cannot. */
  drain(node: NodeJson, keepVolumes: boolean): Promise<void>;
}

export interface Upkeep extends Time {
  readonly swarm: Swarm;
  readonly machines: Machines;
  /** How long to wait for a node, and then for the services. */
  readonly timeoutMs: number;
  /** Shows progress. */
  show(node: NodeJson, text: string): void;
  print(line: string): void;
  /** Shows the plan, and asks what it needs. Resolves to false in a dry run; rejects at a refusal. */
  agree(plan: Plan): Promise<boolean>;
}

export interface Plan {
  readonly steps: readonly { readonly node: NodeJson; readonly text: string }[];
  /** Each needs the consent of the user. */
  readonly warnings: readonly string[];
}
