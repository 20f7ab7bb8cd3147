/** The commands that wait until the nodes have confirmed the protections of routes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { lagText } from '#model/edge/lag-text';
import { EdgeNodeStatus, UpdateStatus, UpdateStatusUpdateState } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { type Answer, type Outcome, type RunOptions, shoal } from '../../testing/shoal.ts';

const Spec = {
  Name: 'web',
  Labels: { 'shoal.route': 'a.test', 'shoal.route.users': 'staff' },
  Mode: { Replicated: { Replicas: 0 } },
  TaskTemplate: { ContainerSpec: { Image: 'app' } },
};
const tighter = { ...Spec, Labels: { ...Spec.Labels, 'shoal.route.allow': '192.0.2.1' } };
const service = { ID: 'web', Version: { Index: 1 }, Spec, PreviousSpec: tighter };
const route = { Host: 'a.test', Path: '', ServiceID: 'web', ServiceName: 'web' };
const confirmed: Answer = { body: { Routes: [route] } };
const warning = /warning: a\.test: w1 may still serve it without its newest protections\n/g;

function lagging(Down = false): Answer {
  const LaggingNodes = [{ Hostname: 'w1', Down }];
  return { body: { Routes: [{ ...route, LaggingNodes, Error: lagText('w1') }] } };
}

async function run(
  line: string,
  lists: readonly Answer[],
  options?: RunOptions,
): Promise<Outcome & { readonly looks: number }> {
  const moved = { ServiceName: 'web', Moved: [], CopiedLabels: [], Warnings: [] };
  const answers = {
    'GET /shoal/v1/routes': lists,
    'GET /services': { body: [service] },
    'GET /services/web': { body: service },
    'GET /tasks': { body: [] },
    'GET /nodes': { body: [] },
    'GET /shoal/v1/services/web/history/1': { body: { Spec: tighter } },
    'GET /secrets/staff': { body: { Spec: { Name: 'staff' } } },
    'POST /secrets/create': { body: { ID: 's2' } },
    'POST /services/create': { body: { ID: 'web' } },
    'POST /services/web/update': { body: {} },
    'POST /shoal/v1/services/web/rollback': { body: { Changes: [] } },
    'POST /shoal/v1/routes/move': { body: moved },
  };
  const outcome = await shoal(line.split(' '), { answers, input: 'ann:one', ...options });
  const looks = outcome.seen.filter(({ request }) => request.startsWith('GET /shoal/v1/routes'));
  return { ...outcome, looks: looks.length };
}

for (const line of [
  'service create --no-resolve-image --route a.test --route-users staff app',
  'service create -q --no-resolve-image --route a.test --route-users staff app',
  'service update --route-allow 192.0.2.1 web',
  'service update --label-add team=a web',
  'service rollback web',
  'service rollback --to 1 web',
  'route move a.test web',
  'secret update staff -',
]) {
  test(`${line}: a node lags → waits for it, and warns once if it does not catch up`, async () => {
    const caughtUp = await run(line, [lagging(), lagging(), confirmed]);
    assert.deepEqual([caughtUp.code, caughtUp.looks, caughtUp.err.match(warning)], [0, 3, null]);
    const { code, err } = await run(line, [lagging()]);
    assert.equal(err.match(warning)?.length, 1);
    const changesAccess = /update (--route|staff)|rollback/.test(line);
    assert.equal(code, changesAccess ? 1 : 0);
  });
}

test('protections: slow nodes confirm one after the other → the wait lasts, and succeeds', async () => {
  // Each step takes about 40 s.
  const steps = [3, 2, 1].flatMap((length) => {
    const LaggingNodes = Array.from({ length }, (_, at) => ({ Hostname: `w${at}` }));
    return Array<Answer>(40).fill({ body: { Routes: [{ ...route, LaggingNodes }] } });
  });
  const { code, err } = await run('secret update staff -', [...steps, confirmed]);
  assert.equal(code, 0, err);
  assert.equal((await run('secret update --wait-timeout 5s staff -', steps)).code, 1);
});

test('protections: the advice to start a shoald → only if its node is down', async () => {
  for (const isDown of [false, true]) {
    const { err } = await run('secret update staff -', [lagging(isDown)]);
    assert.equal(err.includes('start or reconnect'), isDown, err);
  }
});

test('protections: a node that is down, Ctrl-C, --detach, a failing list → no wait', async () => {
  const line = 'secret update staff -';
  for (const { looks, err } of [
    await run(line, [lagging(true)]),
    await run(line, [lagging()], { interrupt: true }),
  ]) {
    assert.deepEqual([looks, err.match(warning)?.length], [1, 1]);
  }
  const detached = await run(`${line} -d`, [lagging()]);
  assert.deepEqual([detached.looks, detached.code], [0, 0]);
  const { err, code } = await run(line, [{ status: 503, body: { message: 'no leader' } }]);
  assert.match(err, /cannot check whether all nodes enforce the protections: no leader/);
  assert.equal(code, 1);
});

test('stack deploy and rollback: a node lags → fails only if it has changed who gets in, and rolls nothing back', async (t) => {
  const harness = await Harness.start(new FakeClock());
  t.after(() => harness.stop());
  const { control, store } = harness.backend;
  await store.update((tx) => {
    for (const node of tx.node.all()) tx.update('node', { ...node, description: undefined });
  });
  const { listRoutes } = control;
  t.mock.method(control, 'listRoutes', async (...args: Parameters<typeof listRoutes>) => {
    const list = await listRoutes(...args);
    const laggingNodes = [EdgeNodeStatus.create({ hostname: 'w1', isDown: true })];
    return { ...list, routes: list.routes.map((one) => ({ ...one, laggingNodes })) };
  });
  const deploy = async (tag: number, paths: string, users: string): Promise<number> => {
    const labels = `shoal.route: "a.test:80", shoal.route.deny-paths: "${paths}", shoal.route.users: s_staff`;
    const input = `services: {a: {image: "a:${tag}", deploy: {replicas: 0, labels: {${labels}}}}}
secrets: {staff: {environment: USERS}}`;
    const words = 'stack deploy --resolve-image=never --rollback-on-failure -c - s'.split(' ');
    const options = { socket: harness.socketPath, input, env: { USERS: users } };
    const { code, err } = await shoal(words, options);
    assert.equal(/not all nodes enforce it/.test(err), code === 1, err);
    return code;
  };
  assert.equal(await deploy(1, '/x', 'ann:one'), 0);
  assert.equal(await deploy(2, '/x', 'ann:one'), 0);
  assert.equal(await deploy(2, '/x', 'ann:two'), 1);
  assert.equal(await deploy(2, '/x,/y', 'ann:two'), 1);
  assert.equal((await harness.get('/services/s_a')).Spec.Labels['shoal.route.deny-paths'], '/x,/y');
  // The harness has no orchestrator, which would end the rollback.
  const { updateService } = control;
  t.mock.method(control, 'updateService', async (...args: Parameters<typeof updateService>) => {
    const answer = await updateService(...args);
    const updateStatus = UpdateStatus.create({ state: UpdateStatusUpdateState.ROLLBACK_COMPLETED });
    await store.update((tx) => {
      for (const one of tx.service.all()) tx.update('service', { ...one, updateStatus });
    });
    return answer;
  });
  const words = 'stack rollback --yes --wait-timeout 10s s'.split(' ');
  const back = await shoal(words, { socket: harness.socketPath });
  assert.deepEqual([back.code, /not all nodes enforce it/.test(back.err)], [1, true], back.err);
});
