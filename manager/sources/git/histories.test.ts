/** Random histories of a followed stack. The leader is real; a model stands for the process of a commit. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { context } from '#manager/control/testing/fixture';
import type { GitOutcome } from '#model/git/order';
import {
  BeginDeploymentRequest,
  type Deployment,
  DeploymentState,
  GitStatusState,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { first, type OpenRun, World } from './testing/world.ts';

const { RUNNING, SUCCEEDED, FAILED } = DeploymentState;
const kinds = ['good', 'readme', 'slow', 'stuck', 'broken', 'crashes'] as const;
const others = ['force', 'sync', 'cancel', 'rollback', 'elect', 'outage', 'minute'] as const;
type Kind = (typeof kinds)[number];
type Step = Kind | (typeof others)[number] | 'work';

interface Commit {
  readonly kind: Kind;
  /** The commit that has last changed the services. */
  readonly code: string;
}

/** Yields between its calls, where anything else may happen. */
type Work = AsyncGenerator<undefined, GitOutcome['result']>;

async function isTaken(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (!isShoalError(error)) throw error;
    return false;
  }
}

class History {
  readonly world = new World();
  readonly commits = new Map<string, Commit>([[first, { kind: 'good', code: first }]]);
  readonly #works = new Map<OpenRun, Work>();
  head = first;
  /** The code that all tasks run; empty during a rollout. */
  running = '';
  /** What a person's rollback has restored, until a later push or command. */
  held: string | undefined;
  /** Whether a person has cancelled or rolled back since the last push. */
  isStopped = false;
  /** After a rollback during an outage, the leader cannot tell whether a push came before it. */
  #isUnchecked = false;
  /** The commits from before a cancellation or rollback. A force push to one may go unnoticed. */
  #stopped = new Set<string>();

