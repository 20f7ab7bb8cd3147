/** Deploying a file again writes nothing, whatever the daemon has filled in or the client reorders. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { TaskState } from '#proto/gen/swarm';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { makeTask } from '#services/daemon/api/testing/objects';
import { runs } from '#test/support/runs';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const one = (...values: readonly unknown[]): fc.Arbitrary<unknown> => fc.constantFrom(...values);
const some = (fields: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<object> =>
  fc.record(fields, { requiredKeys: [], noNullPrototype: true });

const rollout = some({
  parallelism: one(0, 1, 2),
  delay: one('0s', '1s'),
  monitor: one('0s', '5s'),
  failure_action: one('pause', 'continue'),
  max_failure_ratio: one(0, 0.1, 0.123456789),
  order: one('stop-first', 'start-first'),
});
const common = {
  restart_policy: some({
    condition: one('none', 'on-failure'),
    delay: one('0s', '5s'),
    window: one('0s', '9s'),
    max_attempts: one(0, 3),
  }),
  resources: some({
    limits: some({ cpus: one('0', '0.5'), memory: one('0', '64m'), pids: one(0, 9) }),
    reservations: some({ cpus: one('0', '0.1'), memory: one('0', '8m') }),
  }),
  placement: some({
    constraints: one([], ['node.role==worker', 'node.labels.a!=b']),
    preferences: one([], [{ spread: 'node.labels.z' }]),
  }),
  labels: one({}, { a: '' }, { Mode: 'VIP' }),
};
const deploy = fc.oneof(
  some({ ...common, replicas: one(0, 1, 2), update_config: rollout, rollback_config: rollout }),
  some(common).map((more) => ({ ...more, mode: 'global', endpoint_mode: 'vip' })),
  some({ ...common, replicas: one(1, 3) }).map((more) => ({ ...more, mode: 'replicated-job' })),
  some(common).map((more) => ({ ...more, mode: 'global-job' })),
  one({ mode: 'replicated-job', labels: { 'shoal.schedule': '0 3 * * *' } }),
);
const bind = { type: 'bind', source: '/a', target: '/a' };
const service = some({
  image: one('a', 'a:latest', 'library/a', 'docker.io/library/a:1', 'index.docker.io/b/a'),
  command: one([], [''], 'sleep 1'),
  environment: one({}, { B: '', A: null }),
  labels: one({}, { a: '' }),
  ...{ init: fc.boolean(), tty: fc.boolean(), read_only: fc.boolean(), oom_score_adj: one(0, 5) },
  stop_grace_period: one('0s', '10s'),
  healthcheck: one({}, { disable: true }, { test: 'true', interval: '0s', retries: 0 }),
  logging: one({}, { driver: 'json-file' }, { options: { 'max-size': '1m' } }),
  ...{ dns: one([], ['1.1.1.1']), extra_hosts: one([], ['b:1.1.1.1', 'a:1.1.1.2']) },
  ...{ cap_add: one([], ['net_admin', 'ALL']), group_add: one([], ['b', 'a']) },
  ...{ ulimits: one({}, { nproc: 0, core: 1 }), sysctls: one({}, { 'net.core.somaxconn': 0 }) },
  shm_size: one(0, '1m'),
  security_opt: one(['no-new-privileges'], ['no-new-privileges:false']),
  ports: fc.subarray<unknown>([
    ...['80', '81/udp', '0.0.0.0:8080:82', '127.0.0.1:8081:83', '[::]:8082:84'],
    { target: 85, published: 0, mode: 'host', protocol: 'TCP' },
  ]),
  volumes: fc.subarray<unknown>([
    { ...bind, consistency: 'default', bind: { propagation: 'rprivate' }, read_only: false },
    { type: 'tmpfs', target: '/t', tmpfs: { size: 0, mode: 0 } },
    { type: 'volume', source: 'data', target: '/v', volume: { nocopy: false } },
    ...['/anonymous', '/b:/b:cached'],
  ]),
});

describe('an unchanged file', () => {
  let harness: Harness;
  before(async () => {
    harness = await Harness.start();
  });
  after(() => harness.stop());

  const run = (input: string, ...words: string[]): Promise<Outcome> =>
    shoal(['stack', ...words, 's'], { socket: harness.socketPath, input });
  const deployFile = (input: string, ...flags: string[]): Promise<Outcome> =>
    run(input, 'deploy', '-d', '--resolve-image=never', '-c', '-', ...flags);
  /** As `docker stack deploy`, which updates every service. */
  const sendAgain = async (change: (spec: Loose) => void = () => {}): Promise<void> => {
    const { Version, Spec } = await harness.get('/services/s_a');
    change(Spec);
    const path = `/services/s_a/update?version=${Version.Index}`;
    assert.equal((await harness.call('POST', path, { body: Spec })).status, 200);
  };

  test('any settings, deployed again by either client → no new spec, and at most one write', async () => {
    const { store } = harness.backend;
    await fc.assert(
      fc.property(service, deploy, async (settings, deploy) => {
        const a = { image: 'a', ...settings, deploy };
        const file = JSON.stringify({ services: { a }, volumes: { data: {} } });
        await run('', 'rm');
        // Some settings need consent, such as start-first with a folder, but only once.
        const first = await deployFile(file, '--yes');
        assert.equal(first.code, 0, first.err);
        const { version } = store;
        const again = await deployFile(file);
        assert.deepEqual([again.code, again.out], [0, ''], again.err);
        assert.equal(store.version, version);
        const [before] = store.view.service.all();
        // The first repetition is noted, so that Docker's clients see it in `PreviousSpec`.
        await sendAgain(({ EndpointSpec, TaskTemplate: { ContainerSpec } }) => {
          const { Mounts, Ulimits, Env, Hosts } = ContainerSpec;
          for (const list of [EndpointSpec.Ports, Mounts, Ulimits, Env, Hosts]) list?.reverse();
        });
        await sendAgain();
        const [after] = store.view.service.all();
        const noted = { meta: undefined, repeatedSpecVersion: undefined };
        assert.deepEqual({ ...after, ...noted }, { ...before, ...noted });
        assert.equal(store.version, version + 1);
      }),
      { seed: 1, numRuns: runs(120) },
    );
  });

  test('a job whose run has failed, sent again by the docker client → runs again', async () => {
    await run('', 'rm');
    await deployFile('services: {a: {image: a, deploy: {mode: replicated-job}}}');
    const { store } = harness.backend;
    const task = makeTask(must(store.view.service.all()[0], 'deployed'), 0, TaskState.FAILED, 0);
    await store.update((tx) => tx.create('task', { ...task, desiredState: TaskState.SHUTDOWN }));
    await sendAgain();
    assert.equal((await harness.get('/services/s_a')).JobStatus.JobIteration.Index, 1);
  });
});
