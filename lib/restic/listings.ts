/**
 * Remembers the last listing of each repository, because each run of restic first spends a large
 * part of a second on the password. A snapshot's file is named after the hash of its content, which
 * the repository's own key has encrypted. So equal names are equal snapshots of one repository.
 */
import { mustRun } from '../process/run.ts';
import { smallJob } from '../process/start.ts';
import { sha256Hex } from '../sha256.ts';
import type { Session } from './session.ts';
import type { Listing } from './tags.ts';
import type { Repository } from './types.ts';

const rememberedMax = 16;
/** A share may hang. restic then gets its turn, and says what is wrong. */
const findDeadlineMs = 5_000;
/** The names of about 100,000 backups with their receipts. */
const namesBytesMax = 16 * 1024 * 1024;

interface Remembered {
  readonly listing: Listing;
  /** From `filesOf`, if the listing has exactly the snapshots that this names. */
  readonly files: string | undefined;
}

/** The names of the files that a listing depends on. Undefined unless they are in a directory. */
async function filesOf({ url }: Repository, signal: AbortSignal): Promise<string[] | undefined> {
  if (!url.startsWith('/')) return undefined;
  const places = ['config', 'keys', 'snapshots'].map((name) => `${url}/${name}`);
  const options = {
    ...smallJob,
    signal,
    deadlineMs: findDeadlineMs,
    outputBytesMax: namesBytesMax,
  };
  return mustRun(['find', '-H', ...places, '-type', 'f', '-printf', '%H %f\\n'], options).then(
    (text) => text.split('\n').sort(),
    () => undefined,
  );
}

/** restic leaves out a snapshot that it cannot read, and one may have come or gone meanwhile. */
function hasExactly({ ids }: Listing, files: readonly string[]): boolean {
  const names = files.flatMap((line) => /\/snapshots ([0-9a-f]{64})$/.exec(line)?.[1] ?? []);
  return names.length === ids.size && names.every((name) => ids.has(name));
}

/** A snapshot of the former listing proves that this is the same repository, which saves a run. */
async function listAgain(session: Session, former: Listing | undefined): Promise<Listing> {
  if (former === undefined) await session.open();
  const listing = await session.listing();
  if (former !== undefined && ![...listing.ids].some((id) => former.ids.has(id))) {
    await session.open();
  }
  return listing;
}

export class Listings {
  /** By the digest of the access, least recently listed first. */
  readonly #remembered = new Map<string, Remembered>();

  /** Returns what the repository has now. `inSession` must not open the repository. */
  async current(
    repository: Repository,
    signal: AbortSignal,
    inSession: (work: (session: Session) => Promise<Listing>) => Promise<Listing>,
  ): Promise<Listing> {
    const { url, repositoryId, password, credentials } = repository;
    const key = sha256Hex(
      `${url}\n${repositoryId}\n${sha256Hex(password)}${sha256Hex(credentials)}`,
    );
    const former = this.#remembered.get(key);
    const names = await filesOf(repository, signal);
    const files = names && sha256Hex(names.join('\n'));
    if (files !== undefined && files === former?.files) return former.listing;
    this.#remembered.delete(key);
    const listing = await inSession((session) => listAgain(session, former?.listing));
    const isExact = names !== undefined && hasExactly(listing, names);
    this.#remembered.set(key, { listing, files: isExact ? files : undefined });
    for (const old of [...this.#remembered.keys()].slice(0, -rememberedMax)) {
      this.#remembered.delete(old);
    }
    return listing;
  }
}
