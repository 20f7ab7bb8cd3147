import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import type { ContainerInfo } from '../../runtime/types.ts';
import { restartCapMs, restartFirstMs } from './limits.ts';
import {
  afterDaemonStart,
  afterExit,
  afterFailure,
  afterStartByUser,
  markStopped,
  nextStep,
} from './next-step.ts';
import { plainRecord } from './testing/records.ts';
import type { RestartPolicy, StandaloneRecord } from './types.ts';

const nowMs = 1_000_000;
const exitedAt = '2026-01-01T00:00:00.000Z';
const exit = { code: 1, exitedAt, oomKilled: false };

const policy = (name: RestartPolicy['name'], retriesMax = 0): RestartPolicy => ({
  name,
  retriesMax,
});

function stepOf(
  changes: Partial<StandaloneRecord>,
  info: Partial<ContainerInfo> | undefined,
  { hasNetwork = true, isAttached = true, lacksNetwork = false } = {},
) {
  const known = info && { state: 'created' as const, exit: undefined, startedAt: '', ...info };
  const record = plainRecord(changes);
  const around = { hasNetwork, isAttached, lacksNetwork };
  return nextStep({ record, info: known, ...around, nowMs }).kind;
}

describe('next step of a standalone container', () => {
  it('running → rest; if its network is not managed → adopt, once the node has networks', () => {
    assert.equal(stepOf({ phase: 'up' }, { state: 'running' }), 'rest');
    const alone = { isAttached: false };
    assert.equal(stepOf({ phase: 'up' }, { state: 'running' }, alone), 'adopt');
    const outside = { hasNetwork: false, isAttached: false };
    assert.equal(stepOf({ phase: 'up' }, { state: 'running' }, outside), 'rest');
  });

  it('running without one of its networks → reconnect, after a pause if that failed', () => {
    const lacks = { lacksNetwork: true };
    assert.equal(stepOf({ phase: 'up' }, { state: 'running' }, lacks), 'reconnect');
    const failed = { phase: 'up', restartAtMs: nowMs + 1 } as const;
    assert.equal(stepOf(failed, { state: 'running' }, lacks), 'wait');
  });

  it('to be stopped or removed when the daemon died → continues with that', () => {
    assert.equal(stepOf({ phase: 'stopping' }, { state: 'running' }), 'stop');
    assert.equal(stepOf({ phase: 'up', removal: 'yes' }, { state: 'running' }), 'remove');
    assert.equal(stepOf({ removal: 'with volumes' }, undefined), 'remove');
  });

  it('no container, as after a crash during its creation → forget', () => {
    assert.equal(stepOf({}, undefined), 'forget');
  });

  it('has ended → first records the exit, and waits until it is known', () => {
    assert.equal(stepOf({ phase: 'up' }, { state: 'exited', exit }), 'note exit');
    assert.equal(stepOf({ phase: 'down' }, { state: 'exited', exit }), 'note exit');
    assert.equal(stepOf({ phase: 'up' }, { state: 'exited' }), 'rest');
  });

  it('its policy restarts it → waits for the pause and for networks, then starts', () => {
    const ended = { phase: 'up', seenExit: exitedAt, restart: policy('always') } as const;
    const info = { state: 'exited', exit } as const;
    assert.equal(stepOf({ ...ended, restartAtMs: nowMs + 1 }, info), 'wait');
    assert.equal(stepOf({ ...ended, restartAtMs: nowMs }, info), 'start');
    assert.equal(stepOf(ended, info, { hasNetwork: false, isAttached: false }), 'rest');
    assert.equal(stepOf({ ...ended, isStoppedByHand: true }, info), 'give up');
  });

  it('the daemon died before the start, no policy → give up, or remove with autoRemove', () => {
    assert.equal(stepOf({ phase: 'up' }, { state: 'created' }), 'give up');
    const down = { hasStarted: true, autoRemove: true };
    assert.equal(stepOf(down, { state: 'created' }, { isAttached: false }), 'remove');
  });

  it('is down → releases its networks, then removes it if it has run and has autoRemove', () => {
    const info = { state: 'exited', exit } as const;
    const down = { phase: 'down', seenExit: exitedAt, autoRemove: true, hasStarted: true } as const;
    assert.equal(stepOf(down, info), 'release');
    assert.equal(stepOf(down, info, { isAttached: false }), 'remove');
    assert.equal(stepOf({ ...down, autoRemove: false }, info, { isAttached: false }), 'rest');
    const never = { autoRemove: true };
    assert.equal(stepOf(never, { state: 'created' }, { isAttached: false }), 'rest');
  });
});

