/**
 * The copies that this node receives: they are staged where no container sees them, written in
 * passes, sealed, and published as volumes. Call each method in its operation's turn.
 */
import { ShoalError } from '#lib/errors';
import { setAsideLabel, type Volume } from '../records.ts';
import type { Copies } from './copies.ts';
import type { NamedVolume, Note, StagedVolume } from './fences.ts';
import { isCopyOf, isOutdated, namesOf, requireRenamable, trackingOf } from './rules.ts';
import { isPublished } from './shelf.ts';
import type { VolumeFacts, Work, WorkDeps } from './types.ts';
import { containersUsing, refuseStandalone, requireIdle } from './users.ts';

export class Staging {
  readonly #deps: WorkDeps;
  readonly #copies: Copies;
  /**
   * Whether the newest pass has succeeded, by operation and name. A written copy without an entry is
   * from an earlier run of the daemon, and a power cut may have left files in it that have the right
   * size and time but not their data.
   */
  readonly #passes = new Map<string, Map<string, boolean>>();

  constructor(copies: Copies, deps: WorkDeps) {
    this.#deps = deps;
    this.#copies = copies;
  }

  async stage(work: Work, facts: readonly VolumeFacts[], mayReplace: boolean): Promise<void> {
    const { fences, volumes } = this.#deps;
    const { operationId, term } = work;
    if (facts.length !== work.volumes.length) {
      throw new ShoalError(
        'invalid_argument',
        `operation ${operationId} must describe each volume`,
      );
    }
    const earlier = fences.find(operationId)?.staged ?? [];
    const added = work.volumes.flatMap((volume, index) => {
      if (earlier.some(({ name }) => name === volume.name)) return [];
      const { labels: given = {}, sizeBytes = 0 } = facts[index] ?? {};
      const { [setAsideLabel]: _, ...labels } = given;
      return [{ copy: { ...volume, labels, state: 'empty' as const }, sizeBytes }];
    });
    const check = async (): Promise<void> => {
      for (const volume of work.volumes) {
        await this.#requirePlace(volume, await volumes.find(volume.name), mayReplace);
      }
    };
    await check();
    const neededBytes = added.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    if (added.length > 0) await this.#copies.requireRoom(namesOf(work), neededBytes);
    const staged = [...earlier, ...added.map(({ copy }) => copy)];
    await fences.change(operationId, (note) => ({ ...note, term, staged, mayReplace }));
    // The note keeps new users away, but one may have come before it.
    await check();
    for (const copy of staged) {
      if (copy.state === 'empty' || this.#isTorn(operationId, copy))
        await this.#empty(operationId, copy);
    }
  }

  async #requirePlace(
    wanted: NamedVolume,
    present: Volume | undefined,
    mayReplace: boolean,
  ): Promise<void> {
    if (present === undefined) return;
    const { volumes, hostname } = this.#deps;
    const { name } = wanted;
    requireRenamable(present, await volumes.shelf.hasMounts(name));
    const older = { id: wanted.id, generation: wanted.generation - 1 };
    if (isOutdated(present) || isCopyOf(trackingOf(present), older)) return;
    await refuseStandalone(this.#deps, [name]);
    if (mayReplace) return;
    const users = await containersUsing(this.#deps, [name]);
    const isUsed = volumes.gate.isHeld(name) || users.some(({ state }) => state !== 'exited');
    if (!isUsed && (await volumes.shelf.isBlank(present))) return;
    throw new ShoalError(
      'already_exists',
      `node ${hostname()} has a volume ${name} ${isUsed ? 'that is in use' : 'with other data'}: ` +
        'remove it there, or choose another node',
    );
  }

  #isTorn(operationId: string, { name, state }: StagedVolume): boolean {
    return state === 'written' && this.#passes.get(operationId)?.has(name) !== true;
  }

  async #empty(operationId: string, { name, state }: StagedVolume): Promise<void> {
    await this.#copies.reset(operationId, 'staged', name);
    if (state === 'written') this.notePass(operationId, name, false);
  }

