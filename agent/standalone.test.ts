import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { plainRequest } from '#machine/containers/standalone/testing/records';
import { type Bench, stop, withBench } from './testing/bench.ts';

const port = { protocol: 'tcp', publishedPort: 8080, targetPort: 80 } as const;

/** Runs a container that publishes `port`, as `docker run` does outside a swarm. */
async function runStandalone(bench: Bench, name: string): Promise<string> {
  const { standalone } = bench.machine;
  const request = plainRequest({ name, image: 'web:1' });
  const id = await standalone.create({ ...request, place: { ...request.place, ports: [port] } });
  await bench.finish(standalone.start(id));
  return id;
}

test('standalone container: join, leave and a failed join → its status never changes', () =>
  withBench(async (bench) => {
    const agent = await bench.agent([]);
    const { networks, standalone, containerStatus } = bench.machine;
    await networks.leave();
    const id = await runStandalone(bench, 'web');
    const { network } = containerStatus(id);
    assert.deepEqual(network?.ports, [port]);
    const seen = new Set<string>();
    const look = (): void => void seen.add(JSON.stringify(containerStatus(id).network));
    // Looks whenever any promise continues.
    const hook = createHook({ after: look }).enable();
    try {
      await bench.finish(agent.start());
      await bench.clock.advanceAsync(1_000);
      await bench.finish(standalone.leave().then(() => agent.stop()));
      await bench.finish(networks.leave());
      await bench.clock.advanceAsync(1_000);
      const { read } = bench.kernel;
      bench.kernel.read = () => Promise.reject(new ShoalError('internal', 'no such luck'));
      await assert.rejects(bench.finish(bench.nextAgent([]).start()), /no such luck/);
      bench.kernel.read = read;
      await networks.settle();
    } finally {
      hook.disable();
    }
    assert.deepEqual([...seen], [JSON.stringify(network)]);
    await bench.finish(standalone.stopContainer(id, 0));
    assert.equal(containerStatus(id).network, undefined, 'a stopped container has no ports');
  }));

test('standalone container: its stop lasts through a join → its port is free afterwards', () =>
  withBench(async (bench) => {
    const agent = await bench.agent([]);
    const { networks, standalone } = bench.machine;
    await networks.leave();
    const id = await runStandalone(bench, 'first');
    const gate = Promise.withResolvers<void>();
    const { containers } = bench.runtime;
    const stopNow = containers.stop.bind(containers);
    containers.stop = (...call) => gate.promise.then(() => stopNow(...call));
    const stopping = standalone.stopContainer(id, 60_000);
    await bench.finish(agent.start());
    await bench.clock.advanceAsync(1_000);
    gate.resolve();
    await bench.finish(stopping);
    await bench.clock.advanceAsync(1_000);
    const second = await runStandalone(bench, 'second');
    assert.deepEqual(networks.status(second)?.ports, [port]);
    await stop(bench, agent);
  }));
