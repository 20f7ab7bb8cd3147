import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import { daemonWaitMs, heartbeatPeriodMs, livenessTickMs, queuedMsMax } from './limits.ts';
import { Liveness } from './liveness.ts';

const periodMs = 1_000;

/** Ticks until `untilMs`. Returns the nodes that went down, and when. */
function run(liveness: Liveness, fromMs: number, untilMs: number): Map<string, number> {
  const dead = new Map<string, number>();
  for (let now = fromMs + livenessTickMs; now <= untilMs; now += livenessTickMs) {
    for (const nodeId of liveness.tick(now).down) dead.set(nodeId, now);
  }
  return dead;
}

describe('liveness', () => {
  test('silence: one of three nodes → down after three periods, not before', () => {
    const liveness = new Liveness(0);
    for (const node of ['a', 'b', 'c']) liveness.beat(node, periodMs, 0);
    for (let now = livenessTickMs; now <= 5_000; now += livenessTickMs) {
      if (now % 1_000 === 0) for (const node of ['a', 'b']) liveness.beat(node, periodMs, now);
      const dead = liveness.tick(now).down;
      if (now < 3_000) assert.deepEqual(dead, []);
      if (now === 3_000) assert.deepEqual(dead, ['c']);
    }
  });

  test('down: reported once, and again only after a new heartbeat', () => {
    const liveness = new Liveness(0);
    liveness.beat('a', periodMs, 0);
    assert.deepEqual([...run(liveness, 0, 10_000)], [['a', 3_000]]);
    liveness.beat('a', periodMs, 10_000);
    assert.deepEqual([...run(liveness, 10_000, 20_000)], [['a', 13_000]]);
  });

  test('return: nodes that are known only from the state → twice the usual time', () => {
    const liveness = new Liveness(0);
    liveness.expectReturn('a', periodMs, 0);
    assert.deepEqual([...run(liveness, 0, 10_000)], [['a', 6_000]]);
  });

  test('stall: the leader itself did not run for 10 s → no node is down', () => {
    const liveness = new Liveness(0);
    liveness.beat('a', periodMs, 0);
    assert.deepEqual(liveness.tick(livenessTickMs).down, []);
    assert.deepEqual(liveness.tick(10_000).down, []);
    liveness.beat('a', periodMs, 10_100);
    assert.deepEqual([...run(liveness, 10_000, 13_000)], []);
  });

  test("stall: it begins just before a node's deadline → the node has time to register, once", () => {
    const liveness = new Liveness(0);
    liveness.beat('a', periodMs, 0);
    run(liveness, 0, 2_900);
    assert.deepEqual(liveness.tick(30_000).down, []);
    assert.deepEqual([...run(liveness, 30_000, 35_000)], []);
    assert.deepEqual([...run(liveness, 60_000, 62_000).keys()], ['a']);
  });

  test('common silence: most of five nodes → three more periods before they are down', () => {
    const liveness = new Liveness(0);
    for (const node of ['a', 'b', 'c', 'd', 'e']) liveness.beat(node, periodMs, 0);
    const dead = run(liveness, 0, 20_000);
    assert.deepEqual([...new Set(dead.values())], [6_000]);
    assert.equal(dead.size, 5);
  });

  test('common silence: they return in time → no node is down', () => {
    const liveness = new Liveness(0);
    const nodes = ['a', 'b', 'c', 'd', 'e'];
    for (const node of nodes) liveness.beat(node, periodMs, 0);
    assert.deepEqual([...run(liveness, 0, 4_000)], []);
    for (const node of nodes) liveness.beat(node, periodMs, 4_000);
    assert.deepEqual([...run(liveness, 4_000, 6_800)], []);
  });

  test('property: a node with a heartbeat in every period is never down', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 900 }), { maxLength: 30 }), (jitters) => {
        const liveness = new Liveness(0);
        liveness.beat('a', periodMs, 0);
        const beats = new Set(jitters.map((jitter, index) => (index + 1) * 1_000 + jitter));
        for (let now = 1; now <= jitters.length * 1_000; now++) {
          if (beats.has(now)) liveness.beat('a', periodMs, now);
          if (now % livenessTickMs === 0) assert.deepEqual(liveness.tick(now).down, []);
        }
      }),
      { numRuns: 30 },
    );
  });

  /** Silence since time 0. The machine answers until `untilMs`. */
  function downAfter(liveness: Liveness, answersUntilMs: number): number | undefined {
    for (let now = livenessTickMs; now <= 60_000; now += livenessTickMs) {
      if (liveness.tick(now, () => now <= answersUntilMs).down.length > 0) return now;
    }
    return undefined;
  }

  test('hung: the machine answers, the daemon does not → down, but later than a dead machine', () => {
    const liveness = new Liveness(0);
    liveness.beat('a', periodMs, 0);
    assert.equal(downAfter(liveness, Number.POSITIVE_INFINITY), 15_000);
  });

  test('hung: one among 1,000 nodes → down after 33 s', () => {
    const liveness = new Liveness(0);
    for (let at = 1; at < 1_000; at++) liveness.expectWithin(`n${at}`, 90_000, periodMs, 0);
    liveness.beat('a', heartbeatPeriodMs(1_000), 0);
    assert.equal(downAfter(liveness, Number.POSITIVE_INFINITY), 33_000);
  });

  test('hung: then the machine dies → down within a period', () => {
    const liveness = new Liveness(0);
    liveness.beat('a', periodMs, 0);
    assert.equal(downAfter(liveness, 7_100), 8_000);
  });

  test('away: a restarting node → down at its deadline, not before', () => {
    const liveness = new Liveness(0);
    liveness.expectWithin('a', 20_000, periodMs, 0);
    assert.deepEqual([...run(liveness, 0, 30_000)], [['a', 20_000]]);
  });

  test('probe: a silent node → probed after two periods, then once per period', () => {
    const liveness = new Liveness(0);
    liveness.beat('a', periodMs, 0);
    const probes: number[] = [];
    for (let now = livenessTickMs; now <= 5_000; now += livenessTickMs) {
      if (liveness.tick(now, () => true).probe.length > 0) probes.push(now);
    }
    assert.deepEqual(probes, [2_000, 3_000, 4_000, 5_000]);
  });

  test('property: in a quiet cluster a node dies at any time → down after 3 to 3.5 s', async () => {
    const jitter = fc.array(fc.integer({ min: 0, max: 40 }), { minLength: 40, maxLength: 40 });
    await fc.assert(
      fc.property(jitter, fc.integer({ min: 1, max: 20 }), (lateMs, beats) => {
        const liveness = new Liveness(0);
        const beatsMs = lateMs.slice(0, beats).map((late, index) => index * periodMs + late);
        let now = 0;
        let heardMs = 0;
        for (let tick = 0; tick < 200; tick++) {
          now += livenessTickMs + (lateMs[tick % lateMs.length] ?? 0) / 4;
          for (; beatsMs[0] !== undefined && beatsMs[0] <= now; beatsMs.shift()) {
            heardMs = beatsMs[0];
            liveness.beat('a', periodMs, heardMs);
          }
          if (liveness.tick(now).down.length === 0) continue;
          assert.equal(beatsMs.length, 0);
          assert.ok(now - heardMs >= 2_900 && now - heardMs <= 3_500, `${now - heardMs} ms`);
          return;
        }
        assert.fail('the node was never declared down');
      }),
      { numRuns: runs(50) },
    );
  });

  test('property: leader and node run in turns of seconds → no node is down', async () => {
    const turns = fc.array(
      fc.record({
        leaderMs: fc.integer({ min: livenessTickMs, max: 4_000 }),
        nodeMs: fc.integer({ min: 0, max: daemonWaitMs(1) - 2 * periodMs - 2 * livenessTickMs }),
      }),
      { minLength: 5, maxLength: 50 },
    );
    await fc.assert(
      fc.property(turns, (delays) => {
        const liveness = new Liveness(0);
        liveness.beat('a', periodMs, 0);
        let nextBeatMs = periodMs;
        let now = 0;
        for (const { leaderMs, nodeMs } of delays) {
          for (let rest = 0; rest < 4; rest++) {
            now += rest === 0 ? leaderMs : livenessTickMs;
            // Messages that arrived while the leader did not run are read after its timers.
            assert.deepEqual(liveness.tick(now, () => true).down, []);
            if (nextBeatMs > now) continue;
            liveness.beat('a', periodMs, now);
            nextBeatMs = now + periodMs + nodeMs;
          }
        }
      }),
      { numRuns: runs(100) },
    );
  });
});

