import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ignoreRejection } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import type { EdgeDesired } from '#machine/edge/types';
import { noCounts } from '#model/edge/traffic-counts';
import { BackendFaultKind, EndpointState } from '#proto/gen/shoal';
import { Task } from '#proto/gen/swarm';
import { EdgeWorld, host, keysPath } from './testing/edge-world.ts';

const ready = { taskId: 't1', state: EndpointState.ENDPOINT_READY };
const { signal } = new AbortController();

async function emptyWorld(t: TestContext): Promise<EdgeWorld> {
  const world = new EdgeWorld();
  t.after(() => world.stop());
  await world.start();
  return world;
}

async function servingWorld(t: TestContext): Promise<EdgeWorld> {
  const world = await emptyWorld(t);
  await world.addService();
  await world.storeCertificate();
  await world.setTasks([ready]);
  await world.clock.advanceAsync(500);
  return world;
}

test('edge: no routes → no call, no file, and tables are confirmed at once', async (t) => {
  const world = await emptyWorld(t);
  await world.setTasks(undefined);
  await world.clock.advanceAsync(600_000);
  assert.deepEqual([world.calls, world.proxy.applyCount, world.memory.paths()], [0, 1, []]);
  assert.equal(world.report().applied.get('gateway'), world.table?.version);
});

test('edge: a route → the proxy gets its task and only its key, which is sealed on disk', async (t) => {
  const world = await servingWorld(t);
  await world.storeCertificate({ host: 'former.test' });
  assert.deepEqual([...(world.proxy.served?.certificates.keys() ?? [])], [host]);
  assert.equal(world.proxy.backendsFor(host)[0]?.taskId, 't1');
  assert.ok(!Buffer.from(world.memory.contentOf(keysPath)).includes('the key'));
  assert.equal(world.node.isUp, true);
});

test('edge: a task drains → the table is confirmed after the proxy has it, with the busy task', async (t) => {
  const world = await servingWorld(t);
  const [before, gate] = [world.table?.version, Promise.withResolvers<void>()];
  const apply = world.proxy.apply.bind(world.proxy);
  t.mock.method(world.proxy, 'apply', (it: EdgeDesired) => gate.promise.then(() => apply(it)));
  world.proxy.busy.add('t1');
  await world.setTasks([{ ...ready, state: EndpointState.ENDPOINT_DRAINING }]);
  const early = world.report().applied.get('gateway');
  gate.resolve();
  await settle();
  assert.equal(early, before);
  assert.equal(world.report().applied.get('gateway'), world.table?.version);
  assert.deepEqual(world.report().busyTasks, ['t1']);
  world.proxy.busy.clear();
  await world.clock.advanceAsync(100);
  assert.deepEqual(world.report().busyTasks, []);
});

test('edge: a database holds the route → the running requests of its ready task are reported', async (t) => {
  const world = await servingWorld(t);
  world.proxy.busy.add('t1');
  assert.deepEqual(world.report().busyTasks, []);
  await world.setTasks([ready], { taskId: 'db', waitMs: 30_000, awaitedIds: ['db'] });
  assert.deepEqual(world.report().busyTasks, ['t1']);
});

/** Lines of /proc/net/tcp6: a listener, and connections to the ports 443 and 5432 of 192.0.2.1. */
const sockets = [
  `   0: ${'0'.repeat(32)}:1F90 ${'0'.repeat(32)}:0000 0A 0`,
  `   1: ${'0'.repeat(32)}:9C40 0000000000000000FFFF0000010200C0:01BB 01 0`,
  `   2: ${'0'.repeat(32)}:9C42 0000000000000000FFFF0000010200C0:1538 01 0`,
].join('\n');

