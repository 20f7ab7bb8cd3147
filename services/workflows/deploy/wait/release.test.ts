import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, test } from 'node:test';
import type { Context } from '#services/cli/context';
import type { ReleaseJson } from '#services/shared/api-types/edge';
import type { Api } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { stalledMsMax, type Target, type WaitFlags, waitFor } from './wait.ts';

interface Moment {
  readonly release: Partial<ReleaseJson>;
  readonly update?: string;
  readonly image?: string;
  /** The status of the one new task; it runs by default. */
  readonly canary?: object;
}

const minuteNs = 60e9;
const timed = { Percent: 10, Hold: 5 * minuteNs };
const manual = { Percent: 50 };
const StepStartedAt = 'by the clock of a manager';

function serviceAt({ release, update = 'updating', image = 'app:2' }: Moment): object {
  const TaskTemplate = { ContainerSpec: { Image: image } };
  const base = { State: 'holding', Revision: 4, Step: 1, Steps: [timed, manual], Percent: 10 };
  return {
    ID: 'web',
    Spec: { Name: 'web', Labels: { 'shoal.route': 'a.test' }, TaskTemplate },
    UpdateStatus: { State: update, Message: 'why' },
    ReleaseStatus: { ...base, PreviewToken: 'T0KEN', ...release },
  };
}

/** As the API lists them: the filter for the current spec hides the canary of a hold. */
function tasksAt(
  { release: { State = 'holding' }, canary }: Moment,
  isFiltered: boolean,
): object[] {
  const stable = { ID: 'old', Slot: 1, DesiredState: 'running', Status: { State: 'running' } };
  const young = { ...stable, ID: 'new', Status: canary ?? stable.Status };
  if (State !== 'holding') return [young];
  return isFiltered ? [] : [stable, { ...young, ReleaseRole: 'canary' }];
}

async function wait(
  at: (seconds: number) => Moment,
  goal: Partial<Target> = {},
  flags: WaitFlags = {},
): Promise<{ readonly error: string; readonly seconds: number; readonly err: string }> {
  let [nowMs, err] = [0, ''];
  const get = (path: string, filters: string): unknown => {
    if (path === '/nodes') return [];
    const moment = at(nowMs / 1000);
    return path === '/tasks' ? tasksAt(moment, filters.includes('up-to-date')) : serviceAt(moment);
  };
  const open: Api['open'] = async (_method, path, options) => {
    const body = JSON.stringify(get(path, `${options?.query?.filters}`));
    return Object.assign(Readable.from([Buffer.from(body)]), { headers: {} });
  };
  const context: Partial<Context> = {
    client: () => ({ open }) as Client,
    note: (text) => {
      err += text;
    },
    nowMs: () => nowMs,
    sleep: async () => {
      nowMs += 1_000;
      assert.ok(nowMs < 20 * stalledMsMax, 'the wait ends');
    },
    onInterrupt: () => () => {},
  };
  const error = await waitFor(
    context as Context,
    [{ id: 'web', name: 'web', ...goal }],
    flags,
  ).then(
    () => '',
    (failure: unknown) => {
      if (!(failure instanceof AggregateError)) throw failure;
      return failure.errors[0].message;
    },
  );
  return { error, seconds: nowMs / 1000, err };
}

const atManual: Moment = { release: { Step: 2, Percent: 50, StepStartedAt } };
const completed: Moment = { release: { State: 'completed' }, update: 'completed' };

function starved(Requests: number): Moment {
  const Message = `too little traffic: ${Requests} of 500 requests`;
  const Canary = { Requests, Errors: 0, MeanLatencyMs: 1 };
  return { release: { StepStartedAt, Message, Verdict: { Result: 'undecided', Message, Canary } } };
}

