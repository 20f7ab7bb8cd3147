import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { msOfTimestamp } from '#model/base/time';
import { ProblemSeverity } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import {
  type ProblemObject,
  type Symptom,
  symptom,
  theSwarm,
  undecided,
  type Verdict,
} from './symptom.ts';
import { goneMs, isLater, newLeaderMs, rewordMs, type Tracked, track } from './track.ts';

const stepMs = 3_000;
const shop: ProblemObject = { objectType: 'stack', objectName: 'shop' };

function seen(id: string, change: Partial<Verdict> = {}, object = theSwarm): Symptom {
  const verdict: Verdict = {
    kind: 'proxy',
    severity: ProblemSeverity.WARNING,
    cause: 'cause',
    ...change,
  };
  return symptom(id, object, verdict);
}

class Leader {
  tracked: Tracked = { open: [], sightings: new Map() };
  nowMs = 0;
  #electedMs = -newLeaderMs;

  get leadsForMs(): number {
    return this.nowMs - this.#electedMs;
  }

  lists(id: string): boolean {
    return this.tracked.open.some((problem) => problem.id === id);
  }

  change(): void {
    this.tracked = { ...this.tracked, sightings: new Map() };
    this.#electedMs = this.nowMs;
  }

  /** Returns the open problems as `ID` or `ID<ROOT`. */
  see(forMs: number, ...symptoms: readonly Symptom[]): string[] {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; this.nowMs += stepMs) {
      const { nowMs, leadsForMs } = this;
      const moment = { monotonicMs: nowMs, nowMs, leadsForMs };
      this.tracked = track(this.tracked, symptoms, moment);
    }
    return this.tracked.open.map(({ id, rootId }) => (rootId ? `${id}<${rootId}` : id)).sort();
  }
}

test('track: a symptom lasts → one problem from its first sighting, also across a short pause', () => {
  const leader = new Leader();
  assert.deepEqual(leader.see(15_000, seen('a')), []);
  assert.deepEqual(leader.see(stepMs, seen('a')), ['a']);
  assert.deepEqual(leader.see(2 * stepMs), ['a']);
  assert.deepEqual(leader.see(stepMs, seen('a')), ['a']);
  assert.equal(msOfTimestamp(leader.tracked.open[0]?.since), 0);
  assert.deepEqual(leader.see(goneMs + stepMs), []);
});

test('track: nothing can be said, or the leader is new → an open problem stays, and none begins', () => {
  const leader = new Leader();
  leader.see(30_000, seen('a'), seen('b'));
  leader.change();
  assert.deepEqual(leader.see(newLeaderMs), ['a', 'b']);
  assert.deepEqual(leader.see(600_000, undecided('a'), undecided('c')), ['a']);
});

test('track: what follows from planned work → no problem, unless that work is overdue', () => {
  const both = [seen('node', { patienceMs: 300_000 }), seen('db', { rootId: 'node' })];
  const route = seen('route', { rootId: 'db' });
  const planned = new Leader();
  assert.deepEqual(planned.see(200_000, ...both, route), []);
  assert.deepEqual(planned.see(stepMs, ...both.slice(1), route), []);
  assert.deepEqual(planned.see(60_000), []);
  const overdue = new Leader();
  assert.deepEqual(overdue.see(310_000, ...both, route), ['db<node', 'node', 'route<node']);
  assert.deepEqual(overdue.see(15_000, ...both.slice(1), route), ['db', 'route<db']);
});

test('track: any excuses → a symptom with a deadline is listed then, and so is its root', async () => {
  const excuse = fc.record({
    patienceMs: fc.constantFrom(10_000, 900_000, Number.POSITIVE_INFINITY),
    rootId: fc.constantFrom('', 'db', 'node'),
  });
  const rounds = fc.array(fc.tuple(excuse, excuse), { minLength: 11, maxLength: 11 });
  await fc.assert(
    fc.property(rounds, (excuses) => {
      const leader = new Leader();
      const node = seen('node', { patienceMs: 900_000 });
      for (const [own, { patienceMs }] of excuses) {
        const route = seen('route', { ...own, deadlineMs: 10 * stepMs });
        leader.see(stepMs, node, seen('db', { patienceMs }), route);
      }
      const route = leader.tracked.open.find(({ id }) => id === 'route');
      assert.equal(route?.rootId, excuses.at(-1)?.[0].rootId);
    }),
    { numRuns: runs(200) },
  );
});

test('track: planned work ends, but its symptom stays → it gets the usual patience from then on', () => {
  const leader = new Leader();
  leader.see(90_000, seen('node', { patienceMs: 300_000 }));
  assert.deepEqual(leader.see(15_000, seen('node')), []);
  assert.deepEqual(leader.see(stepMs, seen('node')), ['node']);
});

