import assert from 'node:assert/strict';
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { settle } from '#lib/testing/fake-clock';
import { modelPlaces } from '#machine/testing/model-host';
import { suspectRefusal } from '#model/node/clones';
import { createNode, TaskState } from '#proto/gen/swarm';
import { Bench, complete, onOverlay, overlay, stop, withBench, withTask } from './testing/bench.ts';
import { managersWaitMs } from './worker/worker.ts';

test('agent: the leader assigns a task → it runs, and the leader gets its status', () =>
  withBench(async (bench) => {
    const agent = await withTask(bench);
    assert.equal(agent.session.manager, 'm1');
    assert.equal(agent.tasks()[0]?.task.id, 'task1');
    assert.equal((await bench.runtime.containers.list()).length, 1);
    assert.match(agent.networks?.gateway.attachments()[0]?.address.v4 ?? '', /^10\.240\.[45]\./);
    const [container] = await bench.runtime.containers.list();
    const { networks } = bench.machine;
    const network = networks.status(container?.id ?? '');
    assert.equal(networks.swarm?.health(container?.id ?? ''), undefined, 'nothing is checked');
    assert.match(network?.address ?? '', /^10\.240\.[45]\./);
    assert.equal(network?.gateway, '169.254.200.1');
    assert.equal(networks.status('unknown'), undefined);
    await stop(bench, agent);
    assert.equal((await bench.runtime.containers.list())[0]?.state, 'running', 'it keeps running');
  }));

test('agent: starts as a known clone → removes the saved tasks and never asks for a session', () =>
  withBench(async (bench) => {
    await stop(bench, await withTask(bench));
    bench.clone = { ...bench.clone, isSet: true };
    bench.connections.length = 0;
    const clone = await bench.agent(['m1']);
    await bench.finish(clone.start());
    await bench.until('no task is left', () => clone.tasks().length === 0);
    await bench.pass(10);
    assert.deepEqual(await bench.runtime.containers.list(), []);
    assert.ok(bench.connections.length > 1, 'it keeps telling the leader');
    for (const { sessions, heartbeats } of bench.connections) {
      assert.deepEqual([sessions.length, heartbeats], [0, 1]);
    }
    await stop(bench, clone);
  }));

test('agent: may be a clone, says the leader → starts no container after a reboot', () =>
  withBench(async (bench) => {
    await stop(bench, await withTask(bench));
    bench.runtime.powerOff();
    await bench.host.deps.disk.remove(`${modelPlaces.execRoot}/managers-answered`);
    const suspect = await bench.agent(['m1']);
    await bench.finish(suspect.start());
    await bench.until('asked', () => bench.connections[1]?.sessions.length === 1);
    bench.connections[1]?.sessions[0]?.fail(suspectRefusal('node1', '192.0.2.1', '192.0.2.9'));
    await bench.pass(managersWaitMs / 1_000 + 10);
    assert.ok(bench.runtime.containerFacts.every(({ state }) => state !== 'running'));
    await stop(bench, suspect);
  }));

test('agent: restarted without managers → resumes its tasks and keeps its address block', () =>
  withBench(async (bench) => {
    const first = await bench.agent(['m1']);
    await first.start();
    await bench.until('connected', () => bench.connections.length > 0);
    const [manager] = bench.connections;
    manager?.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
    await bench.until('asked for assignments', () => manager?.assignments.length === 1);
    manager?.assignments[0]?.push(complete);
    await bench.until('running', () => first.tasks()[0]?.status.state === TaskState.RUNNING);
    await stop(bench, first);
    for (const { id } of await bench.runtime.containers.list()) bench.runtime.end(id, 3);

    const second = await bench.agent([]);
    await second.start();
    const isFailed = () => second.tasks()[0]?.status.state === TaskState.FAILED;
    await bench.until('noticed that it ended', isFailed);
    assert.equal(second.tasks()[0]?.status.err, 'task: non-zero exit (3)');
    assert.equal(second.networks?.gateway.block, '10.240.4.0/23');
    assert.match(second.session.reason, /no manager is known/);
    await stop(bench, second);
  }));

