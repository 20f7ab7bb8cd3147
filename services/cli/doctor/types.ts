/** What `shoal doctor` reads of a machine, and what it reports. */

import type { ProgramName } from '#lib/process/programs';
import type { FirewallTable } from '#machine/network/firewall/verdict';
import type { WrongSysctl } from '#machine/network/sandbox/sysctls';
import type { IpFamily } from '#machine/network/types';
import type { Finding as SharedFinding } from '#model/base/finding';
import type { Lack } from '#model/reasons/lacks';
import type { BackupStatusJson } from '#services/shared/api-types/backups';
import type { RoutesJson } from '#services/shared/api-types/edge';
import type { FollowedStacksJson } from '#services/shared/api-types/git';
import type { InfoJson, NodeVolumeJson } from '#services/shared/api-types/node';
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import type { UsernsJson } from '#services/shared/api-types/userns';

/** Topics in the order of the report. */
export const topics = [
  'Kernel',
  'Firewall',
  'Network',
  'Docker Engine',
  'Disk',
  'Time',
  'Names and registries',
  'Builds',
  'Routes',
  'Volumes and backups',
  'Swarm',
  'CIS Docker Benchmark, section 7',
] as const;
export type Topic = (typeof topics)[number];

/** A problem breaks something; advice is about a risk, or about features that may be unused. */
export type Level = 'problem' | 'advice';

/** Its remedy is shell commands. It has no harm, because the doctor changes nothing. */
export interface Finding extends SharedFinding<Level> {
  readonly Name: Topic;
}

/** A finding in `--format json` and in a bug report. */
export interface FindingJson {
  readonly topic: Topic;
  readonly level: Level;
  readonly message: string;
  readonly fix?: string;
}

export interface Link {
  readonly name: string;
  readonly mtuBytes: number;
  readonly addresses: readonly string[];
}

export interface Disk {
  readonly path: string;
  /** The number of the file system's type, from statfs(2). */
  readonly type: number;
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly totalFiles: number;
  readonly freeFiles: number;
}

/** A socket that accepts packets or connections. */
export interface Listener {
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
  readonly isOnAllAddresses: boolean;
}

/** Something the operator configured or named, and why it cannot be reached. */
export interface Reached {
  readonly address: string;
  readonly problem: string | undefined;
}

/** The part of the machine that decides whether it can join a swarm. Quick to read. */
export interface Entrance {
  readonly firewallTables: readonly FirewallTable[];
  readonly firewallProblems: readonly string[];
  readonly links: readonly Link[];
  readonly listeners: readonly Listener[];
  /** Says what has the port of Shoal's WireGuard, if that is something else. */
  readonly takenWireguardPort?: string | undefined;
  /** Empty if it is not known. */
  readonly packageManager: string;
  readonly isDockerRunning: boolean;
  /** Whether the node has entered the swarm of its Docker Engine. Unknown before a join. */
  readonly isInTakeover?: boolean;
  /** The addresses from which the node accepts container traffic. Unknown before a join. */
  readonly tunnelPeers?: readonly string[];
  /** Those of them whose traffic must come through WireGuard. On a public node all, with its own. */
  readonly encryptedPeers?: readonly string[];
  /** Why these addresses could not be read. */
  readonly tunnelPeersFailure?: string;
}

/** What the machine has for serving routes. */
export interface Edge {
  readonly hasHaproxy: boolean;
  readonly lacksFilters?: boolean;
  /** The families in which a program waits for packets of VRRP. */
  readonly vrrpFamilies?: readonly (4 | 6)[];
  /** The addresses from which the keepalived of shoald expects them. */
  readonly vrrpPeers?: readonly string[];
  /** Whether the HAProxy of shoald runs. */
  readonly isRunning: boolean;
  /** Those of its processes that do not answer. */
  readonly silentPids?: readonly number[];
  /** The ports of routes on which something else listens. */
  readonly takenPorts: readonly { readonly port: number; readonly owner: string }[];
}

export const copyPrograms = ['restic', 'rsync'] as const;
export type CopyProgram = (typeof copyPrograms)[number];

export interface SysctlFile {
  readonly path: string;
  readonly text: string;
}

