/**
 * Gives each new task of containerd its shim: a new one, or that of a group. Only this process knows
 * the groups, so the shims of an earlier one take no further container, and end with their last.
 */
import { type Clock, within } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Script } from '#lib/process/script';
import { isNativeRuntime, plainRuntime } from '#model/service/runtimes';
import type { ContainerRequest, Replica } from '../../runtime/types.ts';
import type { NodeRuntimes } from '../runtimes/node-runtimes.ts';
import { chooseGroup, type Group, sharingReplica } from './grouping.ts';
import type { Launcher } from './launcher.ts';

/** A creation takes some tens of milliseconds. After this time, no other waits for it. */
export const creationSlowMs = 3_000;

/** Creates the task. An empty path stands for containerd's own shim program. */
type Create = (runtimePath: string) => Promise<{ readonly pid: number }>;

interface OpenGroup extends Group {
  readonly members: Map<string, Replica>;
  admissions: number;
  isBusy: boolean;
  isClosed: boolean;
  /** Undefined until the first container is created. */
  shim?: { readonly pid: number; readonly answer: Script };
  /** Resolves when the last creation has ended. */
  created: Promise<unknown>;
}

export interface ShimGroupsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly launcher: Pick<Launcher, 'install' | 'recording' | 'repeating'>;
  readonly runtimes: Pick<NodeRuntimes, 'isScript'>;
  parentOf(pid: number): number;
  runsInstalledProgram(pid: number): boolean;
}

export class ShimGroups {
  readonly #deps: ShimGroupsDeps;
  readonly #groups = new Set<OpenGroup>();
  #launcherPath: Promise<string> | undefined;
  /** Resolves when a group becomes idle or is closed. */
  #changed = Promise.withResolvers<void>();

  constructor(deps: ShimGroupsDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the launcher's path, or an empty one if it cannot be installed. Then each container gets
   * its own shim, and the next call tries again. Never rejects.
   */
  prepare(): Promise<string> {
    this.#launcherPath ??= this.#deps.launcher.install().catch((error: unknown) => {
      this.#deps.logger.warn('cannot install the launcher of shims', { reason: explain(error) });
      this.#launcherPath = undefined;
      return '';
    });
    return this.#launcherPath;
  }

  /** Settles as `create` does. */
  async create(
    { request, runtime = plainRuntime }: { request: ContainerRequest; runtime?: string },
    create: Create,
  ): Promise<unknown> {
    // The launcher knows only where runc and crun keep their state.
    const path = isNativeRuntime(runtime) ? await this.prepare() : '';
    const replica = path === '' ? undefined : sharingReplica(request, runtime);
    // A shim outlives its working directory. A shell then prints a warning into the runtime's output,
    // and a restarting containerd takes the container for dead.
    if (replica === undefined || (await this.#deps.runtimes.isScript(runtime))) return create(path);
    for (;;) {
      const choice = chooseGroup(this.#groups, replica);
      if (choice === 'wait') await this.#changed.promise;
      else if (choice !== 'new' && !this.#deps.runsInstalledProgram(choice.shim?.pid ?? 0)) {
        // The shim has died, or an upgrade has outdated it.
        choice.isClosed = true;
      } else {
        const group = choice === 'new' ? this.#addGroup(replica) : choice;
        return this.#admit(group, request.id, replica, () => create(path));
      }
    }
  }

  /**
   * Await this before the container's task is deleted. A shim exits with its last container, and
   * would take one with it whose creation is on its way.
   */
  async leave(id: string): Promise<void> {
    const group = this.#groups.values().find(({ members }) => members.has(id));
    if (group === undefined) return;
    this.#drop(group, id);
    await group.created;
  }

  #addGroup({ stack }: Replica): OpenGroup {
    const group = {
      ...{ stack, members: new Map(), admissions: 0 },
      ...{ isBusy: false, isClosed: false, created: Promise.resolve() },
    };
    this.#groups.add(group);
    return group;
  }

  async #admit(
    group: OpenGroup,
    id: string,
    replica: Replica,
    create: () => ReturnType<Create>,
  ): Promise<void> {
    group.admissions++;
    group.members.set(id, replica);
    group.isBusy = true;
    const creating = this.#createIn(group, id, create);
    group.created = Promise.allSettled([creating]);
    if ((await within(this.#deps.clock, creationSlowMs, group.created)) === undefined) {
      group.isClosed = true;
      this.#announce();
    }
    return creating;
  }

  async #createIn(group: OpenGroup, id: string, create: () => ReturnType<Create>): Promise<void> {
    const { launcher, parentOf } = this.#deps;
    try {
      if (group.shim === undefined) {
        const [{ pid }, answer] = await launcher.recording(id, create);
        group.shim = { pid: parentOf(pid), answer };
      } else await launcher.repeating(id, group.shim.answer, create);
    } catch (error) {
      this.#drop(group, id);
      throw error;
    } finally {
      group.isBusy = false;
      this.#announce();
    }
  }

  #drop(group: OpenGroup, id: string): void {
    group.members.delete(id);
    if (group.members.size === 0) this.#groups.delete(group);
  }

  #announce(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
