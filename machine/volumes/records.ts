/**
 * Reads and writes the records of volumes: a small JSON file beside the data of each. A record that
 * cannot be read makes its own volume damaged, and has no effect on the others.
 */

import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { damagedPath, writeDurable } from '#lib/disk/durable';
import { explain, unlessMissing } from '#lib/errors';
import type { Logger } from '#lib/log';
import { isObject, tryParseJson } from '#lib/objects';
import { printable } from '#lib/text/printable';
import { nodeCondition } from '#model/node/conditions';
import { anonymousLabel } from '#model/volumes/report';
import type { NodeCondition } from '#proto/gen/swarm';

type Texts = Readonly<Record<string, string>>;

/** How the managers know a volume; see `TrackedVolume`. */
export interface Tracking {
  readonly id: string;
  readonly generation: number;
  /** The move or restore that has brought the data here. */
  readonly operationId?: string;
}

const asideKinds = ['moved', 'outdated', 'replaced', 'discarded'] as const;
export type AsideKind = (typeof asideKinds)[number];

/** Is written before a copy gets its new name, so that one rename sets it aside. */
export interface Aside {
  readonly kind: AsideKind;
  readonly name: string;
  readonly formerName: string;
  /** It has been opened for writing under its new name. */
  readonly isUsed?: boolean;
  /** When a copy of the kind `discarded` was set aside. It keeps its name. */
  readonly atMs?: number;
  /** A replica may return to the copy of the kind `discarded`: the leader has not released it. */
  readonly isKept?: boolean;
}

/** The replica whose task has an anonymous volume. */
export interface Origin {
  readonly service: string;
  readonly serviceId: string;
  readonly taskId: string;
  /** That of the task. */
  readonly specVersion: number;
  readonly slot: number;
  readonly path: string;
  /** See `coveringMount`. */
  readonly isCovered: boolean;
  /** How many files with content the image has given it; absent if that is not known. */
  readonly imageFiles?: number;
  /** An earlier task has created the volume. */
  readonly isInherited?: boolean;
  /** The size of the copy, once it is set aside and measured. */
  readonly sizeBytes?: number;
}

export interface VolumeRecord {
  readonly labels: Texts;
  readonly options: Texts;
  /** ISO 8601. */
  readonly createdAt: string;
  /** The task that the volume is removed with; empty for a named volume. */
  readonly ownerTaskId: string;
  readonly tracking?: Tracking | undefined;
  readonly aside?: Aside | undefined;
  readonly origin?: Origin | undefined;
}

/** Where the data of a volume is that was taken over from a Docker Engine. */
export interface VolumeLink {
  readonly target: string;
  /** Whether the Engine may still use the data. */
  readonly isShared: boolean;
}

export interface Volume extends VolumeRecord {
  readonly name: string;
  /** `local`, except in lists that include the volumes of plugins. */
  readonly driver: string;
  /** The path of the data on the node. */
  readonly mountpoint: string;
  /** Set if the record cannot be read: a sentence with the file and the remedy. */
  readonly damage?: string;
  readonly link?: VolumeLink;
}

/** Shown on copies that are set aside. The value is the kind. */
export const setAsideLabel = 'shoal.set-aside';

/** Undefined unless the volume is a copy that has been set aside. */
export function asideOf({ name, aside }: Pick<Volume, 'name' | 'aside'>): Aside | undefined {
  return aside?.name === name ? aside : undefined;
}

/** The volume's record as it is stored. */
export function recordOf(volume: Volume): VolumeRecord {
  const { options, createdAt, ownerTaskId, tracking, aside, origin } = volume;
  const { [setAsideLabel]: _, ...labels } = volume.labels;
  return { labels, options, createdAt, ownerTaskId, tracking, aside, origin };
}

export const recordFile = 'volume.json';
export const dataDirectory = '_data';
/** The characters and lengths that Docker accepts; path separators are not among them. */
export const namePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}$/;

const blank: VolumeRecord = { labels: {}, options: {}, createdAt: '', ownerTaskId: '' };
/** These errors are about the process, and say nothing about the file. */
const shortageCodes: ReadonlySet<string | undefined> = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);
/** Limits the open files while all records are read. */
const parallelReadsMax = 64;
/** A condition is part of the node's description, which must stay small. */
const listedNamesLengthMax = 200;

export interface VolumeRecordsDeps {
  readonly disk: Disk;
  readonly log: Logger;
  isMounted(path: string): Promise<boolean>;
  linkOf(name: string, formerName?: string): Promise<VolumeLink | undefined>;
  /** Called when a record turns out to be damaged, or whole again. */
  onChange(): void;
}

export class VolumeRecords {
  readonly #directory: string;
  readonly #deps: VolumeRecordsDeps;
  /** The damage of each volume when its record was last read, by name. */
  readonly #damages = new Map<string, string>();