  get #numbered(): Deployment[] {
    return this.world.records.filter(({ number }) => number > 0);
  }

  codeOf(commit: string): string {
    return this.commits.get(commit)?.code ?? assert.fail(commit);
  }

  /** Returns the number, or 0 if the leader refuses. */
  async #begin(actor: string, fields: Partial<BeginDeploymentRequest>): Promise<number> {
    const number = (this.#numbered.at(-1)?.number ?? 0) + 1;
    const request = BeginDeploymentRequest.create({ stack: 'shop', number, ...fields });
    if (!(await isTaken(this.world.control.beginDeployment(request, { ...context, actor }))))
      return 0;
    this.running = '';
    return number;
  }

  #report(number: number, state: DeploymentState, error = ''): Promise<boolean> {
    return isTaken(
      this.world.control.reportDeployment({ stack: 'shop', number, state, error }, context),
    );
  }

  async #finish(number: number, commit: string): Promise<void> {
    if (await this.#report(number, SUCCEEDED)) this.running = this.codeOf(commit);
  }

  /** Returns whether it has begun. */
  async *#undo(id: string, actor: string): AsyncGenerator<undefined, boolean> {
    const before = this.#numbered.findLast(({ state }) => state === SUCCEEDED);
    if (before === undefined) return false;
    const back = await this.#begin(actor, { id, restored: before.number, commit: before.commit });
    yield;
    if (back > 0) await this.#finish(back, before.commit);
    return back > 0;
  }

  async *#deploy({ order: { id, commit, isUndo }, actor }: OpenRun): Work {
    if (isUndo) {
      yield* this.#undo(id, actor);
      return 'failed';
    }
    const { kind } = this.commits.get(this.codeOf(commit)) ?? {};
    for (let turn = 0; kind === 'stuck' || (kind === 'slow' && turn < 4); turn++) yield;
    if (kind === 'broken') return 'failed';
    if (this.running === this.codeOf(commit)) return 'deployed';
    const number = await this.#begin(actor, { id, commit });
    if (number === 0) return 'postponed';
    yield;
    if ((await this.#report(number, RUNNING)) && kind !== 'crashes') {
      await this.#finish(number, commit);
      yield;
      return 'deployed';
    }
    if (!(await this.#report(number, RUNNING, 'it fails'))) return 'failed';
    yield;
    if (!(yield* this.#undo(id, actor))) await this.#report(number, FAILED, 'it fails');
    return 'failed';
  }

  /** A process that is being killed still makes one call. */
  async #work(): Promise<void> {
    for (const run of this.world.runs.splice(0)) this.#works.set(run, this.#deploy(run));
    assert.ok([...this.#works.keys()].filter(({ signal }) => !signal.aborted).length <= 1);
    for (const [run, work] of this.#works) {
      const after = this.#numbered.at(-1)?.number ?? 0;
      const { done, value } = await work.next();
      if (done) run.end({ result: value, after, error: 'why' });
      if (done || run.signal.aborted) this.#works.delete(run);
    }
  }

  async #rollBack(): Promise<void> {
    const target = this.#numbered.slice(0, -1).findLast(({ state }) => state === SUCCEEDED);
    if (target === undefined) return;
    const { number: restored, commit } = target;
    await this.#finish(await this.#begin('user:ann', { restored, commit }), commit);
    this.held = this.codeOf(commit);
    this.#stop();
    this.#isUnchecked = this.world.head === '';
  }

  #stop(): void {
    this.isStopped = true;
    this.#stopped = new Set(this.commits.keys());
  }

  #push(commit: string): void {
    if (commit === this.head) return;
    this.isStopped = this.#isUnchecked || this.#stopped.has(commit);
    this.head = commit;
    this.world.head = commit;
    this.held = undefined;
  }

  async take(step: Step): Promise<void> {
    const { world } = this;
    if (step === 'work') await this.#work();
    else if (step === 'minute') await world.pass();
    else if (step === 'rollback') await this.#rollBack();
    else if (step === 'outage') world.head = world.head === '' ? this.head : '';
    else if (step === 'force') this.#push([...this.commits.keys()].at(-2) ?? first);
    else if (step === 'elect') {
      // The processes of a leader die with it.
      world.runs.length = 0;
      this.#works.clear();
      await world.elect();
    } else if (step === 'sync') {
      this.held = undefined;
      await world.sync();
    } else if (step === 'cancel') {
      if (await isTaken(world.control.cancelDeployment({ stack: 'shop', id: '' }, context)))
        this.#stop();
    } else {
      const commit = String(this.commits.size).padStart(40, '0');
      this.commits.set(commit, {
        kind: step,
        code: step === 'readme' ? this.codeOf(this.head) : commit,
      });
      this.#push(commit);
    }
    await world.pass(0);
    const { status, runningCommit } = await world.shown();
    if (runningCommit !== '') assert.equal(this.running, this.codeOf(runningCommit));
    if (status?.state === GitStatusState.DEPLOYED) assert.equal(runningCommit, status.commit);
    if (this.held !== undefined) assert.equal(this.running, this.held);
  }

  /** Lets the time pass without faults, until the leader has nothing to do for a good commit. */
  async settle(): Promise<void> {
    this.world.head = this.head;
    for (let turn = 0; turn < 200; turn++) {
      await this.take('minute');
      await this.take('work');
      if (this.world.shop.openId === '') return;
    }
  }
}

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 5, arbitrary: fc.constant('work') },
  { weight: 2, arbitrary: fc.constantFrom(...kinds) },
  { weight: 4, arbitrary: fc.constantFrom(...others) },
);
const start: readonly Step[] = ['work', 'work', 'work', 'good', 'minute', 'work', 'work', 'work'];

test('followed stacks: the leader dies after a rollout was cancelled → the next one rolls it back', async () => {
  const history = new History();
  await history.world.follow();
  const cutOff = ['good', 'minute', 'work', 'cancel', 'elect'] as const;
  for (const one of ['work', 'work', 'work', ...cutOff] as const) await history.take(one);
  assert.equal(history.running, '');
  await history.settle();
  assert.equal((await history.world.shown()).runningCommit, first);
});

test('followed stacks: any history → the shown commit runs, a rollback holds, the last good push arrives', () =>
  fc.assert(
    fc.property(fc.array(step, { maxLength: 50, size: 'max' }), async (steps) => {
      const history = new History();
      await history.world.follow();
      for (const one of [...start, ...steps]) await history.take(one);
      const { kind = 'good' } = history.commits.get(history.codeOf(history.head)) ?? {};
      if (history.isStopped || !['good', 'slow'].includes(kind)) {
        history.world.head = history.head;
        for (const one of ['minute', 'work', 'work', 'good'] as const) await history.take(one);
      }
      await history.settle();
      const { runningCommit, asked, answered } = await history.world.shown();
      assert.deepEqual(
        [runningCommit, answered, history.world.problems],
        [history.head, asked, []],
      );
    }),
    { numRuns: runs(2_000, 150) },
  ));
