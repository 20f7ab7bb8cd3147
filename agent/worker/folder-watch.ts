/**
 * Reports what the folders of the tasks' bind mounts hold, where their paths do not say it. The
 * managers need that when this node is down. No step of a task waits for this loop.
 */
import type { Clock } from '#lib/clock';
import { explain, unlessInvalid } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import { type FolderDisk, kindOfFolder, mayChangeKind } from '#machine/volumes/folder-kinds';
import { deepEqual } from '#model/base/equal';
import { isTerminal } from '#model/base/task-state';
import { expandNames, templateContextOf } from '#model/templates/expand';
import { kindByPaths } from '#model/volumes/folders';
import { isLocalData } from '#model/volumes/local-data';
import { normalSource } from '#model/volumes/normal-path';
import { type Mount, MountType, type NodeDescription, type Task } from '#proto/gen/swarm';
import type { Runner } from './runner.ts';

/** A program creates its database soon after its start, so the first looks follow each other closely. */
const restMsMin = 2_000;
export const restMsMax = 60_000;
/** Each status of the task has these, so they must stay small. The paths decide about the others. */
const foldersMax = 16;
const sourceLengthMax = 256;

type Followed = Pick<Runner, 'task' | 'status' | 'noteContainer'>;

export interface FolderWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly disk: FolderDisk;
  describeNode(): NodeDescription;
  runners(): readonly Followed[];
}

interface Look {
  readonly pid: number;
  readonly restMs: number;
  /** On the monotonic clock. */
  readonly nextAtMs: number;
}

export function foldersOf({ spec }: Task): Mount[] {
  return (spec?.container?.mounts ?? [])
    .filter((mount) => mount.type === MountType.BIND && isLocalData(mount))
    .filter(({ source }) => source.length <= sourceLengthMax)
    .slice(0, foldersMax);
}

export class FolderWatch extends ReconcileLoop {
  readonly #deps: FolderWatchDeps;
  readonly #looks = new WeakMap<Followed, Look>();

  constructor(deps: FolderWatchDeps) {
    super({ ...deps, timing: 'rough', round: (signal) => abortable(this.#round(), signal) });
    this.#deps = deps;
  }

  async #round(): Promise<number> {
    const { clock } = this.#deps;
    let dueAtMs = Number.POSITIVE_INFINITY;
    for (const one of this.#deps.runners()) {
      const { container, state } = one.status;
      if (container === undefined || isTerminal(state)) continue;
      let look = this.#looks.get(one);
      if (look?.pid !== container.pid || look.nextAtMs <= clock.monotonic()) {
        const restMs = Math.min(restMsMax, look ? 2 * look.restMs : restMsMin);
        const mayChange = await this.#look(one, container.pid);
        const nextAtMs = mayChange ? clock.monotonic() + restMs : Number.POSITIVE_INFINITY;
        look = { pid: container.pid, restMs, nextAtMs };
        this.#looks.set(one, look);
      }
      dueAtMs = Math.min(dueAtMs, look.nextAtMs);
    }
    return clock.now() + dueAtMs - clock.monotonic();
  }

  /** Returns whether a later look may find something else. */
  async #look(one: Followed, pid: number): Promise<boolean> {
    const { disk, log } = this.#deps;
    const mounts = foldersOf(one.task);
    if (mounts.length === 0) return false;
    const context = templateContextOf(one.task, this.#deps.describeNode());
    const folderKinds: Record<string, string> = {};
    let mayChange = false;
    for (const mount of mounts) {
      const paths = unlessInvalid(() => expandNames([mount.source, mount.target], context));
      const [source = '', target = ''] = paths ?? [];
      const key = normalSource(mount.source);
      if (paths === undefined || folderKinds[key] === 'data') continue;
      const found = await kindOfFolder(disk, { source, target }, pid).catch((error: unknown) => {
        log.debug('a folder will be examined again', { source, err: explain(error) });
      });
      // What cannot be read may be data.
      const kind = found ?? 'data';
      mayChange ||= !found || (kind === 'configuration' && mayChangeKind({ source, target }));
      // One source may have several targets.
      const mates = mounts.filter((other) => normalSource(other.source) === key);
      if (mates.some((other) => kindByPaths(other) !== kind)) folderKinds[key] = kind;
    }
    if (!deepEqual(folderKinds, one.status.container?.folderKinds))
      one.noteContainer({ folderKinds });
    return mayChange;
  }
}