  /** Unseals the copy for a pass, and returns its directory. */
  async open({ operationId, term }: Work, name: string): Promise<string> {
    const copy = this.#find(operationId, name);
    if (this.#isTorn(operationId, copy)) throw this.#lostError(name);
    await this.#copies.requireRoom([name], 0);
    this.notePass(operationId, name, false);
    await this.#setState(operationId, term, [name], 'written');
    return this.#copies.data(operationId, 'staged', name);
  }

  notePass(operationId: string, name: string, hasSucceeded: boolean): void {
    const passes = this.#passes.get(operationId) ?? new Map<string, boolean>();
    this.#passes.set(operationId, passes.set(name, hasSucceeded));
  }

  /** No pass may run. */
  async seal(work: Work): Promise<void> {
    const { operationId, term } = work;
    const { disk, fences } = this.#deps;
    const copies = work.volumes.map(({ name }) => this.#find(operationId, name));
    for (const copy of copies) {
      const { name, state } = copy;
      if (this.#isTorn(operationId, copy)) throw this.#lostError(name);
      if (state === 'written' && this.#passes.get(operationId)?.get(name) !== true) {
        throw new ShoalError('aborted', `the copy of volume ${name} is not complete`);
      }
      if (state === 'empty') await this.#empty(operationId, copy);
    }
    if (copies.some(({ state }) => state !== 'sealed')) {
      try {
        await disk.syncFileSystem(fences.directory, `the copy of ${namesOf(work).join(', ')}`);
      } catch (error) {
        // The kernel may have dropped the pages, and a second sync would report success.
        this.forget(operationId);
        throw error;
      }
    }
    await this.#setState(operationId, term, namesOf(work), 'sealed');
  }

  /** `work` has the new generations. */
  async publish(work: Work): Promise<void> {
    const { operationId } = work;
    const { fences, volumes } = this.#deps;
    const pending: NamedVolume[] = [];
    for (const volume of work.volumes) {
      const present = await volumes.find(volume.name);
      if (present !== undefined && isPublished(present, operationId)) continue;
      if (present !== undefined)
        requireRenamable(present, await volumes.shelf.hasMounts(volume.name));
      if (this.#find(operationId, volume.name).state === 'sealed') pending.push(volume);
      else
        throw new ShoalError(
          'failed_precondition',
          `the copy of volume ${volume.name} is not sealed`,
        );
    }
    if (pending.length === 0 && fences.find(operationId) === undefined) return;
    await this.#fenceReplaced(operationId, pending);
    await requireIdle(this.#deps, namesOf({ volumes: pending }));
    for (const { name, id, generation } of work.volumes) {
      const folder = this.#copies.folder(operationId, 'staged', name);
      await volumes.shelf.publish(this.#find(operationId, name), folder, {
        id,
        generation,
        operationId,
      });
    }
    // The fences of earlier operations were for the copies that are gone now.
    await fences.lift(
      (fence, note) =>
        note.id !== operationId &&
        work.volumes.some(
          ({ name, id, generation }) =>
            name === fence.name && (id !== fence.id || generation > fence.generation),
        ),
    );
  }

  /** Without `mayReplace`, the staging itself has kept the names from being used. */
  async #fenceReplaced(operationId: string, pending: readonly NamedVolume[]): Promise<void> {
    await this.#deps.fences.change(operationId, (note) =>
      note.mayReplace ? withFences(note, pending) : note,
    );
  }

  /** Sets the copies aside that have had a whole pass. No pass may run. */
  async keep(operationId: string): Promise<void> {
    const { disk, fences, log, volumes } = this.#deps;
    for (const copy of fences.find(operationId)?.staged ?? []) {
      const data = this.#copies.data(operationId, 'staged', copy.name);
      if (copy.wasSealed !== true || !(await disk.hasEntries(data))) continue;
      const folder = this.#copies.folder(operationId, 'staged', copy.name);
      const name = await volumes.shelf.keep(copy, folder);
      log.warn('the source of a move is away, so its unfinished copy stays', { volume: name });
    }
  }

  forget(operationId: string): void {
    this.#passes.delete(operationId);
  }

  #find(operationId: string, name: string): StagedVolume {
    const copy = this.#deps.fences.find(operationId)?.staged.find((each) => each.name === name);
    if (copy !== undefined) return copy;
    const message = `node ${this.#deps.hostname()} has no copy of volume ${name} for operation ${operationId}`;
    throw new ShoalError('failed_precondition', message);
  }

  #setState(
    operationId: string,
    term: number,
    names: readonly string[],
    state: StagedVolume['state'],
  ): Promise<void> {
    const change = { state, ...(state === 'sealed' && { wasSealed: true }) };
    return this.#deps.fences.change(operationId, (note) => ({
      ...note,
      term,
      staged: note.staged.map((copy) =>
        names.includes(copy.name) ? { ...copy, ...change } : copy,
      ),
    }));
  }

  #lostError(name: string): ShoalError {
    const why = 'shoald has restarted, or the disk has failed';
    return new ShoalError(
      'aborted',
      `node ${this.#deps.hostname()} has lost its copy of volume ${name}: ${why}`,
    );
  }
}

export function withFences(note: Note, volumes: readonly NamedVolume[]): Note {
  const added = volumes.filter(({ name }) => !note.fenced.some((fence) => fence.name === name));
  return { ...note, fenced: [...note.fenced, ...added] };
}
