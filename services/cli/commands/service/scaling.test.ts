/** The commands against the real API and control handlers, without the leader's loops. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { AutoscaleStatus, type Service } from '#proto/gen/swarm';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { type Outcome, shoal } from '../../testing/shoal.ts';

let api: Harness;
const create = 'service create -d --no-resolve-image';
const policy = '--replicas-min 2 --replicas-max 10 --scale-cpu 70%';

function run(line: string, input = ''): Promise<Outcome> {
  return shoal(line.split(' '), { socket: api.socketPath, input });
}

async function ok(line: string, input = ''): Promise<string> {
  const { code, out, err } = await run(line, input);
  assert.equal(code, 0, err);
  return out;
}

function stored(name: string): Service {
  return must(api.backend.store.view.service.where('name', name)[0], 'the service exists');
}

async function autoscaleTo(name: string, replicas: number): Promise<void> {
  const autoscale = AutoscaleStatus.create({ replicas, problem: 'a problem' });
  await api.backend.store.update((tx) => tx.update('service', { ...stored(name), autoscale }));
}

async function replicasAfter(line: string, name: string): Promise<number> {
  await ok(line);
  return (await api.get(`/services/${name}`)).Spec.Mode.Replicated.Replicas;
}

describe('scaling commands', () => {
  before(async () => {
    api = await Harness.start();
  });
  after(() => api.stop());

  test('updates and rollbacks → keep the live count, which stays out of the stored spec', async () => {
    assert.equal(await replicasAfter(`${create} --name a ${policy} nginx`, 'a'), 2);
    await autoscaleTo('a', 7);
    assert.match(await ok('service ls'), / 0\/7 \(auto 2-10\) /);
    assert.match(await ok('service inspect --pretty a'), /2 to 10 replicas\n Problem:\s+a problem/);
    assert.equal(await replicasAfter('service update -d --env-add A=1 a', 'a'), 7);
    assert.deepEqual(stored('a').spec?.replicated, stored('a').previousSpec?.replicated);
    assert.equal(await replicasAfter('service rollback -d a', 'a'), 7);
    assert.equal(await replicasAfter('service update -d --replicas-max 5 a', 'a'), 5);
    assert.equal(await replicasAfter('service update -d --no-autoscale a', 'a'), 5);
    assert.deepEqual(
      [stored('a').autoscale, stored('a').spec?.annotations?.labels],
      [undefined, {}],
    );
    assert.equal(await replicasAfter('service rollback -d a', 'a'), 5);
  });

  test('scale → refused, or ignored with a warning for other clients; zero stops', async () => {
    await ok(`${create} --name b ${policy} nginx`);
    assert.match((await run('service scale -d b=4')).err, /"--no-autoscale --replicas 4"/);
    const { Spec, Version } = await api.get('/services/b');
    await autoscaleTo('b', 7);
    const body = { ...Spec, Mode: { Replicated: { Replicas: 4 } } };
    const { value } = await api.call('POST', `/services/b/update?version=${Version.Index}`, {
      body,
    });
    assert.match((value as Loose).Warnings[0], /between 2 and 10 replicas: it has 7, not 4/);
    assert.equal(await replicasAfter('service scale -d b=0', 'b'), 0);
    assert.equal(await replicasAfter('service scale -d b=4', 'b'), 4);
  });

  test('the same stack file again → no update', async () => {
    const labels = '{shoal.scale.max: 9, shoal.scale.cpu: 70%}';
    const file = `services: {web: {image: nginx, deploy: {replicas: 2, labels: ${labels}}}}`;
    const deploy = 'stack deploy --detach --resolve-image never -c - s';
    await ok(deploy, file);
    await autoscaleTo('s_web', 7);
    const scaled = stored('s_web');
    await ok(deploy, file);
    assert.equal(stored('s_web'), scaled);
  });

  const refusals: [string, RegExp][] = [
    ['--scale-cpu 70%', /needs a maximum/],
    ['--replicas-max 3', /needs a measure of the load/],
    [`${policy} --replicas-min 11`, /11 is above the maximum of 10/],
    [`${policy} --replicas-min 0`, /"0" is not a whole number from 1/],
    [`${policy} --scale-cpu 0.7`, /"0.7" is not a percentage/],
    [`${policy} --scale-cpu 190% --reserve-cpu 1 --limit-cpu 2`, /use at most 180%/],
    [`${policy} --scale-query up`, /--scale-target/],
    [`${policy} --scale-query up --scale-target 0`, /not a positive number/],
    [`${policy} --scale-warmup 5`, /invalid duration.*shoal.scale.warmup/],
    [`${policy} --mode global`, /this one is global/],
    ['--label shoal.scale.maximum=3', /unknown label/],
    ['--label shoal.rebalance=true', /not auto or manual/],
    ['--rebalance auto --mount src=data,dst=/data', /data of volume data behind/],
  ];
  for (const [flags, message] of refusals) {
    test(`create ${flags} → refused`, async () => {
      assert.match((await run(`${create} ${flags} nginx`)).err, message);
    });
  }

  test('the Prometheus URL → is checked, and survives a client that sends no labels', async () => {
    const update = 'swarm update --prometheus-url=';
    assert.match((await run(`${update}p.test:9090`)).err, /write http:/);
    assert.match((await run(`${update}http://u:p@p.test`)).err, /--prometheus-secret/);
    await ok(`${update}http://p.test`);
    const { Spec, Version } = await api.get('/swarm');
    await api.call('POST', `/swarm/update?version=${Version.Index}`, {
      body: { ...Spec, Labels: {} },
    });
    assert.deepEqual((await api.get('/swarm')).Spec.Labels, {
      'shoal.prometheus.url': 'http://p.test',
    });
    await ok(update);
    assert.deepEqual((await api.get('/swarm')).Spec.Labels, {});
  });

  test('rebalance → starts the services that can move, names the others, and cancels', async () => {
    await ok(`${create} --name c nginx`);
    await ok(`${create} --name d --mode global nginx`);
    assert.match((await run('service rebalance --dry-run c')).err, /nothing to move/);
    assert.match((await run('service rebalance --cancel c')).err, /is not being rebalanced/);
    assert.match((await run('service rebalance --parallelism 17 c')).err, /at most 16/);
    const { code, out, err } = await run('service rebalance -d --parallelism 3 d c');
    assert.deepEqual([code, out, stored('c').rebalance?.parallelism], [1, 'c\n', 3]);
    assert.match(err, /service d cannot be rebalanced: .* global/);
    await ok('service rebalance --cancel c');
    assert.equal((await api.get('/services/c')).RebalanceStatus.State, 'cancelled');
  });

  test('rebalance fails → shows the progress, then exits with the reason', async () => {
    const Moves = [{ Slot: 2, FromNodeID: 'n1', ToNodeID: 'n2' }];
    const statuses = [
      { State: 'running', Moves },
      { State: 'failed', Moved: 1, Message: 'no image' },
    ];
    const answers = {
      'GET /nodes': { body: [{ ID: 'n1', Description: { Hostname: 'm1' } }] },
      'POST /shoal/v1/services/web/rebalance': { body: {} },
      'GET /services/web': statuses.map((RebalanceStatus) => ({
        body: { Spec: { Name: 'web' }, RebalanceStatus },
      })),
    };
    const { code, err } = await shoal(['service', 'rebalance', 'web'], { answers });
    assert.equal(code, 1);
    assert.match(err, /\(moving web.2 from m1 to n2\)\n.*1 task moved, but no image/);
  });
});
