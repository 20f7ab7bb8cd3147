/** Daemons that get no processor time for a while, on simulated hosts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { NodeStatusState } from '#proto/gen/swarm';
import { formSwarm } from './form.ts';
import { simulate, until } from './story.ts';

const stallMs = 12_000;

test('overload: a worker stalls for 12 s again and again → it keeps its session and stays ready', () =>
  simulate(3, async (cluster) => {
    await formSwarm(cluster, 1);
    const worker = must(cluster.hosts[1], 'the swarm has a worker');
    const state = () => cluster.view.node.get(worker.nodeId)?.status?.state;
    await until(cluster, () => state() === NodeStatusState.READY);
    const states = new Set([state()]);
    cluster.on('commit', () => states.add(state()));
    // The pauses differ, so that the stalls begin at different times between two pings.
    for (let pauseMs = 5_000; pauseMs < 15_000; pauseMs += 1_000) {
      must(worker.daemon, 'it runs').process.freeze(stallMs);
      await cluster.sleep(stallMs + pauseMs);
    }
    assert.deepEqual([...states], [NodeStatusState.READY]);
  }));