test('liveness: a node loses its first session while others still return → not down', () => {
  const periodMs = 4_000;
  const liveness = new Liveness(0);
  for (const id of ['dropped', 'late']) liveness.expectReturn(id, periodMs, 0);
  liveness.beat('dropped', periodMs, 0);
  for (let nowMs = 0; nowMs <= 25_000; nowMs += 200) {
    if (nowMs >= 10_000) liveness.beat('late', periodMs, nowMs);
    assert.deepEqual(liveness.tick(nowMs).down, []);
  }
});

test('liveness: one node loses its session → 15 s to return, and 33 s among 1,000 nodes', () => {
  const downAtMs = (nodes: number): number | undefined => {
    const liveness = new Liveness(0);
    for (let at = 1; at < nodes; at++) liveness.expectWithin(`n${at}`, 60_000, periodMs, 0);
    liveness.beat('lost', heartbeatPeriodMs(nodes), 0);
    liveness.awaitDaemon('lost');
    return run(liveness, 0, 40_000).get('lost');
  };
  assert.deepEqual([3, 250, 1_000].map(downAtMs), [15_000, 15_000, 33_000]);
});

test('liveness: nodes of a large cluster return slowly → only the one that stays away is down', () => {
  const periodMs = 4_000;
  const liveness = new Liveness(0);
  const returnsAtMs = { a: 1_000, b: 15_000, c: 30_000, d: 45_000, dead: Number.POSITIVE_INFINITY };
  for (const id of Object.keys(returnsAtMs)) liveness.expectReturn(id, periodMs, 0);
  const down: string[] = [];
  for (let nowMs = 0; nowMs <= 70_000; nowMs += 200) {
    for (const [id, atMs] of Object.entries(returnsAtMs)) {
      if (nowMs >= atMs) liveness.beat(id, periodMs, nowMs);
    }
    down.push(...liveness.tick(nowMs).down);
  }
  assert.deepEqual(down, ['dead']);
});

