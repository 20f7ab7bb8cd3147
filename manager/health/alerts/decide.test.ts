import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { sortedProblems } from '#model/problems/open';
import {
  AlertLedger,
  type AlertMessage,
  AlertMute,
  Problem,
  ProblemSeverity,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import {
  announcedMax,
  collectMs,
  decide,
  gapMs,
  isMuted,
  type Memory,
  recoverMs,
  remindMs,
} from './decide.ts';
import { wordingOf } from './text.ts';

function problem(id: string, rootId = '', more: Partial<Problem> = {}): Problem {
  return Problem.create({ id, rootId, stack: id, severity: ProblemSeverity.WARNING, ...more });
}

/** Decides only when the state has changed or the last decision has asked for it, as the loop does. */
class Leader {
  open: readonly Problem[] = [];
  mutes: AlertMute[] = [];
  ledger = AlertLedger.create();
  memory: Memory | undefined;
  isReceiverUp = true;
  nowMs = 0;
  readonly delivered: AlertMessage[] = [];
  onMessage = (_: AlertMessage): void => undefined;

  constructor() {
    this.run(0);
  }

  mute(scope: string, forMs: number): void {
    this.mutes.push(AlertMute.create({ scope, until: timestampOfMs(this.nowMs + forMs) }));
  }

  #round(): number {
    const facts = { ...this, open: sortedProblems(this.open), monotonicMs: this.nowMs };
    const { ledger, memory, dueMs } = decide(facts, this.memory, () => String(this.nowMs));
    if (ledger?.pending) this.onMessage(ledger.pending);
    [this.ledger, this.memory] = [ledger ?? this.ledger, memory];
    if (this.ledger.pending === undefined || !this.isReceiverUp) return dueMs;
    this.delivered.push(this.ledger.pending);
    this.ledger = { ...this.ledger, pending: undefined };
    return this.#round();
  }

  /** Returns the new messages, as `+BEGUN -ENDED !LASTING`. */
  run(forMs: number, open = this.open): string[] {
    this.open = open;
    const [endMs, known] = [this.nowMs + forMs, this.delivered.length];
    for (let dueMs = this.#round(); this.nowMs < endMs; dueMs = this.#round()) {
      const unmutes = this.mutes.map(({ until }) => msOfTimestamp(until));
      this.nowMs = Math.min(dueMs, endMs, ...unmutes.filter((atMs) => atMs > this.nowMs));
    }
    const marked = (mark: string, list: readonly Problem[]): string[] =>
      list.map(({ id }) => mark + id);
    return this.delivered
      .slice(known)
      .map(({ begun, ended, lasting }) =>
        [...marked('+', begun), ...marked('-', ended), ...marked('!', lasting)].join(' '),
      );
  }
}

test('alerts: a critical fault pauses and returns → one alert, whose end says when it last showed', () => {
  const leader = new Leader();
  const failing = [problem('a', '', { severity: ProblemSeverity.CRITICAL })];
  const calm = (): Problem[] => [
    problem('a', '', { isCalm: true, calmSince: timestampOfMs(leader.nowMs) }),
  ];
  const messages = [failing, calm(), failing].flatMap((open) => leader.run(60_000, open));
  messages.push(...leader.run(600_000, calm()), ...leader.run(60_000, []));
  assert.deepEqual(messages, ['+a', '-a']);
  const end = must(leader.delivered.at(-1), 'it was sent');
  const { lines } = wordingOf(end, { swarmId: '', manager: '' });
  assert.match(lines.join(), /^ENDED 10 minutes ago, after 3 minutes: /);
});

test('alerts: a follower fails in short bursts, and pauses when its root is sent → sent at its return', () => {
  const leader = new Leader();
  const failing = [problem('a'), problem('b', 'a', { severity: ProblemSeverity.CRITICAL })];
  const calm = [problem('a'), problem('b', 'a', { isCalm: true })];
  leader.run(10_000, failing);
  assert.equal(leader.run(40_000, calm).length, 1);
  assert.match(leader.run(1_000, failing).join(), /!b/);
});

test('alerts: a follower → silent with its root; announced by itself if it outlasts the root', () => {
  const leader = new Leader();
  assert.deepEqual(leader.run(collectMs, [problem('n'), problem('a', 'n')]), ['+n +a']);
  const all = [problem('n'), problem('a', 'n'), problem('b', 'n')];
  assert.deepEqual(leader.run(600_000, all), []);
  assert.deepEqual(leader.run(recoverMs - 1, [problem('a'), problem('b')]), ['-n']);
  assert.deepEqual(leader.run(1, [problem('b')]), ['+b']);
  assert.deepEqual(leader.run(60_000, []), ['-b']);
});