describe('exit of a standalone container', () => {
  const up = (restart: RestartPolicy, more: Partial<StandaloneRecord> = {}): StandaloneRecord =>
    plainRecord({ phase: 'up', restart, hasStarted: true, ...more });
  const phaseAfter = (record: StandaloneRecord, code: number): string =>
    afterExit(record, { code, exitedAt }, 0, nowMs).phase;

  it('restart policies → as in Docker', () => {
    const cases: readonly [RestartPolicy, number, Partial<StandaloneRecord>, string][] = [
      [policy('no'), 1, {}, 'down'],
      [policy('always'), 0, {}, 'up'],
      [policy('unless-stopped'), 0, {}, 'up'],
      [policy('on-failure'), 0, {}, 'down'],
      [policy('on-failure'), 1, { restarts: 1_000 }, 'up'],
      [policy('on-failure', 3), 1, { restarts: 2 }, 'up'],
      [policy('on-failure', 3), 1, { restarts: 3 }, 'down'],
      [policy('always'), 1, { phase: 'stopping' }, 'down'],
      [policy('always'), 1, { isStoppedByHand: true }, 'down'],
    ];
    for (const [restart, code, more, phase] of cases) {
      const title = `${JSON.stringify({ restart, code, more })}`;
      assert.equal(phaseAfter(up(restart, more), code), phase, title);
    }
  });

  it('repeated exits → pauses double up to a minute; a long run resets them', () => {
    let record = up(policy('always'));
    const pauses: number[] = [];
    for (let round = 0; round < 12; round++) {
      record = afterExit(record, { code: 1, exitedAt: `t${round}` }, 500, nowMs);
      pauses.push(record.restartAtMs - nowMs);
    }
    assert.deepEqual(pauses.slice(0, 4), [100, 200, 400, 800]);
    assert.equal(pauses.at(-1), restartCapMs);
    const rested = afterExit(record, { code: 1, exitedAt: 'later' }, 10_000, nowMs);
    assert.equal(rested.restartAtMs - nowMs, restartFirstMs);
    assert.equal(rested.restarts, 13);
  });

  it('a restart fails → tried again later, with the reason in the record', () => {
    const failed = afterFailure(up(policy('always')), 'no manager', nowMs);
    assert.deepEqual([failed.phase, failed.error, failed.restarts], ['up', 'no manager', 0]);
    assert.ok(failed.restartAtMs > nowMs);
  });

  it('the daemon starts → only "always" restarts what a user has stopped', () => {
    for (const name of ['no', 'always', 'unless-stopped', 'on-failure'] as const) {
      const stopped = { ...markStopped('down')(up(policy(name))) };
      assert.equal(afterDaemonStart(stopped).phase, name === 'always' ? 'up' : 'down', name);
    }
    const never = plainRecord({ restart: policy('always') });
    assert.equal(afterDaemonStart(never), never, 'it was only created');
  });

  it('always: any record and exit → a start by a user resets the record', async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.nat(), fc.boolean(), (restarts, pauseMs, isStoppedByHand) => {
        const record = afterStartByUser(
          up(policy('on-failure', 1), { restarts, pauseMs, isStoppedByHand }),
        );
        assert.equal(phaseAfter(record, 1), 'up');
        assert.equal(afterExit(record, exit, 0, nowMs).pauseMs, restartFirstMs);
      }),
    );
  });
});