test('liveness: nodes fall silent at different points of their period → the common grace', () => {
  const liveness = new Liveness(0);
  for (const [at, id] of ['a', 'b', 'c', 'd', 'e'].entries()) {
    liveness.tick(at * livenessTickMs);
    liveness.beat(id, periodMs, at * livenessTickMs);
  }
  const dead = run(liveness, 4 * livenessTickMs, 20_000);
  assert.deepEqual([...dead.values()], Array(5).fill(6_000));
});

describe('liveness of a large cluster', () => {
  const periodMs = 4_000;
  const ids = Array.from({ length: 100 }, (_, at) => `n${at}`);

  /** Each node sends heartbeats, except from 10 s until the time that `backAtMs` gives for it. */
  function downAfterSilence(backAtMs: (at: number) => number): Map<string, number> {
    const liveness = new Liveness(0);
    const down = new Map<string, number>();
    for (let nowMs = 0; nowMs <= 120_000; nowMs += livenessTickMs) {
      for (const [at, id] of ids.entries()) {
        const isDue = (nowMs / livenessTickMs + at) % (periodMs / livenessTickMs) === 0;
        if (isDue && (nowMs < 10_000 || nowMs >= backAtMs(at))) liveness.beat(id, periodMs, nowMs);
      }
      for (const id of liveness.tick(nowMs).down) down.set(id, nowMs);
    }
    return down;
  }

  test('property: all lose their sessions and return one by one → only a dead node is down', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 700 }),
        fc.integer({ min: 0, max: 15_000 }),
        (gapMs, waitMs) => {
          const backAtMs = (at: number): number =>
            at === 50 ? Number.POSITIVE_INFINITY : 10_000 + waitMs + at * gapMs;
          assert.deepEqual([...downAfterSilence(backAtMs).keys()], ['n50']);
        },
      ),
      { numRuns: runs(20) },
    );
  });

  test('many nodes die while another comes and goes → they are down at the limit', () => {
    const liveness = new Liveness(0);
    for (const id of ids) liveness.beat(id, periodMs, 0);
    const down: string[] = [];
    for (let nowMs = 0; nowMs <= queuedMsMax; nowMs += livenessTickMs) {
      if (nowMs % periodMs === 0)
        for (const id of ids.slice(21)) liveness.beat(id, periodMs, nowMs);
      if (nowMs % 10_000 === 0) liveness.beat('n20', periodMs, nowMs);
      down.push(...liveness.tick(nowMs).down);
    }
    assert.deepEqual(down, ids.slice(0, 20).sort());
  });

  test('a fifth of the nodes dies → they are down after three periods', () => {
    const down = downAfterSilence((at) => (at < 20 ? Number.POSITIVE_INFINITY : 0));
    assert.equal(down.size, 20);
    assert.ok(Math.max(...down.values()) <= 10_000 + 3 * periodMs);
  });
});

describe('planned ticks', () => {
  test('nodes are punctual → one tick per second; one falls silent → down as soon as ever', () => {
    const liveness = new Liveness(0);
    let nowMs = 0;
    for (let second = 0; second < 5; second++) {
      liveness.beat('a', 1_000, nowMs);
      assert.equal(liveness.planTick(1_000), 1_000);
      nowMs += 1_000;
      assert.deepEqual(liveness.tick(nowMs).down, []);
    }
    do nowMs += liveness.planTick(1_000);
    while (liveness.tick(nowMs).down.length === 0);
    assert.equal(nowMs, 4_000 + 3_000);
  });

  test('property: the leader stalls in a long pause → the node has time left to be heard', async () => {
    const periods = fc.integer({ min: 500, max: 5_000 });
    await fc.assert(
      fc.property(periods, fc.nat(5), fc.nat(60_000), (periodMs, ticks, stallMs) => {
        const liveness = new Liveness(0);
        liveness.beat('a', periodMs, 0);
        let nowMs = 0;
        for (let tick = 0; tick < ticks && nowMs < periodMs; tick++) {
          nowMs += liveness.planTick(periodMs);
          liveness.tick(nowMs);
        }
        nowMs += liveness.planTick(periodMs) + stallMs;
        assert.deepEqual(liveness.tick(nowMs).down, []);
      }),
      { seed: 1, numRuns: 50 },
    );
  });
});
