/**
 * The mounts below the directory of a plugin. Any access to them may hang for ever, so only child
 * processes touch them, and nothing waits long for these.
 */
import { readFile, realpath } from 'node:fs/promises';
import { type Clock, within } from '#lib/clock';
import { explain, ShoalError, unlessMissing } from '#lib/errors';
import type { Command } from '#lib/process/programs';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { ignoreRejection } from '#lib/signal';
import { mountPointsIn } from '../../volumes/file-system.ts';

/** Detaching does not wait for the file system, so this is only reached on a stalled machine. */
const programMsMax = 20_000;
/** The mount of a FUSE server that has died fails at once. */
const probeMsMax = 2_000;

const mountTable = (): Promise<string> => readFile('/proc/self/mountinfo', 'utf8');

/** The lines of a mount table that are about FUSE. */
export function fuseLines(mountinfo: string): string {
  const lines = mountinfo.split('\n');
  return lines.filter((line) => / - fuse(blk)?[. ]/.test(line)).join('\n');
}

export class PluginMounts {
  readonly #clock: Clock;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** Makes a directory a mount through which the node receives what the plugin mounts there. */
  async share(directory: string): Promise<void> {
    const path = await realpath(directory);
    if (!mountPointsIn(await mountTable(), path).includes(path)) {
      await this.#run(['mount', '--bind', path, path]);
      // As a peer of its parent, it would have each mount twice.
      await this.#run(['mount', '--make-private', path]);
    }
    await this.#run(['mount', '--make-shared', path]);
  }

  /**
   * Detaches the FUSE mounts whose server has died with the plugin, so that it can mount there
   * again. Mounts of the kernel's own file systems still work, and stay.
   */
  async detachDead(directory: string): Promise<void> {
    const path = await realpath(directory);
    for (const point of mountPointsIn(fuseLines(await mountTable()), path)) {
      const probe = this.#run(['stat', '--file-system', point], probeMsMax);
      const reason = await probe.then(() => '', explain);
      if (/not connected|connection abort/.test(reason)) await this.#detach(point);
    }
  }

  /**
   * Detaches all mounts in a directory. Containers keep those that they have. Errors: unavailable
   * if one stays.
   */
  async detachAll(directory: string): Promise<void> {
    const path = await unlessMissing(realpath(directory));
    if (path === undefined) return;
    const list = async (): Promise<readonly string[]> => mountPointsIn(await mountTable(), path);
    let points = await list();
    while (points.length > 0) {
      // The outermost mount takes all others with it.
      const point = points.reduce((a, b) => (b.length < a.length ? b : a));
      // The plugin may have bound a shared directory of the node here, whose mounts must stay.
      await this.#run(['mount', '--no-canonicalize', '--make-rprivate', point]);
      await this.#detach(point);
      const left = await list();
      if (left.length >= points.length) {
        throw new ShoalError('unavailable', `${point} is still mounted: unmount it`);
      }
      points = left;
    }
  }

  #detach(point: string): Promise<void> {
    return this.#run(['umount', '--lazy', '--no-canonicalize', '--internal-only', point]);
  }

  async #run(command: Command, limitMs = programMsMax): Promise<void> {
    const late = new AbortController();
    const options = { ...smallJob, signal: late.signal, isEnglish: true };
    const running = ignoreRejection(mustRun(command, options).then(() => true));
    const failure = await within(this.#clock, limitMs, running).then(
      (isDone) => (isDone ? undefined : `no answer within ${limitMs} ms`),
      explain,
    );
    late.abort();
    if (failure === undefined) return;
    throw new ShoalError('unavailable', `"${command.join(' ')}" has failed: ${failure}`);
  }
}
