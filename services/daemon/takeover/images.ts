/**
 * Copies images from the Docker Engine into Shoal, as a stream. An archive loses the registry's
 * digest, to which services are pinned, so the Engine's `name@digest` references become aliases.
 */
import type { Clock, Timer } from '#lib/clock';
import { isShoalError, messageOf, ShoalError } from '#lib/errors';
import { abortable, withEither } from '#lib/signal';
import { humanSize } from '#lib/text/human';
import type { AdoptImage } from '#machine/images/adopt';
import type { ImageStore, LocalImage } from '#machine/images/image-store';
import { fullName } from '#machine/images/match';
import { shortImageName } from '#services/daemon/api/convert/image';
import { chunksOf, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import type { Progress } from './steps.ts';
import { unlessStatus } from './unless-status.ts';

export const progressPeriodMs = 2_000;
/** An Engine writes the whole archive to its disk before it sends the first byte. */
export const stallMsMax = 1_800_000;
/** The Engine's temporary archive, and Shoal's packed and unpacked layers. */
const copiesOnDisk = 3;
/** The containerd store tells the packed size. Few images unpack to more than five times that. */
const packedCopiesOnDisk = 6;
/** What a copy leaves to the containers that run. */
const spareBytes = 256 * 1024 * 1024;

type Engine = Pick<Client, 'find' | 'open'>;

export interface ImageJson {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly Size: number;
}

interface InspectedImage extends ImageJson {
  readonly Created?: string;
}

export interface CopyDeps {
  readonly clock: Clock;
  readonly engine: Engine;
  readonly store: Pick<ImageStore, 'list' | 'put'>;
  readonly adoptImage: AdoptImage;
  pull(reference: string, signal: AbortSignal): Promise<unknown>;
  /** Of the disk with Shoal's images; infinite if it has no fixed size. */
  availableBytes(): Promise<number>;
}

export function referencesOf({ RepoTags, RepoDigests }: ImageJson): readonly string[] {
  const all = [...(RepoTags ?? []), ...(RepoDigests ?? [])];
  return [...new Set(all)].filter((reference) => !reference.startsWith('<none>'));
}

function inspect(engine: Engine, reference: string): Promise<InspectedImage | undefined> {
  return unlessStatus(engine.find<InspectedImage>(path`/images/${reference}/json`), 400);
}

/** Whether the record is that of the image which has this id in the Engine. */
export function isCopyOf({ name, configDigest, targetDigest }: LocalImage, id: string): boolean {
  return configDigest === id || targetDigest === id || name.endsWith(`@${id}`);
}

/** A tag that Shoal has for another image moves only if it is `wanted`, and loses no newer image. */
async function mayTake(
  holder: LocalImage,
  image: InspectedImage,
  wanted: ReadonlySet<string | undefined>,
  engine: Engine,
): Promise<boolean> {
  if (holder.name.includes('@') || !wanted.has(holder.name)) return false;
  if (!(Date.parse(holder.createdAt) > Date.parse(image.Created ?? ''))) return true;
  const ids = [holder.configDigest, holder.targetDigest];
  return (await Promise.all(ids.map((id) => inspect(engine, id)))).some(Boolean);
}

/** The names that the image has in the Engine and is to get in Shoal. */
async function missingNames(
  image: InspectedImage,
  records: readonly LocalImage[],
  wanted: ReadonlySet<string | undefined>,
  engine: Engine,
  progress: Progress,
): Promise<string[]> {
  const missing: string[] = [];
  const ownIds = records.filter((each) => isCopyOf(each, image.Id)).map((r) => r.configDigest);
  for (const name of referencesOf(image).flatMap((reference) => fullName(reference) ?? [])) {
    const holder = records.find((record) => record.name === name);
    if (holder !== undefined && ownIds.includes(holder.configDigest)) continue;
    if (holder === undefined || (await mayTake(holder, image, wanted, engine))) missing.push(name);
    else if (wanted.has(name)) progress(`keeping Shoal's newer image ${shortImageName(name)}`);
  }
  // An alias finds the image again after an interruption, so it is written first.
  return missing.sort((a, b) => Number(b.includes('@')) - Number(a.includes('@')));
}

async function requireRoom({ Size }: ImageJson, deps: CopyDeps): Promise<void> {
  const info = await deps.engine.find<{ DriverStatus?: string[][] | null }>('/info');
  const isPacked = info?.DriverStatus?.flat().includes('io.containerd.snapshotter.v1') === true;
  const needed = Size * (isPacked ? packedCopiesOnDisk : copiesOnDisk) + spareBytes;
  const available = await deps.availableBytes();
  if (available >= needed) return;
  const message = `it needs ${humanSize(needed)} of free disk space, and the node has ${humanSize(available)}`;
  throw new ShoalError('resource_exhausted', message);
}

async function transfer(
  image: ImageJson,
  names: readonly string[],
  deps: CopyDeps,
  report: (bytes: number) => void,
  outer: AbortSignal,
): Promise<void> {
  const { clock, engine, adoptImage } = deps;
  const stalled = new AbortController();
  let bytes = 0;
  let movedAtMs = clock.monotonic();
  const tick = (): void => {
    report(bytes);
    timer = clock.schedule(progressPeriodMs, tick);
    if (clock.monotonic() - movedAtMs < stallMsMax) return;
    stalled.abort(new ShoalError('deadline_exceeded', `no data moved for ${stallMsMax / 1000} s`));
  };
  let timer: Timer = clock.schedule(progressPeriodMs, tick);
  try {
    await withEither([outer, stalled.signal], async (signal) => {
      // By its id, so that a tag that moves meanwhile cannot bring another image.
      const answer = await abortable(engine.open('GET', `/images/${image.Id}/get`), signal);
      const close = (): void => void answer.destroy();
      async function* counted(): AsyncGenerator<Uint8Array> {
        for await (const chunk of chunksOf(answer)) {
          bytes += chunk.length;
          movedAtMs = clock.monotonic();
          yield chunk;
        }
      }
      await abortable(adoptImage(counted(), { id: image.Id, names }, signal), signal).finally(
        close,
      );
    });
  } finally {
    timer.cancel();
  }
}

/** The containerd store may run an image whose layers it has never downloaded, and cannot export. */
async function pullInstead(
  image: ImageJson,
  cause: unknown,
  deps: CopyDeps,
  signal: AbortSignal,
): Promise<LocalImage> {
  const pinned = referencesOf(image).find((reference) => reference.includes('@'));
  const rebuild = 'build or load it again in Docker, and update what uses it';
  if (pinned === undefined) throw new Error(`${messageOf(cause)}: ${rebuild}`, { cause });
  const reason = await deps.pull(pinned, signal).then(() => 'it is another image', messageOf);
  const copy = (await deps.store.list()).find((record) => isCopyOf(record, image.Id));
  if (copy !== undefined) return copy;
  const remedy = `run "shoal image pull ${pinned}" on this node, after "docker login" if needed, or ${rebuild}`;
  throw new Error(`${messageOf(cause)}; its pull has failed too (${reason}): ${remedy}`, { cause });
}

async function copyImage(
  { image, shown, names }: { image: ImageJson; shown: string; names: readonly string[] },
  present: LocalImage | undefined,
  deps: CopyDeps,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  let copy = present;
  if (copy === undefined) {
    await requireRoom(image, deps);
    progress(`copying image ${shown} (${humanSize(image.Size)})`);
    const report = (bytes: number): void =>
      progress(`copying image ${shown}: ${humanSize(bytes)} of about ${humanSize(image.Size)}`);
    try {
      return await transfer(image, names, deps, report, signal);
    } catch (error) {
      if (!isShoalError(error, 'invalid_argument')) throw error;
      progress(`Docker's archive of image ${shown} is incomplete`);
      copy = await pullInstead(image, error, deps, signal);
    }
  }
  for (const name of names) await deps.store.put(name, copy.target, 'takeover');
}

/**
 * Copies the images that the Engine has and Shoal lacks, and gives them the Engine's names. Throws
 * for those that have failed, after all others.
 */
export async function copyImages(
  references: readonly string[],
  deps: CopyDeps,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const { engine, store } = deps;
  const wanted = new Set(references.map(fullName));
  const done = new Set<string>();
  const problems: string[] = [];
  let records = await store.list();
  for (const reference of new Set(references)) {
    signal.throwIfAborted();
    const image = await inspect(engine, reference);
    if (image === undefined || done.has(image.Id)) continue;
    done.add(image.Id);
    const names = await missingNames(image, records, wanted, engine, progress);
    const copy = records.find((record) => isCopyOf(record, image.Id));
    if (copy !== undefined && names.length === 0) continue;
    const named = reference === image.Id ? referencesOf(image)[0] : undefined;
    const [shown = reference] = (named ?? reference).split('@');
    try {
      await copyImage({ image, shown, names }, copy, deps, progress, signal);
    } catch (error) {
      problems.push(`image ${shown} cannot be copied from Docker: ${messageOf(error)}`);
      // An Engine that hangs would keep each further image waiting as long.
      if (isShoalError(error, 'deadline_exceeded')) break;
    }
    records = await store.list();
  }
  if (problems.length > 0) throw new ShoalError('failed_precondition', problems.join('; '));
}