test('edge: the awaited task connects to a site → the proxies know it until the hold runs out', async (t) => {
  const world = await servingWorld(t);
  const task = Task.create({ id: 'old', serviceId: 'db', nodeId: 'n1' });
  await world.store.update((tx) => tx.create('task', task));
  const passed = async (afterMs: number): Promise<unknown> => {
    await world.clock.advanceAsync(afterMs);
    return world.proxy.served?.ownConnections;
  };
  world.kernelFiles.set('/proc/7/net/tcp6', sockets);
  assert.deepEqual(await passed(1_000), []);
  await world.setTasks([ready], { taskId: 'old', waitMs: 30_000, awaitedIds: ['db'] });
  assert.deepEqual(await passed(1_000), [{ serviceId: 'db', port: 40_000, address: '192.0.2.1' }]);
  assert.equal(world.route().expiredHold, undefined);
  assert.deepEqual(await passed(30_000), []);
  await world.setTasks([ready]);
  const { serviceId, waitMs, ageMs = 0 } = world.route().expiredHold ?? {};
  assert.deepEqual([serviceId, waitMs, Math.round(ageMs / 1_000)], ['db', 30_000, 1]);
});

test('edge: a task leaves the table → its requests end, also after a failure or a restart', async (t) => {
  const world = await servingWorld(t);
  const draining = (...ids: string[]): Promise<void> =>
    world.setTasks(ids.map((taskId) => ({ taskId, state: EndpointState.ENDPOINT_DRAINING })));
  const { busy } = world.proxy;
  busy.add('t1').add('t2').add('t3');
  await draining('t1', 't2', 't3');
  await draining('t2', 't3');
  assert.deepEqual([...busy], ['t2', 't3']);
  const fail = (): Promise<void> => Promise.reject(new Error('no answer'));
  t.mock.method(world.proxy, 'endRequestsExcept', fail, { times: 1 });
  await draining('t3');
  await world.clock.advanceAsync(3_000);
  assert.deepEqual([...busy], ['t3']);
  await world.node.stop();
  await draining();
  await world.startNode();
  assert.deepEqual([...busy], []);
});

test('edge: a service loses its last route → its tasks finish their requests', async (t) => {
  const world = await servingWorld(t);
  await world.setTasks([ready, { taskId: 't2', serviceId: 'unrouted' }]);
  world.proxy.busy.add('t1').add('t2');
  await world.setTasks([ready]);
  await world.setTasks([]);
  assert.deepEqual([...world.proxy.busy], ['t2']);
});

test('edge: a reboot without managers → the node serves with its saved keys', async (t) => {
  const world = await servingWorld(t);
  world.isConnected = false;
  await world.node.stop();
  world.proxy.crash();
  await world.startNode();
  assert.equal(world.proxy.served?.certificates.get(host)?.key, 'the key');
});

test('edge: the node is removed → its proxy ends and its keys go, also after a reboot', async (t) => {
  const world = await servingWorld(t);
  world.isConnected = false;
  world.node.dismiss();
  await world.clock.advanceAsync(1_000);
  assert.equal(await world.proxy.isRunning(), false);
  const saved = (await world.memory.mount().read(keysPath)) ?? Buffer.alloc(0);
  assert.ok(!Buffer.from(saved.map((byte) => byte ^ 0xff)).includes('the key'));
  await world.node.stop();
  await world.startNode();
  assert.equal(await world.proxy.isRunning(), false);
});

test('edge: no ready task is in reach → only then does the health check fail', async (t) => {
  const world = await servingWorld(t);
  const failsAfter = async (ms: number): Promise<boolean | undefined> => {
    await world.clock.advanceAsync(ms);
    return world.proxy.served?.isLeaving;
  };
  const far = { ...ready, nodeId: 'far' };
  world.isConnected = false;
  world.node.sessionChanged();
  world.proxy.probeResults.set(80, 'unreachable');
  await world.setTasks([far]);
  assert.equal(await failsAfter(30_000), false, 'no leader, and the task refuses connections');
  world.silentNodes.add('far');
  await world.setTasks([far, { ...ready, taskId: 't2', nodeId: 'near' }]);
  assert.equal(await failsAfter(30_000), false, 'one task is in reach');
  await world.setTasks([far]);
  assert.equal(await failsAfter(10_000), false, 'the leader may yet withdraw the task');
  assert.equal(await failsAfter(10_000), true);
  world.proxy.probeResults.clear();
  assert.equal(await failsAfter(3_000), false, 'only the probes of the tunnel are lost');
  world.proxy.probeResults.set(80, 'unreachable');
  assert.equal(await failsAfter(20_000), true);
  await world.setTasks([]);
  assert.equal(await failsAfter(30_000), false, 'the application is down for all nodes');
});