test('alerts: a critical follower outlasts its root → no end before its own alert', () => {
  const leader = new Leader();
  const critical = (rootId: string): Problem => ({
    ...problem('a', rootId),
    severity: ProblemSeverity.CRITICAL,
  });
  assert.deepEqual(leader.run(collectMs, [problem('n'), critical('n')]), ['+n +a']);
  assert.deepEqual(leader.run(recoverMs, [critical('')]), ['+a -n']);
});

test('alerts: a follower begins just before its root ends → it has the same time to recover', () => {
  const leader = new Leader();
  const critical = { severity: ProblemSeverity.CRITICAL };
  assert.deepEqual(leader.run(60_000, [problem('n')]), ['+n']);
  assert.deepEqual(leader.run(1_000, [problem('n'), problem('a', 'n', critical)]), []);
  assert.deepEqual(leader.run(recoverMs - 1, [problem('a', '', critical)]), ['-n']);
  assert.deepEqual(leader.run(1), ['+a']);
});

test('alerts: requests fail, and their root ends before they are announced → no later than usual', () => {
  const leader = new Leader();
  const failing = { severity: ProblemSeverity.CRITICAL, kind: 'route-errors' };
  assert.deepEqual(leader.run(60_000, [problem('n')]), ['+n']);
  assert.deepEqual(leader.run(1_000, [problem('n'), problem('a', 'n', failing)]), []);
  assert.deepEqual(leader.run(collectMs - 1_001, [problem('a', '', failing)]), ['-n']);
  assert.deepEqual(leader.run(1), ['+a']);
});

test('alerts: a follower whose root keeps coming and going → its wait begins anew only once', () => {
  const leader = new Leader();
  const critical = { severity: ProblemSeverity.CRITICAL };
  const sent: string[] = [];
  while (leader.nowMs < collectMs + recoverMs) {
    sent.push(...leader.run(7_000, [problem('n'), problem('a', 'n', critical)]));
    sent.push(...leader.run(7_000, [problem('a', '', critical)]));
  }
  assert.match(sent.join(), /\+a/);
});

test('alerts: a problem that is short, or returns at once → no message for that', () => {
  const leader = new Leader();
  assert.deepEqual([...leader.run(collectMs - 1, [problem('a')]), ...leader.run(60_000, [])], []);
  leader.run(60_000, [problem('a')]);
  assert.deepEqual([...leader.run(5_000, []), ...leader.run(60_000, [problem('a')])], []);
});

test('alerts: a problem begins as another ends → only a critical one shares the message', () => {
  const afterEnd = (late: Problem): [Leader, string[]] => {
    const leader = new Leader();
    leader.run(60_000, [problem('n')]);
    return [leader, leader.run(collectMs - 1, [late])];
  };
  const [short, first] = afterEnd(problem('a'));
  assert.deepEqual([first, short.run(60_000, [])], [['-n'], []]);
  const [lasting] = afterEnd(problem('a'));
  assert.deepEqual(lasting.run(1), ['+a']);
  const [, shared] = afterEnd(problem('a', '', { severity: ProblemSeverity.CRITICAL }));
  assert.deepEqual(shared, ['+a -n']);
});

test('alerts: a mute ends → what is still open is announced; an end is never muted', () => {
  const leader = new Leader();
  leader.run(60_000, [problem('old')]);
  leader.mute('all', 600_000);
  assert.deepEqual(leader.run(300_000, [problem('a'), problem('b')]), ['-old']);
  assert.deepEqual(leader.run(300_000, [problem('b')]), []);
  assert.deepEqual(leader.run(collectMs), ['+b']);
});

test('alerts: a problem lasts, or becomes critical → one reminder a day, and one at once', () => {
  const leader = new Leader();
  leader.run(60_000, [problem('a'), problem('b')]);
  assert.deepEqual(leader.run(2 * remindMs), ['!a !b', '!a !b']);
  const severity = ProblemSeverity.CRITICAL;
  const worse = [problem('a', '', { severity }), problem('b', '', { severity, kind: 'full' })];
  assert.deepEqual(leader.run(3_600_000, worse), ['!a !b']);
});

test('alerts: requests begin to fail under a root that was told → told with it, once each time', () => {
  const leader = new Leader();
  const both = [problem('n'), problem('a', 'n', { severity: ProblemSeverity.CRITICAL })];
  assert.deepEqual(leader.run(600_000, both), ['+n +a']);
  assert.deepEqual(leader.run(600_000, [problem('n')]), []);
  assert.deepEqual(leader.run(collectMs, both), ['!a !n']);
  leader.memory = undefined;
  assert.deepEqual(leader.run(600_000), []);
});

