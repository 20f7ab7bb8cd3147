/** What the story of a combination needs of a swarm: a simulated one, or one on real nodes. */
import type { ContainerSpec, ServiceSpec } from '#proto/gen/swarm';
import type { Machine } from './room.ts';

/** The variable that tells the versions of a program apart. */
export const versionVariable = 'VERSION';
/** This version exits with 1 as soon as it has started. */
export const broken = 'broken';

export function versionOf(env: readonly string[] | undefined): string {
  const prefix = `${versionVariable}=`;
  return env?.find((entry) => entry.startsWith(prefix))?.slice(prefix.length) ?? '';
}

export interface SeenTask {
  readonly id: string;
  readonly slot: number;
  /** The name of its machine; empty if it has none. */
  readonly node: string;
  readonly version: string;
  /** As in Docker's API: `pending`, `running`, `complete` and so on. */
  readonly state: string;
  /** False once it has been told to stop. */
  readonly isWanted: boolean;
  readonly hasMounts: boolean;
  readonly error: string;
}

export interface Seen {
  /** That of the service's spec; undefined if there is no such service. */
  readonly version: string | undefined;
  /** As in Docker's API: `updating`, `paused`, `rollback_completed` and so on. */
  readonly update: string;
  /** Whether a release waits for its promotion. */
  readonly holds: boolean;
  /** Whether the service has a listed problem. Undefined where a test cannot wait for that. */
  readonly isListed: boolean | undefined;
  readonly tasks: readonly SeenTask[];
}

/** A careful drain is that of `shoal node drain`, which moves volumes. */
export type Availability = 'active' | 'drain' | 'careful drain';

export interface Swarm {
  readonly nodes: readonly Machine[];
  /** A server on port 80, or a job that completes. */
  program(kind: 'server' | 'job', version: string): Partial<ContainerSpec>;
  /** Creates or updates the service. Returns the message if the leader refuses in this state. */
  deploy(spec: ServiceSpec): Promise<string | undefined>;
  rollBack(name: string): Promise<void>;
  promote(name: string): Promise<void>;
  remove(name: string): Promise<void>;
  setAvailability(node: string, availability: Availability): Promise<void>;
  see(name: string): Promise<Seen>;
  /** Fails unless clients get this version through the service's ports and routes. */
  ask(spec: ServiceSpec, version: string): Promise<void>;
  /** Repeats `problem` until it returns undefined. Fails with its last result after a deadline. */
  until(what: string, problem: () => Promise<string | undefined>): Promise<void>;
}