/** Facts that need no daemon. */
export interface Machine extends Entrance {
  readonly missingPrograms: readonly ProgramName[];
  /** Only backups and moves need these. */
  readonly missingCopyPrograms: readonly CopyProgram[];
  /** Cgroup controllers that containers can use. */
  readonly controllers: ReadonlySet<string>;
  readonly hasSeccomp: boolean;
  /** The families whose packets the kernel forwards. */
  readonly forwarded: readonly IpFamily[];
  /** Empty while the node has no networks for containers. */
  readonly wrongSysctls: readonly WrongSysctl[];
  /** In the order in which the system applies them, or why they cannot be read. */
  readonly sysctlFiles: readonly SysctlFile[] | string;
  /** The addresses of this node and its peers in the WireGuard mesh. */
  readonly meshAddresses?: readonly string[] | undefined;
  /** Sentences of the node's own network probe. */
  readonly networkLacks: readonly Lack[];
  readonly disk: Disk;
  /** Undefined if the machine does not say. */
  readonly isTimeSynchronized: boolean | undefined;
  readonly resolvConf: string;
  /** The machine's own networks, and the subnets that it routes to containers. */
  readonly addresses?:
    | { readonly own: readonly string[]; readonly routed: readonly string[] }
    | undefined;
  readonly builder: {
    /** What `buildah --version` prints; undefined if it is not installed. */
    readonly version: string | undefined;
    readonly hasNetavark: boolean;
    /** Why buildah does not start in the sandbox of builds. */
    readonly sandboxFailure?: string | undefined;
  };
  readonly edge: Edge;
  /** The proxy of the user's environment; empty for none. */
  readonly shellProxy: string;
}

type InfoField = 'Name' | 'DockerRootDir' | 'HttpProxy' | 'HttpsProxy' | 'NoProxy';
type Registry = InfoJson['RegistryConfig']['IndexConfigs'][string];
type SwarmInfo = InfoJson['Swarm'];

/** The fields of the daemon's answers that the checks use. */
export interface DaemonInfo
  extends Pick<InfoJson, InfoField>,
    Partial<Pick<InfoJson, 'Warnings' | 'ShoalWarnings'>> {
  readonly RegistryConfig: {
    readonly IndexConfigs: Readonly<Record<string, Pick<Registry, 'Mirrors'>>>;
  };
  readonly Swarm: Omit<SwarmInfo, 'Cluster'> & {
    readonly Cluster?: Partial<Pick<NonNullable<SwarmInfo['Cluster']>, 'DataPathPort'>>;
  };
}

/** The swarm's settings, which only managers know. */
export interface SwarmSettings {
  readonly isLocked: boolean;
  readonly certificateDays: number;
  readonly dataPathAddress: string;
  readonly plainOverlays: readonly string[];
  /** The addresses from which the other nodes call the managers. */
  readonly otherNodes?: readonly string[];
  readonly nodes: number;
  readonly managers: number;
}

/** The backups and volumes of the swarm, which only managers know. */
export interface Storage extends BackupStatusJson {
  /** The volumes that the nodes report. */
  readonly copies: readonly NodeVolumeJson[];
  readonly nowMs: number;
}

export interface Listed extends SwarmProblemJson {
  /** The object and the cause, as `shoal status` prints them. */
  readonly text: string;
}

export interface Overlay {
  readonly name: string;
  readonly subnets: readonly string[];
}

export interface EntranceFacts {
  readonly machine: Entrance;
  /** Undefined if no daemon answers. */
  readonly info: DaemonInfo | undefined;
  /** Managers of the swarm, and addresses that the user named. */
  readonly peers: readonly Reached[];
  readonly settings?: SwarmSettings | undefined;
}

export interface Facts extends EntranceFacts {
  readonly machine: Machine;
  readonly settings: SwarmSettings | undefined;
  readonly registries: readonly Reached[];
  /** A worker knows only the networks of its tasks. */
  readonly overlays?: readonly Overlay[] | undefined;
  /** Only managers know the routes. */
  readonly routes?: RoutesJson | undefined;
  /** The leader's problems and advice, or why they are unknown. Only managers know them. */
  readonly listed?: readonly Listed[] | string | undefined;
  readonly storage?: Storage | undefined;
  readonly followed?: FollowedStacksJson | undefined;
  /** The plain variables of each service. Only managers know them. */
  readonly environments?: readonly { service: string; env: readonly string[] }[] | undefined;
  /** Undefined on workers, and without a leader that knows user namespaces. */
  readonly userns?: UsernsJson | undefined;
}