  constructor(directory: string, deps: VolumeRecordsDeps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /** Names the volumes that were damaged when they were last read; undefined if there are none. */
  get condition(): NodeCondition | undefined {
    const names = [...this.#damages.keys()].sort();
    const [first, ...others] = names;
    if (first === undefined) return undefined;
    const listed = (some: readonly string[]): string =>
      printable(some.join(', '), listedNamesLengthMax);
    const more = others.length === 0 ? '' : `. Also damaged: ${listed(others)}`;
    return nodeCondition({
      type: 'volume-damaged',
      summary: `damaged ${others.length === 0 ? 'volume' : 'volumes'}: ${listed(names)}`,
      message: `${this.#damages.get(first)}${more}`,
    });
  }

  async list(): Promise<readonly Volume[]> {
    const names = await this.#deps.disk.list(this.#directory);
    const present = new Set(names);
    for (const name of this.#damages.keys()) if (!present.has(name)) this.forget(name);
    const volumes: (Volume | undefined)[] = [];
    for (let at = 0; at < names.length; at += parallelReadsMax) {
      const part = names.slice(at, at + parallelReadsMax);
      volumes.push(...(await Promise.all(part.map((name) => this.find(name)))));
    }
    return volumes.filter((volume) => volume !== undefined);
  }

  async find(name: string): Promise<Volume | undefined> {
    if (!namePattern.test(name)) return undefined;
    const path = join(this.#directory, name, recordFile);
    const own = join(this.#directory, name, dataDirectory);
    const read = await this.#read(path, own);
    const aside = typeof read === 'object' ? read.aside : undefined;
    const link = await this.#deps.linkOf(name, aside?.formerName);
    const mountpoint = link?.target ?? own;
    const found = read ?? (link && 'is missing');
    const place = { name, driver: 'local', mountpoint, ...(link && { link }) } as const;
    if (typeof found === 'string') {
      const damage =
        `volume ${name} is damaged: ${path} ${found}. Its files are untouched. Repair it with ` +
        `"docker volume create ${name}" on its node, with the options and labels that it had`;
      this.#note(name, damage);
      return { ...blank, ...place, damage };
    }
    this.#note(name, undefined);
    if (found === undefined) return undefined;
    const labels = {
      ...found.labels,
      ...(found.ownerTaskId ? { [anonymousLabel]: '' } : {}),
      ...(aside?.name === name ? { [setAsideLabel]: aside.kind } : {}),
    };
    return { ...found, ...place, labels };
  }

  /** Returns the record, or what is wrong with its file; undefined if there is no volume. */
  async #read(path: string, mountpoint: string): Promise<VolumeRecord | string | undefined> {
    const { disk } = this.#deps;
    try {
      const bytes = await disk.read(path);
      if (bytes !== undefined) return parseRecord(bytes.toString());
      // An interrupted creation leaves an empty directory without a record.
      const hasData =
        (await this.#deps.isMounted(mountpoint)) || (await disk.hasEntries(mountpoint));
      return hasData ? 'is missing' : undefined;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOTDIR') return undefined;
      if (shortageCodes.has(code)) throw error;
      return `cannot be read (${code ?? printable(explain(error))})`;
    }
  }

  /** Call after the removal of a volume. */
  forget(name: string): void {
    this.#note(name, undefined);
  }

  #note(name: string, damage: string | undefined): void {
    if (this.#damages.get(name) === damage) return;
    if (damage === undefined) {
      this.#damages.delete(name);
    } else {
      this.#damages.set(name, damage);
      this.#deps.log.warn('a volume is damaged', { volume: name, reason: damage });
    }
    this.#deps.onChange();
  }

  /** Durably creates the directory for a volume's data, unless it exists. */
  async makeDirectory(name: string): Promise<void> {
    const data = join(this.#directory, name, dataDirectory);
    const { disk } = this.#deps;
    if ((await disk.stat(data)) === undefined) await disk.makeDurableDirectory(data, 0o755);
  }

  /** Durably writes the record. A damaged one is kept beside it, because it may show the options. */
  async write(name: string, record: VolumeRecord): Promise<void> {
    const path = join(this.#directory, name, recordFile);
    const { disk } = this.#deps;
    if (this.#damages.has(name)) await unlessMissing(disk.rename(path, damagedPath(path)));
    await writeDurable(disk, path, JSON.stringify(record));
    // The directory may be from a creation that was interrupted before it was durable.
    await disk.syncDirectory(this.#directory);
  }
}

/** Returns the record, or what is wrong with the text. Never quotes it: it may have a password. */
export function parseRecord(text: string): VolumeRecord | string {
  if (text === '') return 'is empty';
  const value = tryParseJson(text);
  if (value === undefined) return 'is not valid JSON';
  if (!isObject(value)) return 'is not the record of a volume';
  const [labels, options] = [value.labels ?? {}, value.options ?? {}];
  const times = { createdAt: value.createdAt ?? '', ownerTaskId: value.ownerTaskId ?? '' };
  const { tracking, aside, origin } = value;
  const wrongType = 'has a field of the wrong type';
  if (!isTexts(labels) || !isTexts(options) || !isTexts(times)) return wrongType;
  if (tracking !== undefined && !isTracking(tracking)) return wrongType;
  if (aside !== undefined && !isAside(aside)) return wrongType;
  if (origin !== undefined && !isOrigin(origin)) return wrongType;
  const optional = {
    ...(tracking && { tracking }),
    ...(aside && { aside }),
    ...(origin && { origin }),
  };
  return { ...blank, ...(times as Texts), labels, options, ...optional };
}

export function isTracking(value: unknown): value is Tracking {
  return isObject(value) && typeof value.id === 'string' && Number.isSafeInteger(value.generation);
}

function isAside(value: unknown): value is Aside {
  if (!isObject(value) || !asideKinds.some((kind) => kind === value.kind)) return false;
  return [value.name, value.formerName].every(
    (name) => typeof name === 'string' && namePattern.test(name),
  );
}

function isOrigin(value: unknown): value is Origin {
  return isObject(value) && typeof value.service === 'string' && typeof value.path === 'string';
}

function isTexts(value: unknown): value is Texts {
  return isObject(value) && Object.values(value).every((field) => typeof field === 'string');
}