test('agent: cleaning up old networks takes long → the leader knows the node, no task starts yet', () =>
  withBench(async (bench) => {
    const gate = Promise.withResolvers<void>();
    const read = bench.kernel.read.bind(bench.kernel);
    // The probe reads only the node's own namespace.
    bench.kernel.read = (namespace) =>
      namespace === undefined ? read(namespace) : gate.promise.then(() => read(namespace));
    const agent = await bench.agent(['m1']);
    const started = agent.start();
    await bench.until('connected', () => bench.connections.length > 0);
    const [manager] = bench.connections;
    manager?.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
    await bench.until('asked for assignments', () => manager?.assignments.length === 1);
    manager?.assignments[0]?.push(complete);
    await bench.until('beating', () => (manager?.heartbeats ?? 0) > 2);
    assert.equal(manager?.statuses.size, 0);
    assert.equal((await bench.runtime.containers.list()).length, 0);
    assert.equal(bench.tablesAsked, 0, 'a report would say that the node has no networks');
    gate.resolve();
    await started;
    const isRunning = () => manager?.statuses.get('task1')?.state === TaskState.RUNNING;
    await bench.until('reported as running', isRunning);
    assert.ok(bench.tablesAsked > 0);
    assert.equal(
      agent.networks?.gateway.block,
      '10.240.4.0/23',
      'what the leader said before counts',
    );
    await stop(bench, agent);
  }));

for (const step of ['probe', 'networks'] as const) {
  test(`agent: the start fails at the ${step}, and the kernel recovers much later → the node runs tasks`, () =>
    withBench(async (bench) => {
      const agent = await bench.agent(['m1']);
      const { kernel, connections } = bench;
      const { networks } = bench.machine;
      const [read, probe] = [kernel.read.bind(kernel), networks.probe.bind(networks)];
      const fail = (): Promise<never> => Promise.reject(new ShoalError('unavailable', 'no memory'));
      if (step === 'probe') networks.probe = fail;
      // The probe reads only the node's own namespace.
      else kernel.read = (namespace) => (namespace === undefined ? read(namespace) : fail());
      const failed = assert.rejects(agent.start(2_000), /no memory/);
      if (step === 'networks') {
        await bench.until('connected', () => connections.length > 0);
        connections[0]?.register('s1');
      }
      await bench.finish(failed);
      const tries = connections.length;
      await bench.pass(120);
      assert.match(agent.problem ?? '', /runs no tasks: no memory; shoald keeps trying/);
      assert.equal(agent.session.manager, undefined);

      await bench.finish(agent.retries.pause());
      kernel.read = read;
      networks.probe = probe;
      await bench.pass(30);
      assert.equal(connections.length, tries, 'it does not register while it fails or pauses');

      agent.retries.resume();
      await bench.until('connected again', () => connections.length > tries);
      assert.equal(agent.problem, undefined);
      const manager = connections.at(-1);
      manager?.register('s2', {
        node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }),
      });
      await bench.until('asked for assignments', () => manager?.assignments.length === 1);
      manager?.assignments[0]?.push(complete);
      const isRunning = () => manager?.statuses.get('task1')?.state === TaskState.RUNNING;
      await bench.until('reported as running', isRunning);
      await stop(bench, agent);
    }));
}

test('agent: the kernel fails for a moment of a patient start → the start succeeds', () =>
  withBench(async (bench) => {
    const agent = await bench.agent(['m1']);
    const { kernel, clock } = bench;
    const read = kernel.read.bind(kernel);
    const endMs = clock.monotonic() + 2_500;
    const noMemory = new ShoalError('internal', 'no memory');
    kernel.read = (...args) =>
      clock.monotonic() < endMs ? Promise.reject(noMemory) : read(...args);
    await bench.finish(agent.start(30_000));
    assert.equal(agent.problem, undefined);
    await stop(bench, agent);
  }));

test('agent: the hostname changes → the leader gets it within the session', () =>
  withBench(async (bench) => {
    const agent = await bench.agent(['m1']);
    await agent.start();
    await bench.until('connected', () => bench.connections.length > 0);
    const [manager] = bench.connections;
    manager?.register();
    await bench.until('beating', () => (manager?.heartbeats ?? 0) > 0);
    bench.host.hostname = 'host2';
    await bench.until('told', () => manager?.descriptions.at(-1) === 'host2');
    assert.equal(bench.connections.length, 1);
    await stop(bench, agent);
  }));

