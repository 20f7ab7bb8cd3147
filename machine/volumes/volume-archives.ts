/** Saves volumes of this node as tar archives and restores them. */

import { readdir } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { refusedAs } from '#model/reasons/refusals';
import type { Task } from '#proto/gen/swarm';
import type { ContainerInfo, Runtime } from '../runtime/types.ts';
import { workspacePrefix } from './archive/replacement.ts';
import { noteSockets, removeDevices } from './archive/special-files.ts';
import { pack, unpack } from './archive/tar.ts';
import { containersWith, endedTaskContainers, usersOf } from './volume-users.ts';
import type { LocalVolumes } from './volumes.ts';

/** A part of the archive or, before and after the archive, something to tell the user. */
export interface ArchivePart {
  readonly data: Uint8Array;
  readonly note: string;
}

const nothing = new Uint8Array(0);

export interface RestoreRequest {
  readonly name: string;
  /** Replaces the content of a volume that is not empty. */
  readonly force: boolean;
  /** Lets `force` do that while containers run with the volume. */
  readonly allowsUsers?: boolean;
}

/** `users` are the names of tasks or containers. */
function inUseRefusal(name: string, users: readonly string[]): ShoalError {
  const reason = `volume is in use - [${users.join(', ')}]`;
  const advice = 'stop them first, or add --yes to replace their files while they run';
  const details = refusedAs('volume-in-use');
  return new ShoalError('already_exists', `restore ${name}: ${reason}: ${advice}`, { details });
}

export interface VolumeArchivesDeps {
  readonly volumes: LocalVolumes;
  readonly pluginVolumes?: { refuseArchive(name: string): void } | undefined;
  readonly runtime: { readonly containers: Pick<Runtime['containers'], 'list'> };
  /** The tasks of this node. */
  tasks(): readonly Task[];
  /** Makes everything on the directory's file system durable. `what` is for errors. */
  sync(directory: string, what: string): Promise<void>;
}

export class VolumeArchives {
  readonly #deps: VolumeArchivesDeps;

  constructor(deps: VolumeArchivesDeps) {
    this.#deps = deps;
  }

  async *backup(name: string, signal: AbortSignal): AsyncIterable<ArchivePart> {
    const { volumes } = this.#deps;
    this.#deps.pluginVolumes?.refuseArchive(name);
    const { mountpoint } = await volumes.inspect(name);
    const release = await volumes.hold([name], 'read');
    try {
      const users = await this.#usersOf(name);
      if (users.length > 0) {
        const advice = 'stop its containers first if files must not change during the backup';
        yield { data: nothing, note: `volume is in use - [${users.join(', ')}]: ${advice}` };
      }
      for (const note of await noteSockets(mountpoint, signal)) yield { data: nothing, note };
      const archive = pack(mountpoint, [`${workspacePrefix}*`], signal);
      let next = await archive.next();
      try {
        for (; next.done !== true; next = await archive.next())
          yield { data: next.value, note: '' };
      } finally {
        await archive.return([]);
      }
      for (const note of next.value) yield { data: nothing, note };
    } finally {
      release();
    }
  }

  /**
   * Creates the volume if there is none. After a failure, a volume that existed has its former
   * content, and one that did not exist is gone. Returns what to tell the user.
   */
  async restore(
    { name, force, allowsUsers }: RestoreRequest,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const { volumes, sync } = this.#deps;
    this.#deps.pluginVolumes?.refuseArchive(name);
    let notes: readonly string[] = [];
    await volumes.replace(name, {
      check: async ({ mountpoint }) => {
        signal.throwIfAborted();
        if (!(force && allowsUsers)) await this.#refuseRunning(name);
        if (!force) await this.#refuseOverwriting(name, mountpoint);
      },
      write: async (directory) => {
        notes = await unpack(archive, directory, signal);
        notes = [...notes, ...(await removeDevices(directory, signal))];
        await sync(directory, 'the restored files');
      },
      isUsed: async () => containersWith(await this.#containers(), name).length > 0,
    });
    return notes;
  }

  /** A container that has not started yet will see only the restored files. */
  async #refuseRunning(name: string): Promise<void> {
    const running = containersWith(await this.#containers(), name).filter(
      ({ state }) => state !== 'exited' && state !== 'created',
    );
    if (running.length === 0) return;
    throw inUseRefusal(
      name,
      running.map((container) => container.name),
    );
  }

  async #refuseOverwriting(name: string, mountpoint: string): Promise<void> {
    const details = refusedAs('replaces-files');
    const users = await this.#usersOf(name);
    if (users.length > 0) {
      const reason = `volume is in use - [${users.join(', ')}]`;
      const advice = 'use --force to replace the files before these tasks start';
      throw new ShoalError('already_exists', `restore ${name}: ${reason}: ${advice}`, { details });
    }
    const content = (await readdir(mountpoint)).filter((each) => !each.startsWith(workspacePrefix));
    if (content.length === 0) return;
    const message = `restore ${name}: volume is not empty: use --force to replace its content`;
    throw new ShoalError('already_exists', message, { details });
  }

  /** Containers that have ended do not count: they see the restored files if they start again. */
  async #usersOf(name: string): Promise<readonly string[]> {
    const [containers, tasks] = [await this.#deps.runtime.containers.list(), this.#deps.tasks()];
    const exited = containers.filter(({ state }) => state === 'exited').map(({ id }) => id);
    const ended = new Set([...exited, ...endedTaskContainers(containers, tasks)]);
    return usersOf(name, containers, tasks).filter((id) => !ended.has(id));
  }

  /** Leaves out the containers of former tasks, which still name a volume that has moved away. */
  async #containers(): Promise<readonly ContainerInfo[]> {
    const containers = await this.#deps.runtime.containers.list();
    const former = endedTaskContainers(containers, this.#deps.tasks());
    return containers.filter(({ id }) => !former.has(id));
  }
}
