/**
 * The leader's loop for stacks that follow a repository. A check asks for the branch's commit, and opens
 * a deployment if it is new. A run carries that out, while the checks go on. No stack waits for
 * another's server.
 */

import { explain, ShoalError } from '#lib/errors';
import type { Remote } from '#lib/git/remote';
import { newId } from '#lib/ids';
import { Limiter } from '#lib/limiter';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { isOpen } from '#manager/state/history/git-status';
import { type RandomLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import type { Caller } from '#model/access/callers';
import { deepEqual } from '#model/base/equal';
import { followedStacks } from '#model/git/followed';
import { gitLimits } from '#model/git/limits';
import type { GitOrder, GitOutcome } from '#model/git/order';
import {
  type Deployment,
  type FollowedStack,
  GitSpec,
  GitStatus,
  GitStatusState,
} from '#proto/gen/swarm';
import { type Access, accessOf, ownerOf } from './access.ts';
import {
  changeFollowed,
  finishPush,
  followedOf,
  followHead,
  openPush,
  postpone,
  reopen,
} from './pushes.ts';

export interface GitRun {
  readonly order: GitOrder;
  readonly remote: Remote;
  readonly user: Caller;
  readonly actor: string;
}

/** Once a signal aborts, the work changes nothing more. A rejected call is repeated later. */
export interface GitRunner {
  /** Returns the commit of a branch or tag. Throws `not_found` if the repository has none. */
  look(remote: Remote, ref: string, signal: AbortSignal): Promise<string>;
  deploy(run: GitRun, signal: AbortSignal): Promise<GitOutcome>;
}

export interface GitFollowerDeps extends RandomLoopDeps {
  readonly gitRunner: GitRunner;
}

/** The work for one stack. It is aborted and made again when `basisOf` returns something else. */
interface Track {
  readonly stack: string;
  readonly basis: unknown;
  readonly abort: AbortController;
  /** The time of the next check, on the monotonic clock. */
  dueMs: number;
  /** The count of requests when the last check began, and at the last one that has succeeded. */
  asked: number;
  checked: number;
  isChecking: boolean;
  run?: { readonly id: string; readonly abort: AbortController } | undefined;
}

const cancelled = new ShoalError('cancelled', 'the check is cancelled');

function isActive({ status }: FollowedStack): boolean {
  return status?.state !== GitStatusState.PAUSED;
}

function basisOf(view: ReadTx, stack: string): unknown {
  const followed = followedStacks.get(view, stack);
  return followed && [followed.id, isActive(followed), ownerOf(view, followed)];
}

export class GitFollower extends ReconcileLoop {
  readonly #deps: GitFollowerDeps;
  readonly #runs = new Limiter(gitLimits.runsAtOnce);
  /** Postponed commits share one of the runs, so that stalled downloads cannot take them all. */
  readonly #retries = new Limiter(1);
  /** By the name of the stack. */
  readonly #tracks = new Map<string, Track>();
  readonly #pending = new Set<Promise<void>>();

  constructor(deps: GitFollowerDeps) {
    super({
      ...deps,
      round: async () => this.#round(),
      subscribe: wakeOn(deps.store, ({ table }) => table === 'resource'),
    });
    this.#deps = deps;
  }

  override async stop(): Promise<void> {
    await super.stop();
    for (const track of this.#tracks.values()) this.#drop(track);
    await Promise.all(this.#pending);
  }

  #drop({ stack, abort, run }: Track): void {
    abort.abort(cancelled);
    run?.abort.abort(cancelled);
    this.#tracks.delete(stack);
  }

  #round(): number {
    const { store, clock } = this.#deps;
    for (const track of this.#tracks.values()) {
      if (!deepEqual(track.basis, basisOf(store.view, track.stack))) this.#drop(track);
    }
    let nextMs = Infinity;
    for (const followed of followedStacks.all(store.view).filter(isActive)) {
      const track = this.#tracks.get(followed.stack) ?? this.#addTrack(followed);
      if (track.run?.id !== followed.openId) track.run?.abort.abort(cancelled);
      if (track.isChecking) continue;
      if (track.asked < followed.asked || track.dueMs <= clock.monotonic()) {
        this.#watch(track, this.#check(track, followed));
      } else nextMs = Math.min(nextMs, track.dueMs);
    }
    return clock.now() + Math.ceil(nextMs - clock.monotonic());
  }

  /** A new leader goes on with open work at once, and spreads the other checks. */
  #addTrack({ stack, status = GitStatus.create(), answered }: FollowedStack): Track {
    const { store, clock, random } = this.#deps;
    const waitMs = isOpen(status) ? 0 : gitLimits.periodMs * random.fraction();
    const track = {
      stack,
      basis: basisOf(store.view, stack),
      abort: new AbortController(),
      dueMs: clock.monotonic() + waitMs,
      asked: answered,
      checked: answered,
      isChecking: false,
    };
    this.#tracks.set(stack, track);
    return track;
  }

  /** The next check repeats work whose result could not be stored. */
  #watch({ stack }: Track, work: Promise<void>): void {
    const done = work
      .catch((error: unknown) => {
        this.#deps.log.debug('the work for a repository has no result', {
          stack,
          reason: explain(error),
        });
      })
      .finally(() => {
        this.#pending.delete(done);
        this.wake();
      });
    this.#pending.add(done);
  }

  #save<T>({ stack, basis, abort }: Track, body: (tx: WriteTx) => T): Promise<T> {
    return this.#deps.store.update((tx) => {
      if (abort.signal.aborted || !deepEqual(basis, basisOf(tx, stack))) throw cancelled;
      return body(tx);
    });
  }

  async #check(track: Track, followed: FollowedStack): Promise<void> {
    const { store, clock, random, gitRunner } = this.#deps;
    const { stack, asked, spec = GitSpec.create() } = followed;
    Object.assign(track, {
      asked,
      isChecking: true,
      dueMs: clock.monotonic() + gitLimits.periodMs,
    });
    try {
      const access = accessOf(store.view, followed);
      const commit = await gitRunner.look(access.remote, spec.ref, track.abort.signal);
      const idle = await this.#save(track, (tx) => {
        // The answer may be older than a sync or a rollback, for which another check follows.
        if (followedOf(tx, stack).asked !== asked) return undefined;
        const runningId = track.run?.id;
        followHead(tx, {
          stack,
          commit,
          runningId,
          nowMs: clock.now(),
          newId: () => newId(random),
        });
        track.checked = asked;
        const open = openPush(tx, stack);
        return open?.id === runningId ? undefined : open;
      });
      if (idle && !track.abort.signal.aborted) this.#watch(track, this.#run(track, idle, access));
    } catch (error) {
      await this.#save(track, (tx) => {
        // A commit that is being deployed no longer needs the server.
        if (track.run?.id !== followedOf(tx, stack).openId)
          postpone(tx, stack, explain(error), asked);
      });
    } finally {
      track.isChecking = false;
    }
  }

  async #run(track: Track, record: Deployment, access: Access): Promise<void> {
    const { store, gitRunner, log } = this.#deps;
    const { stack, id, commit, actor, push } = record;
    const { spec = GitSpec.create(), obstacle, asked } = followedOf(store.view, stack);
    const { remote, user, ...keys } = access;
    const isUndo = record.number > 0;
    const order = { stack, id, spec, commit, ...keys, isUndo, accepted: push?.accepted ?? [] };
    const run = { id, abort: new AbortController() };
    const { signal } = run.abort;
    track.run?.abort.abort(cancelled);
    track.run = run;
    const deploy = (): Promise<GitOutcome> =>
      this.#runs.run(() => gitRunner.deploy({ order, remote, user, actor }, signal), signal);
    try {
      const outcome = await (obstacle === '' ? deploy() : this.#retries.run(deploy, signal)).catch(
        (error: unknown): GitOutcome => ({ result: 'postponed', error: explain(error) }),
      );
      signal.throwIfAborted();
      log.info('a stack has followed its repository', { stack, commit, result: outcome.result });
      await this.#save(track, (tx) => {
        const open = openPush(tx, stack);
        if (open?.id === id) this.#finish(tx, track, open, outcome, asked);
      });
    } finally {
      if (track.run === run) track.run = undefined;
    }
  }

  /** Stores the outcome, and sets the next check. `began` is the count of requests before the run. */
  #finish(tx: WriteTx, track: Track, open: Deployment, outcome: GitOutcome, began: number): void {
    const { clock } = this.#deps;
    const { stack, commit } = open;
    const { asked, head } = followedOf(tx, stack);
    track.run = undefined;
    if (outcome.result === 'postponed') {
      postpone(tx, stack, outcome.error ?? '', track.asked);
      return;
    }
    finishPush(tx, open, outcome, clock.now());
    // A sync during the run may be about an image that was pushed after the run had looked it up.
    const pullsAgain = outcome.pulls === true && asked > began;
    if (pullsAgain) reopen(tx, stack);
    if (openPush(tx, stack) !== undefined) {
      const waitMs = asked > began ? 0 : gitLimits.imagePeriodMs;
      track.dueMs = Math.min(track.dueMs, clock.monotonic() + waitMs);
    } else if (pullsAgain || head !== commit || track.checked < asked) track.dueMs = 0;
    else changeFollowed(tx, stack, { answered: asked });
  }
}