test('agent: nothing changes for eight minutes → no program runs', () =>
  withBench(async (bench) => {
    const agent = await withTask(bench);
    const programsWithin = async (minutes: number): Promise<number> => {
      const before = bench.host.programs;
      for (let second = 0; second < minutes * 60; second++) {
        bench.clock.advance(1_000);
        await settle();
      }
      return bench.host.programs - before;
    };
    // The first round comes soon after the start.
    for (let minute = 0; minute < 5 && (await programsWithin(1)) > 0; minute++);
    assert.equal(await programsWithin(7), 0);
    await stop(bench, agent);
  }));

test('agent: a machine in memory → a task runs on an overlay, and nothing real is used', () =>
  withBench(async (bench) => {
    const resources = new Set<string>();
    // Other test files share the process, so only what descends from this agent counts.
    const isAgent = new AsyncLocalStorage<boolean>();
    const hook = createHook({
      init: (_id, type) => void (isAgent.getStore() && resources.add(type)),
    }).enable();
    const agent = await isAgent.run(true, withTask, bench, onOverlay).finally(() => {
      hook.disable();
      isAgent.disable();
    });
    assert.ok(resources.has('PROMISE'), 'the hook has seen the agent');
    const { network } = bench.machine.containerStatus(agent.tasks()[0]?.containerId ?? '');
    assert.deepEqual(network?.overlays[0]?.addresses, ['10.0.1.11']);
    const applied = bench.kernel.applied.join('\n');
    assert.match(applied, /10\.0\.1\.12/, 'the task on the other node has a route');
    assert.match(applied, /192\.0\.2\.2/, 'the other node has a tunnel');
    const balanced = [...bench.kernel.namespaces.values()].flatMap((ns) =>
      ns.backends('10.0.1.200'),
    );
    assert.deepEqual(balanced.sort(), ['10.0.1.11', '10.0.1.12']);
    assert.deepEqual(bench.host.names.client(network?.address ?? '')?.networkIds, ['front']);
    // `settle` makes the immediates. Files, sockets, processes and timers have other types.
    for (const type of ['PROMISE', 'Immediate', 'TickObject', 'Microtask']) resources.delete(type);
    assert.deepEqual([...resources], []);
    await stop(bench, agent);
  }));

test('agent: stopped before its start → the saved tables stay', () =>
  withBench(async (bench) => {
    await stop(bench, await withTask(bench, onOverlay));
    await stop(bench, await bench.agent([]));
    const agent = await bench.agent([]);
    await bench.finish(agent.start());
    // The file omits the fields that are not set.
    assert.deepEqual(agent.tables.tables(), [JSON.parse(JSON.stringify(overlay))]);
    await stop(bench, agent);
  }));

test('agent: stopped at any point of its start → nothing runs afterwards', async () => {
  for (let turns = 0, hasStarted = false; !hasStarted; turns = turns * 2 + 1) {
    const bench = new Bench();
    await stop(bench, await withTask(bench));
    const agent = await bench.agent([]);
    const starting = agent.start().then(() => {
      hasStarted = true;
    });
    for (let turn = 0; turn < turns; turn++) await Promise.resolve();
    const wasLate: boolean = hasStarted;
    await bench.finish(Promise.all([starting, agent.stop().then(() => bench.machine.stop())]));
    hasStarted = wasLate;
    // The daemon ends each start with this call, also if it is stopping.
    await bench.finish(bench.machine.networks.leave());
    const [container] = await bench.runtime.containers.list();
    assert.equal(container?.state, 'running');
    const before = bench.kernel.readCount;
    bench.runtime.end(container.id, 3);
    await bench.clock.advanceAsync(600_000);
    assert.notEqual(agent.tasks()[0]?.status.state, TaskState.FAILED, `after ${turns} turns`);
    assert.equal(bench.kernel.readCount, before, `after ${turns} turns`);
  }
});
