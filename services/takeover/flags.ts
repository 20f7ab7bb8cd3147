/** What the user can set in the commands of a takeover. */
import type { SshFlags } from '#services/workflows/context/through-ssh';

export const defaultDockerHost = 'unix:///var/run/docker.sock';

/** Shoal's managers listen here while Docker's have 2377. */
export const defaultTakeoverPort = 2378;

/** Where Docker is. Each is undefined unless the operator has given it. */
export interface DockerFlags {
  readonly dockerHost?: string;
  readonly dockerRoot?: string;
  readonly unlockKeyFile?: string;
}

export interface StartFlags extends DockerFlags, SshFlags {
  readonly ssh?: string;
  readonly port?: string;
}

export interface DiscardFlags {
  readonly discardAnonymousVolumes?: boolean;
}

export interface FormatFlags {
  readonly format?: 'json';
}

export type ReportFlags = DockerFlags & DiscardFlags & FormatFlags;

interface TimeoutFlags extends DockerFlags {
  /** In milliseconds. */
  readonly timeout: number;
}

export interface MoveFlags extends TimeoutFlags, DiscardFlags {
  readonly yes?: boolean;
  readonly all?: boolean;
}

export interface UndoFlags extends TimeoutFlags {
  readonly yes?: boolean;
  readonly anywhere?: boolean;
}
