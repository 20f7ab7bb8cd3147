/**
 * What this node has promised in moves, restores and backups: a durable note for each operation,
 * which says what is fenced, staged and frozen. It outlasts reboots, and needs no manager.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { RecordFiles } from '#lib/disk/record-files';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import { isObject } from '#lib/objects';
import { isTracking, namePattern, type Tracking, type Volume } from '../records.ts';

/** Not a valid name of a volume, so every version ignores it. */
export const workDirectory = '.work';

export interface NamedVolume extends Tracking {
  readonly name: string;
}

/** The message `VolumeWork` has this shape. */
export interface Work {
  readonly operationId: string;
  readonly term: number;
  readonly volumes: readonly NamedVolume[];
}

export interface StagedVolume extends NamedVolume {
  readonly labels: Readonly<Record<string, string>>;
  /** `written`: a power cut may have torn any of its files. `sealed`: all of it is on disk. */
  readonly state: 'empty' | 'written' | 'sealed';
  /** It has had all files once, although a later pass may have changed some. */
  readonly wasSealed?: boolean;
}

export interface Note {
  /** Of the operation. */
  readonly id: string;
  /** The newest term in which a leader has changed the note. */
  readonly term: number;
  readonly fenced: readonly NamedVolume[];
  readonly staged: readonly StagedVolume[];
  /** The staged copies may take the place of volumes with data, which stay in use until then. */
  readonly mayReplace: boolean;
  /** The ids of the containers that the operation has frozen, or is about to. */
  readonly frozen: readonly string[];
}

function emptyNote(id: string): Note {
  return { id, term: 0, fenced: [], staged: [], mayReplace: false, frozen: [] };
}

function isComplete({ term, fenced, staged, frozen }: Partial<Note>): boolean {
  const isNamed = (each: unknown): boolean =>
    isObject(each) &&
    typeof each.name === 'string' &&
    namePattern.test(each.name) &&
    isTracking(each);
  const areNamed = (list: unknown): boolean => Array.isArray(list) && list.every(isNamed);
  return typeof term === 'number' && areNamed(fenced) && areNamed(staged) && Array.isArray(frozen);
}

export class Fences {
  /** Has the notes, and beside each a directory for the operation's copies. */
  readonly directory: string;
  readonly #notes: RecordFiles<Note>;
  readonly #mutex = new KeyedMutex();
  readonly #watchers = new Set<() => void>();

  private constructor(directory: string, notes: RecordFiles<Note>) {
    this.directory = directory;
    this.#notes = notes;
  }

  /** `volumes` is the directory of all volumes. */
  static async open(
    volumes: string,
    deps: { readonly disk: Disk; readonly log: Logger },
  ): Promise<Fences> {
    const directory = join(volumes, workDirectory);
    const format = { kind: 'volume operation', version: 1, isComplete };
    return new Fences(directory, await RecordFiles.open<Note>(directory, format, deps));
  }

  /** Includes those whose notes are damaged, so that the leader releases them. */
  get operationIds(): readonly string[] {
    return [...this.#notes.all().map(({ id }) => id), ...this.#notes.damaged.keys()].sort();
  }

  all(): readonly Note[] {
    return this.#notes.all();
  }

  find(id: string): Note | undefined {
    return this.#notes.get(id);
  }

  /** Calls `listener` after a note has changed, until the result is called. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  /**
   * Durably changes a note, and creates it if there is none. It writes an unchanged note as well:
   * after a failed write or a crash, the disk may have another one than the memory.
   */
  change(id: string, how: (note: Note) => Note): Promise<void> {
    return this.#mutex.run(id, () => this.#write(id, how(this.find(id) ?? emptyNote(id))));
  }

  /** Durably removes a note, also an absent one: a crash may have left its removal unsynced. */
  remove(id: string): Promise<void> {
    return this.#mutex.run(id, () => this.#write(id, undefined));
  }

  /** Lifts the fences that `isObsolete`. A note goes with the last thing that it holds. */
  async lift(isObsolete: (fence: NamedVolume, note: Note) => boolean): Promise<void> {
    for (const { id } of this.all()) {
      await this.#mutex.run(id, async () => {
        const note = this.find(id) ?? emptyNote(id);
        const fenced = note.fenced.filter((fence) => !isObsolete(fence, note));
        if (fenced.length === note.fenced.length) return;
        const isEmpty = fenced.length + note.staged.length + note.frozen.length === 0;
        await this.#write(id, isEmpty ? undefined : { ...note, fenced });
      });
    }
  }

  async #write(id: string, note: Note | undefined): Promise<void> {
    await (note === undefined ? this.#notes.remove(id) : this.#notes.add(note));
    for (const listener of this.#watchers) listener();
  }

  /** Why nothing may create, start with or write to the volume now; undefined if it is free. */
  reason(name: string, present: Volume | undefined): string | undefined {
    const has = (list: readonly NamedVolume[]): boolean => list.some((one) => one.name === name);
    for (const { id, fenced, staged, mayReplace } of this.all()) {
      if (has(fenced)) return `volume ${name} is being moved or restored (operation ${id})`;
      if (has(staged) && (present === undefined || !mayReplace)) {
        return `volume ${name} is on its way to this node (operation ${id})`;
      }
    }
    const [damaged] = this.#notes.damaged.values();
    if (damaged === undefined || present?.tracking === undefined) return undefined;
    return (
      `volume ${name} may have moved to another node: ${damaged.path} is damaged, and the ` +
      'volume stays locked until the leader has ended that operation'
    );
  }
}