test('edge: a restart with damaged keys → the proxy keeps its state until the leader calls', async (t) => {
  const world = await servingWorld(t);
  const { served } = world.proxy;
  world.isConnected = false;
  await world.node.stop();
  world.memory.place(keysPath, 'damaged');
  await world.startNode();
  await world.clock.advanceAsync(3_000);
  assert.equal(world.proxy.served, served);
  assert.equal(world.report().applied.has('gateway'), false);
  assert.deepEqual(world.leader.silentNodes(), ['w1']);
  world.isConnected = true;
  await world.clock.advanceAsync(2_000);
  assert.equal(world.report().applied.has('gateway'), true);
  assert.deepEqual(world.leader.silentNodes(), []);
});

test('edge: the session has ended → the former leader changes nothing', async (t) => {
  const world = await servingWorld(t);
  world.isConnected = false;
  world.node.sessionChanged();
  await world.storeCertificate({ key: 'another key' });
  await world.clock.advanceAsync(3_000);
  assert.equal(world.proxy.served?.certificates.get(host)?.key, 'the key');
});

test('edge: the proxy dies and its port is taken → the cause is named until the port is free', async (t) => {
  const world = await servingWorld(t);
  world.proxy.startFailure = 'port 80 is taken by nginx';
  world.proxy.crash();
  await world.clock.advanceAsync(1_000);
  assert.match(world.route().error, /^node w1: port 80 is taken by nginx; no task is ready/);
  assert.equal(world.conditions.all[0]?.summary, 'cannot serve routes');
  await world.storeCertificate({ challenge: { token: 'token', answer: 'answer' } });
  await assert.rejects(world.leader.whenPublished('token', signal), /node w1: port 80 is taken/);
  world.proxy.startFailure = undefined;
  await world.clock.advanceAsync(3_000);
  assert.equal(world.route().error, 'no task is ready: the service has no replicas');
  assert.deepEqual(world.conditions.all, []);
});

test('edge: a container publishes port 443 → the routes name it', async (t) => {
  const world = await servingWorld(t);
  world.takenPorts.push('container old publishes port 443');
  await world.setTasks([ready]);
  assert.match(world.route().error, /^node w1: container old publishes port 443/);
});

test('edge: the proxy leaves out a certificate → only its route has the reason', async (t) => {
  const world = await servingWorld(t);
  world.proxy.problems = [
    { host, message: `the certificate of "${host}" is not served: it is damaged` },
  ];
  await world.setTasks([ready]);
  assert.match(world.route().error, /node w1: the certificate of "shop.test" is not served/);
  assert.doesNotMatch(world.leader.statusOf('n1')?.problem ?? host, /shop/);
});

test('edge: a challenge → published once the proxy answers it; an unknown one times out', async (t) => {
  const world = await servingWorld(t);
  const unknown = ignoreRejection(world.leader.whenPublished('other', signal));
  const answer = world.leader
    .whenPublished('token', signal)
    .then(() => world.proxy.served?.challenges.get('token'));
  await world.storeCertificate({ challenge: { token: 'token', answer: 'answer' } });
  assert.equal(await answer, 'answer');
  await world.clock.advanceAsync(15_000);
  await assert.rejects(unknown, /not confirmed in time by node w1/);
});

test('edge: the constraint excludes the node → its proxy ends and its keys go', async (t) => {
  const world = await servingWorld(t);
  await world.setClusterLabels({ 'shoal.edge.constraint': 'node.hostname==other' });
  await world.clock.advanceAsync(500);
  assert.equal(world.proxy.served, undefined);
  const saved = world.memory.contentOf(keysPath).map((byte) => byte ^ 0xff);
  assert.ok(!Buffer.from(saved).includes('the key'));
  assert.match(world.route().error, /^no node serves routes/);
});

