/**
 * The part of the OCI runtime specification (1.0.2) that we use. For absent fields the runtime
 * applies its defaults.
 */

export interface OciUser {
  readonly uid: number;
  readonly gid: number;
  readonly additionalGids: readonly number[];
}

export interface OciRlimit {
  readonly type: string;
  /** `Infinity` means RLIM_INFINITY. */
  readonly soft: number;
  readonly hard: number;
}

export interface OciCapabilities {
  readonly bounding: readonly string[];
  readonly effective: readonly string[];
  readonly permitted: readonly string[];
}

export interface OciProcess {
  readonly terminal: boolean;
  /** In characters; absent for the runtime's default. */
  readonly consoleSize?: { readonly height: number; readonly width: number };
  readonly user: OciUser;
  readonly args: readonly string[];
  readonly env: readonly string[];
  readonly cwd: string;
  readonly capabilities: OciCapabilities;
  readonly rlimits: readonly OciRlimit[];
  readonly noNewPrivileges: boolean;
  readonly oomScoreAdj: number;
  readonly apparmorProfile?: string;
}

export interface OciMount {
  readonly destination: string;
  readonly type: string;
  readonly source: string;
  readonly options: readonly string[];
}

export interface OciSyscallArgument {
  readonly index: number;
  readonly value: number;
  readonly valueTwo?: number;
  readonly op: string;
}

export interface OciSyscallRule {
  readonly names: readonly string[];
  readonly action: string;
  readonly errnoRet?: number;
  readonly args?: readonly OciSyscallArgument[];
}

export interface OciSeccomp {
  readonly defaultAction: string;
  readonly defaultErrnoRet?: number;
  readonly architectures?: readonly string[];
  readonly syscalls: readonly OciSyscallRule[];
}

export interface OciDeviceRule {
  readonly allow: boolean;
  readonly type?: 'c' | 'b' | 'a';
  readonly major?: number;
  readonly minor?: number;
  readonly access: string;
}

export interface OciDevice {
  readonly path: string;
  /** A character device, a block device or a named pipe. */
  readonly type: 'c' | 'b' | 'p';
  readonly major: number;
  readonly minor: number;
  readonly fileMode?: number;
  readonly uid: number;
  readonly gid: number;
}

export interface OciHook {
  readonly path: string;
  readonly args?: readonly string[];
  readonly env?: readonly string[];
  /** In seconds. */
  readonly timeout?: number;
}

type PerDisk<Value extends string> = readonly Readonly<Record<'major' | 'minor' | Value, number>>[];

export interface OciBlockIo {
  readonly weight?: number;
  readonly weightDevice?: PerDisk<'weight'>;
  readonly throttleReadBpsDevice?: PerDisk<'rate'>;
  readonly throttleWriteBpsDevice?: PerDisk<'rate'>;
  readonly throttleReadIOPSDevice?: PerDisk<'rate'>;
  readonly throttleWriteIOPSDevice?: PerDisk<'rate'>;
}

export interface OciResources {
  readonly devices: readonly OciDeviceRule[];
  readonly memory?: {
    readonly limit?: number;
    readonly swap?: number;
    readonly reservation?: number;
    readonly swappiness?: number;
    readonly disableOOMKiller?: boolean;
  };
  readonly cpu?: {
    readonly quota?: number;
    readonly period?: number;
    readonly shares?: number;
    readonly cpus?: string;
    readonly mems?: string;
    readonly realtimePeriod?: number;
    readonly realtimeRuntime?: number;
  };
  readonly blockIO?: OciBlockIo;
  readonly pids?: { readonly limit: number };
}

export interface OciNamespace {
  readonly type: string;
  readonly path?: string;
}

export type OciIdRow = Readonly<Record<'containerID' | 'hostID' | 'size', number>>;

export interface OciLinux {
  readonly cgroupsPath: string;
  readonly namespaces: readonly OciNamespace[];
  readonly uidMappings?: readonly OciIdRow[];
  readonly gidMappings?: readonly OciIdRow[];
  readonly devices?: readonly OciDevice[];
  readonly resources: OciResources;
  readonly sysctl: Readonly<Record<string, string>>;
  readonly maskedPaths: readonly string[];
  readonly readonlyPaths: readonly string[];
  /** How the container's root passes on mounts; by default, it only receives those of the node. */
  readonly rootfsPropagation?: 'shared' | 'rslave';
  readonly seccomp?: OciSeccomp;
}

export interface OciSpec {
  readonly ociVersion: string;
  readonly process: OciProcess;
  readonly root: { readonly path: string; readonly readonly: boolean };
  readonly hostname?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly mounts: readonly OciMount[];
  /** By the moment at which they run, such as `createContainer`. */
  readonly hooks?: Readonly<Record<string, readonly OciHook[]>>;
  readonly linux: OciLinux;
}