test('alerts: a fault that comes and goes → not told in a pause, but as soon as it returns', () => {
  const leader = new Leader();
  assert.deepEqual(leader.run(10_000, [problem('a')]), []);
  assert.deepEqual(leader.run(60_000, [problem('a', '', { isCalm: true })]), []);
  assert.deepEqual(leader.run(1, [problem('a')]), ['+a']);
});

test('alerts: requests fail while leaders keep changing → told by the next one', () => {
  const leader = new Leader();
  leader.memory = undefined;
  const open = [problem('a', '', { kind: 'route-errors' }), problem('b')];
  assert.deepEqual(leader.run(gapMs, open), ['+a']);
});

test('alerts: 2,000 roots with long causes → one message each way, which fits into a log entry', () => {
  const leader = new Leader();
  const many = (prefix: string): Problem[] =>
    Array.from({ length: 2_000 }, (_, index) =>
      problem(`${prefix}${index}`, '', { cause: 'é'.repeat(1_000), objectName: 'n'.repeat(253) }),
    );
  leader.onMessage = (pending) => {
    const announced = [...pending.begun, ...pending.ended];
    assert.ok(AlertLedger.encode(AlertLedger.create({ pending, announced })).length < 1_000_000);
  };
  assert.equal(leader.run(3_600_000, many('tasks/')).length, 1);
  assert.equal(leader.run(3_600_000, []).length, 1);
  const counts = leader.delivered.map(({ begun, ended, open }) => [
    begun.length,
    ended.length,
    open,
  ]);
  assert.deepEqual(counts, [
    [announcedMax, 0, 2_000],
    [0, announcedMax, 0],
  ]);
});

const step = fc.record({
  ids: fc.subarray(['n', 'm', 'a', 'b', 'c']),
  critical: fc.subarray(['n', 'a', 'b']),
  root: fc.constantFrom('n', 'm', ''),
  event: fc.constantFrom('', '', '', 'leader', 'down', 'up', 'all', 'stack=n', 'stack=a'),
  seconds: fc.constantFrom(1, 7, 20, 45, 200),
});

test('alerts: any history → begins and ends alternate, and all that lasts is told', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const leader = new Leader();
      let lastMs = -gapMs;
      leader.onMessage = ({ begun, ended, lasting }) => {
        const open = new Map(leader.open.map((one) => [one.id, one]));
        assert.ok(begun.length + ended.length + lasting.length > 0, 'a message has news');
        assert.ok(
          leader.nowMs - lastMs >= (ended.length > 0 ? 10_000 : gapMs),
          'messages are apart',
        );
        lastMs = leader.nowMs;
        for (const one of begun) {
          assert.ok(!isMuted(one, leader) && open.get(one.id)?.rootId === one.rootId);
          assert.ok(one.rootId === '' || begun.some(({ id }) => id === one.rootId));
        }
        for (const { id } of ended) assert.ok(!open.has(id), 'what ends is gone');
      };
      for (const { ids, critical, root, event, seconds } of steps) {
        if (event === 'leader') leader.memory = undefined;
        else if (event === 'down' || event === 'up') leader.isReceiverUp = event === 'up';
        else if (event !== '') leader.mute(event, 100_000);
        const rootOf = (id: string): string =>
          id < 'm' && ids.some((one) => one === root) ? root : '';
        leader.run(
          seconds * 1_000,
          ids.map((id) =>
            problem(
              id,
              rootOf(id),
              critical.some((one) => one === id) ? { severity: ProblemSeverity.CRITICAL } : {},
            ),
          ),
        );
      }
      const believed = (): Set<string> => {
        const ids = new Set<string>();
        for (const { begun, ended } of leader.delivered) {
          for (const { id } of ended) assert.ok(ids.delete(id), `${id} ends only after its begin`);
          for (const { id } of begun.filter(({ rootId }) => rootId === '')) {
            assert.ok(!ids.has(id), `${id} begins once`);
            ids.add(id);
          }
        }
        return ids;
      };
      leader.isReceiverUp = true;
      leader.run(100_000 + recoverMs + gapMs);
      for (const { id, rootId } of leader.open) assert.ok(believed().has(rootId || id));
      const named = leader.delivered.flatMap(({ begun, lasting }) => [...begun, ...lasting]);
      for (const { id, severity } of leader.open) {
        if (severity !== ProblemSeverity.CRITICAL) continue;
        assert.ok(
          named.some((one) => one.id === id && one.severity === severity),
          `${id} is told`,
        );
      }
      leader.run(60_000, []);
      assert.deepEqual([...believed()], []);
    }),
    { seed: 1, numRuns: runs(2_000) },
  );
});
