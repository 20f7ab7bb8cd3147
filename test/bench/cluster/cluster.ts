/**
 * The interfaces of the measured clusters: three managers and two workers. Daemons can be killed,
 * hosts powered off and links cut.
 */
import type { Socket } from 'node:net';
import type { MemoryField } from '../processes/process-usage.ts';

/** What the clusters of all orchestrators have in common. */
export interface Hosts {
  /** The name in reports. */
  readonly title: string;
  readonly managers: readonly string[];
  readonly workers: readonly string[];
  /** The value of `SHOAL_LAB`. */
  readonly labDirectory: string;
  /** Starts a new cluster, in place of an earlier one. */
  up(): Promise<void>;
  /** Removes the cluster. Synchronous, so that a program can call it right before it exits. */
  downNow(): void;
  /** Sends SIGKILL to the host's daemon only. Resolves once the signal is sent. */
  kill(host: string): Promise<void>;
  start(host: string): Promise<void>;
  /** Cuts the host off from all others in both directions. */
  partition(host: string): Promise<void>;
  heal(): Promise<void>;
  /** Runs a command on a host or in the switch, and returns its output. Throws if it fails. */
  exec(host: string, command: readonly string[]): Promise<string>;
  /** Opens a TCP connection from the lab's switch. */
  connect(host: string, port: number): Promise<Socket>;
  /** Total CPU time of all hosts so far, including containers. */
  cpuMs(): Promise<number>;
  /** CPU time of the host's daemon, containerd and shims so far, without containers. */
  systemCpuMs(host: string): number;
  /** Private memory of all processes that `systemCpuMs` counts. */
  systemPrivateBytes(host: string): number;
  /** Resident memory of the host's daemon and its containerd. */
  memoryBytes(host: string, field?: MemoryField): Promise<number>;
}

/** A swarm: each host has the Docker API on a socket, and the images of `images.ts`. */
export interface Cluster extends Hosts {
  readonly isShoal: boolean;
  /** The path of a host's API socket. */
  socket(host: string): string;
  /** Sends SIGTERM to the host's daemon. Resolves when it has ended. */
  stop(host: string): Promise<void>;
  /** When the process of the host's daemon was created, on the clock of `performance.now`. */
  startedAtMs(host: string): Promise<number>;
  /** Runs endless loops in the cgroup of the host's daemon. Returns the function that ends them. */
  keepBusy(host: string, processes: number): () => void;
  /** The socket of the containerd that shoald runs on the host. */
  containerdSocket(host: string): Promise<string>;
  powerOff(host: string): Promise<void>;
  powerOn(host: string): Promise<void>;
  /** Returns a function that tells by how much `memoryBytes` has grown since now, at its peak. */
  watchMemory(host: string): Promise<() => number>;
}

export function hostsOf({ managers, workers }: Hosts): readonly string[] {
  return [...managers, ...workers];
}