test('edge: the last route goes → the proxy ends and the file goes', async (t) => {
  const world = await servingWorld(t);
  await world.store.update((tx) => tx.remove('service', 'web'));
  await world.setTasks(undefined);
  await world.clock.advanceAsync(500);
  assert.deepEqual([world.proxy.served, world.memory.paths()], [undefined, []]);
});

test('edge: requests, also of a task that has gone → counted by revision, and dropped later', async (t) => {
  const world = await servingWorld(t);
  await world.setTasks([{ ...ready, taskId: 't2', revision: 2 }]);
  const counts = { ...noCounts, requests: 10, errors: 1, latencyMs: 50 };
  world.proxy.addTraffic({ route: host, taskId: 't1', ...counts });
  world.proxy.addTraffic({ route: host, taskId: 't2', ...counts, latencyMs: Number.NaN });
  await world.clock.advanceAsync(2_000);
  const total = { route: host, revision: 1, isCanary: false, ...counts };
  assert.deepEqual(world.leader.totalsOf('web'), [total]);
  assert.equal(world.route().traffic[0]?.meanLatencyMs, 5);
  assert.equal(world.node.totals()[0]?.serviceName, 'web');
  await world.clock.advanceAsync(340_000);
  assert.deepEqual([world.leader.totalsOf('web'), world.route().traffic], [[], []]);
  assert.deepEqual(
    world.node.totals().map(({ revision }) => revision),
    [2],
  );
});

test('edge: requests wait → the leader counts them once, until no node reports them', async (t) => {
  const world = await servingWorld(t);
  await world.setTasks([ready, { ...ready, taskId: 't2' }]);
  for (const taskId of ['t1', 't2']) world.proxy.addTraffic({ route: host, taskId, waiting: 3 });
  await world.clock.advanceAsync(20_000);
  assert.equal(world.leader.totalsOf('web')[0]?.waiting, 6);
  world.proxy.crash();
  await world.clock.advanceAsync(6_000);
  assert.equal(world.leader.totalsOf('web')[0]?.waiting, 0);
});

test('edge: requests wait at a task → it keeps its share while it answers probes, and its requests always', async (t) => {
  const world = await servingWorld(t);
  const { proxy, clock, leader } = world;
  const state = (): unknown => [
    proxy.backendsFor(host).map(({ taskId }) => taskId),
    leader.statusOf('n1')?.faults.map(({ taskId }) => taskId),
  ];
  await world.setTasks([ready, { ...ready, taskId: 't2', routePorts: { [host]: 81 } }]);
  proxy.addTraffic({ route: host, taskId: 't1', requests: 5 });
  await clock.advanceAsync(10_000);
  assert.equal(proxy.probeCount, 0);
  proxy.busy.add('t2');
  proxy.addTraffic({ route: host, taskId: 't2', waiting: 3 });
  await clock.advanceAsync(30_000);
  assert.deepEqual([state(), proxy.probeCount], [[['t1', 't2'], []], 3]);
  for (const result of ['silent', 'unreachable'] as const) {
    proxy.probeResults.set(81, result);
    await clock.advanceAsync(12_000);
    assert.deepEqual([state(), [...proxy.busy]], [[['t1'], ['t2']], ['t2']]);
  }
  proxy.probeResults.clear();
  await clock.advanceAsync(2_000);
  assert.deepEqual(state(), [['t1', 't2'], []]);
});

test('edge: the only task refuses all requests and speaks TLS → reported, and still tried', async (t) => {
  const { proxy, clock, leader } = await servingWorld(t);
  proxy.probeResults.set(80, 'tls');
  proxy.addTraffic({ route: host, taskId: 't1', requests: 1, clientErrors: 1 });
  await clock.advanceAsync(4_000);
  const fault = { taskId: 't1', port: 80, kind: BackendFaultKind.TLS };
  assert.deepEqual([leader.statusOf('n1')?.faults, proxy.backendsFor(host).length], [[fault], 1]);
});
