/** What one build has on the node besides the cache: two directories and a cgroup. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Clock, sleep } from '#lib/clock';
import { removeTrees } from '#lib/disk/remove-trees';
import { systemDisk } from '#lib/disk/system-disk';
import { codeOf } from '#lib/files/walk';

export interface WorkspaceRoots {
  readonly disk: string;
  /** On a tmpfs. */
  readonly memory: string;
  /** Where the cgroups are mounted. */
  readonly cgroups: string;
}

/** The processes of a killed build leave their cgroup a moment later. */
const busyPauseMs = 50;
const busyAttemptsMax = 100;

export class Workspace {
  readonly id: string;
  readonly disk: string;
  readonly memory: string;
  readonly #cgroups: string;
  readonly #deferred: (() => unknown)[] = [];

  constructor(roots: WorkspaceRoots, id: string) {
    this.id = id;
    this.disk = join(roots.disk, id);
    this.memory = join(roots.memory, id);
    this.#cgroups = roots.cgroups;
  }

  async create(): Promise<void> {
    for (const path of [this.memory, this.disk]) {
      await mkdir(path, { recursive: true, mode: 0o700 });
    }
    // After a power cut, the directory tells that a build was writing to the cache.
    await systemDisk.syncDirectory(dirname(this.disk));
  }

  /** Whether the machine went down during the build, which empties the tmpfs. */
  wasCutOff(): boolean {
    return !existsSync(this.memory);
  }

  /** Writes a file that only root can read, and returns its path. */
  async write(name: string, data: string | Uint8Array): Promise<string> {
    const path = join(this.memory, name);
    await writeFile(path, data, { mode: 0o600 });
    return path;
  }

  /** Names the cgroup of the steps. runc creates it, and removes it unless it is killed. */
  async reserveCgroup(parent: string): Promise<string> {
    const cgroup = join('/', parent, `build-${this.id}`);
    await this.write('cgroup', cgroup);
    return cgroup;
  }

  /** Notes how to give back something that the steps need, such as a network. */
  defer(giveBack: () => unknown): void {
    this.#deferred.push(giveBack);
  }

  /** Call it when the last step has ended. */
  async giveBack(onError: (error: unknown) => void): Promise<void> {
    await Promise.all(
      this.#deferred.splice(0).map((each) => (async () => each())().catch(onError)),
    );
  }

  /** Idempotent. Also works on what a crashed daemon has left. */
  async remove(clock: Clock): Promise<void> {
    const cgroup = await readFile(join(this.memory, 'cgroup'), 'utf8').catch(() => '');
    // Version 1 has a hierarchy for each controller.
    for (const hierarchy of cgroup === '' ? [] : ['', ...(await systemDisk.list(this.#cgroups))]) {
      await removeCgroup(join(this.#cgroups, hierarchy, cgroup), clock);
    }
    await removeTrees([this.disk]);
    await systemDisk.syncDirectory(dirname(this.disk));
    await removeTrees([this.memory]);
  }
}

async function removeCgroup(path: string, clock: Clock): Promise<void> {
  for (let attempt = 0; attempt < busyAttemptsMax; attempt++) {
    if ((await rmdir(path).catch(codeOf)) !== 'EBUSY') return;
    await sleep(clock, busyPauseMs);
  }
}