describe('waiting for a release', () => {
  test('a timed step, then a manual one → a success with advice, without the token', async () => {
    const run = await wait((seconds) => (seconds < 300 ? starved(7) : atManual));
    assert.deepEqual([run.error, run.seconds], ['', 305]);
    assert.deepEqual(run.err.split('\n').slice(0, 3), [
      'release of revision 4, step 1 of 2, 10% for 5m: too little traffic: 7 of 500 requests',
      'release of revision 4, step 2 of 2, 50% until promoted',
      'The release holds at 50%: "shoal service promote web" goes on, and ' +
        '"shoal service abort web" goes back.',
    ]);
    assert.doesNotMatch(run.err, /T0KEN|converged/);
  });

  test('an abort, also right after a manual step began → a failure with the figures', async () => {
    const release = { State: 'aborted', Message: 'aborted due to 9% errors' } as const;
    const run = await wait((s) => (s < 3 ? atManual : { release, update: 'rollback_started' }));
    assert.equal(run.error, 'the release of revision 4 was aborted due to 9% errors');
    assert.match(run.err, /That spec has no steps/);
  });

  test('the abort of an earlier release, or one that was asked for → no failure', async () => {
    const release = { State: 'aborted' } as const;
    assert.equal((await wait(() => ({ release, update: 'completed' }))).error, '');
    const back = await wait(() => ({ release, update: 'rollback_completed' }), {
      isRollback: true,
    });
    assert.equal(back.error, '');
  });

  test('no requests after the time of the step → a failure that says so', async () => {
    const run = await wait(() => starved(7));
    assert.equal(run.seconds, 300 + stalledMsMax / 1000);
    assert.match(run.error, /^the release holds at step 1 of 2, .*: too little traffic: 7 of 500/);
    assert.match(run.err, /The managers keep holding it: "shoal service promote web"/);
    const patient = await wait(() => starved(7), {}, { waitTimeout: 500_000 });
    assert.equal(patient.seconds, 500);
  });

  test('requests that add up slowly → waits until the release completes', async () => {
    const run = await wait((s) => (s < 600 ? starved(Math.floor(s / 30)) : completed));
    assert.deepEqual([run.error, run.seconds], ['', 600]);
    assert.match(run.err, /converged\n$/);
  });

  test('a suspect canary after the time of the step → a failure, despite requests', async () => {
    const run = await wait((Requests) => {
      const Canary = { Requests, Errors: 0, MeanLatencyMs: 1 };
      const Verdict = { Result: 'undecided', Message: 'more 4xx', Canary, Suspect: true } as const;
      return { release: { StepStartedAt, Verdict } };
    });
    assert.match(run.error, /^the release holds at step 1 of 2, .*: more 4xx/);
  });

  test('a canary that fits on no node → a failure, although the stable task runs', async () => {
    const canary = { State: 'pending', Err: 'no suitable node' };
    const run = await wait(() => ({ release: { Steps: [manual] }, canary }));
    assert.equal(run.error, 'tasks cannot start: no suitable node');
  });

  test('a promotion → does not take the promoted step for the next one', async () => {
    const promoted = { Revision: 4, Step: 2 };
    const run = await wait((seconds) => (seconds < 20 ? atManual : completed), { promoted });
    assert.deepEqual([run.error, run.seconds], ['', 20]);
  });

  test('a promoted blue-green release → a success while the old tasks stay', async () => {
    const run = await wait(() => ({ release: { State: 'promoted', KeepsOldTasks: true } }));
    assert.deepEqual([run.error, run.seconds], ['', 0]);
    assert.match(run.err, /"shoal service abort web" swaps back/);
  });

  test('a change beside an earlier release → waits only for the replicas', async () => {
    const run = await wait(() => starved(0), { earlierRelease: 4 });
    assert.deepEqual([run.error, run.seconds], ['', 5]);
  });

  test('another image replaces the canary → a failure', async () => {
    const next = { release: { ...atManual.release, Revision: 5 }, image: 'app:3' };
    const run = await wait((seconds) => (seconds < 9 ? starved(0) : next));
    assert.equal(run.error, 'another update has replaced this one');
  });
});
