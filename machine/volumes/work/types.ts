/** What the node's part of moves, restores and backups takes and needs. */
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import type { Disks } from '#lib/disk/space';
import type { Logger } from '#lib/log';
import type { Repositories } from '#lib/restic/types';
import type { Containers } from '../../runtime/types.ts';
import type { TreeCopier } from '../copy/types.ts';
import type { LocalVolumes } from '../volumes.ts';
import type { Fences, Work } from './fences.ts';

export type { Work };

export interface VolumeFacts {
  readonly labels: Readonly<Record<string, string>>;
  readonly sizeBytes: number;
  readonly notes?: readonly string[];
}

export interface Progress {
  readonly doneBytes?: number;
  readonly totalBytes?: number;
  readonly note?: string;
}

export type OnProgress = (progress: Progress) => void;

/** Settles only when nothing touches the directory any more. It ends soon after `signal` aborts. */
export type UseDirectory<T> = (directory: string, signal: AbortSignal) => Promise<T>;

/** What only a real host can do. */
export interface VolumeHost {
  /** The space that the files below the directory take on the disk. */
  measure(directory: string, signal: AbortSignal): Promise<number>;
  /**
   * Thaws the containers if this process dies, or still has not called the result after `limitMs`.
   */
  guardFreeze(containerIds: readonly string[], limitMs: number): Promise<() => void>;
  /** Kills a process that was started in a container, with its children. */
  killProcess(pid: number): void;
}

/** A node without `treeCopier` or `repositories` counts as one without rsync or restic. */
export interface VolumeTools {
  readonly treeCopier?: TreeCopier;
  readonly repositories?: Repositories;
  readonly volumeHost?: VolumeHost;
  readonly disks?: Pick<Disks, 'space'>;
}

export interface WorkDeps extends VolumeTools {
  readonly clock: Clock;
  readonly log: Logger;
  readonly disk: Disk;
  readonly fences: Fences;
  readonly volumes: LocalVolumes;
  readonly runtime: {
    readonly containers: Pick<Containers, 'list' | 'inspect' | 'pause' | 'resume' | 'startProcess'>;
  };
  hostname(): string;
}