test('track: a node goes down after a backup has failed → two causes, unless the fault is another', () => {
  const leader = new Leader();
  const node = seen('node', { kind: 'node-down' });
  leader.see(720_000, seen('backup', { kind: 'backup' }), seen('db', { kind: 'crash-loop' }));
  const later = [
    seen('backup', { kind: 'backup', rootId: 'node' }),
    seen('db', { kind: 'waits-for-data', rootId: 'node' }),
  ];
  assert.deepEqual(leader.see(60_000, node, ...later), ['backup', 'db<node', 'node']);
  const starts = leader.tracked.open.map(({ id, since }) => [id, msOfTimestamp(since)]);
  assert.deepEqual(Object.fromEntries(starts), { backup: 0, db: 720_000, node: 720_000 });
});

test('symptom: a command that is too long, or has control characters → left out, not cut', () => {
  const commandOf = (command: string): string | undefined =>
    seen('a', { hints: [{ text: 'Run', command }] }).problem?.command;
  assert.deepEqual(['shoal ls', 'x'.repeat(2_000), 'a\u001bb'].map(commandOf), [
    'shoal ls',
    '',
    '',
  ]);
});

test('track: only the wording changes → it is written again after a while; a worse one at once', () => {
  const leader = new Leader();
  const causeAfter = (ms: number, change: Partial<Verdict>): string | undefined => {
    leader.see(ms, seen('a', change));
    return leader.tracked.open[0]?.cause;
  };
  assert.equal(causeAfter(18_000, { cause: '6%' }), '6%');
  assert.equal(causeAfter(stepMs, { cause: '7%' }), '6%');
  assert.equal(causeAfter(rewordMs, { cause: '7%' }), '7%');
  assert.equal(causeAfter(stepMs, { cause: '9%', severity: ProblemSeverity.CRITICAL }), '9%');
});

test('track: a rebuild finishes under a new leader → its problem ends at once', () => {
  const leader = new Leader();
  leader.see(30_000, seen('rebuild', { kind: 'rebuild' }), seen('other'));
  leader.change();
  assert.deepEqual(leader.see(stepMs), ['other']);
});

test('track: the result of a stack ends → exactly the followers that are gone end with it', async () => {
  const fate = fc.constantFrom('gone', 'holds', 'undecided', 'lingers');
  await fc.assert(
    fc.property(fc.array(fate), (fates) => {
      const leader = new Leader();
      const commit = seen('commit', { kind: 'commit-failed' }, shop);
      const ids = fates.map((_, index) => `follower-${index}`);
      const those = (wanted: string): string[] => ids.filter((_, at) => fates[at] === wanted);
      const follower = (id: string): Symptom => seen(id, { rootId: 'commit' });
      const staying = [
        ...those('holds').map(follower),
        ...those('undecided').map((id) => undecided(id)),
      ];
      const lingering = those('lingers').map((id) => undecided(id, 60_000));
      leader.see(30_000, commit, seen('other'), ...ids.map(follower));
      const before = leader.see(stepMs, commit, ...staying, ...lingering);
      for (const id of ids) assert.ok(before.includes(`${id}<commit`));
      const left = [...staying, ...lingering].map(({ id }) => id);
      assert.deepEqual(leader.see(stepMs, ...staying), [...left, 'other'].sort());
    }),
    { numRuns: runs(100) },
  );
});

test('track: any history → roots are open, not later, and have no root; what lasts is listed, and only that', async () => {
  const id = fc.constantFrom('a', 'b', 'c', 'd');
  const root = fc.oneof(id, fc.constantFrom('', 'commit'));
  const one = fc.oneof(
    id.map(undecided),
    fc.constantFrom(undecided('commit'), seen('commit', { patienceMs: 0 }, shop)),
    fc
      .tuple(id, root, fc.constantFrom(0, 10_000, 60_000))
      .map(([own, rootId, patienceMs]) => seen(own, { rootId, patienceMs })),
  );
  const moment = fc.uniqueArray(one, { selector: (each) => each.id });
  const step = fc.tuple(moment, fc.constantFrom(stepMs, 20_000), fc.boolean());
  await fc.assert(
    fc.property(fc.array(step), moment, (steps, last) => {
      const leader = new Leader();
      for (const [symptoms, forMs, isNewLeader] of steps) {
        if (isNewLeader) leader.change();
        const holding = symptoms.filter((each) => leader.lists(each.id));
        const hasSettled = leader.leadsForMs >= newLeaderMs;
        leader.see(forMs, ...symptoms);
        for (const each of holding) assert.ok(leader.lists(each.id), `${each.id} has ended`);
        if (hasSettled && symptoms.every((each) => each.id !== 'commit')) {
          assert.ok(!leader.lists('commit'), 'the result of a stack has not ended at once');
        }
        const { open } = leader.tracked;
        for (const follower of open.filter((problem) => problem.rootId !== '')) {
          const root = must(
            open.find((each) => each.id === follower.rootId),
            'a root is open',
          );
          assert.equal(root.rootId, '');
          assert.ok(!isLater(root, follower), 'it is later');
        }
      }
      const lasting = last.filter(({ problem }) => problem !== undefined);
      leader.see(90_000, ...lasting);
      const open = leader.tracked.open.map((problem) => problem.id);
      assert.deepEqual(open.sort(), lasting.map((each) => each.id).sort());
    }),
    { numRuns: runs(300) },
  );
});
