import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { Endpoint, TaskState, UpdateStatus, UpdateStatusUpdateState } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { makeTask } from '#services/daemon/api/testing/objects';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const words = ['stack', 'deploy', '--resolve-image=never', '-c', '-'];

describe('stack deploy against the checks of the daemon', () => {
  let harness: Harness;
  let folder = '';
  beforeEach(async () => {
    harness = await Harness.start();
    folder = await mkdtemp(join(tmpdir(), 'shoal-stack-'));
    for (const name of ['one', 'two']) await writeFile(join(folder, name), name);
  });
  afterEach(async () => {
    await harness.stop();
    await rm(folder, { recursive: true });
  });

  const deploy = (input: string, ...more: string[]): Promise<Outcome> =>
    shoal([...words, ...more], { socket: harness.socketPath, input });
  const version = (): number => harness.backend.store.version;
  const withData = (kind: string, file: string): string =>
    `services: {a: {image: a, ${kind}s: [k]}}\n${kind}s: {k: {name: k, file: ${folder}/${file}}}`;

  test('files that the daemon refuses → the same errors with and without --dry-run, and no change', async () => {
    await deploy('services: {old: {image: a}}', '-d', 's');
    const before = version();
    const files: readonly (readonly [string, RegExp])[] = [
      ['z: {image: a, networks: [b]}}\nnetworks: {b: {driver: ipvlan}', /ipvlan networks are not/],
      ['y: {image: a, ports: ["80:80"]}, z: {image: a, ports: ["80:81"]}', /in use by .*'s_y'/],
      ['z: {image: a, deploy: {mode: replicated-job, labels: {shoal.schedule: x}}}', /schedule/],
      ['z: {image: a, logging: {options: {max-size: lots}}}', /max-size/],
      ['y_: {image: a}, z_: {image: a}', /service s_y_: .*\n.*service s_z_: /],
      ['z: {image: a, networks: [b_]}}\nnetworks: {b_: {}', /create network s_b_: [^\n]*\n$/],
    ];
    for (const [services, reason] of files) {
      const file = `services: {a: {image: a}, ${services}}`;
      const dry = await deploy(file, '--dry-run', '--prune', 's');
      const real = await deploy(file, '--prune', 's');
      assert.deepEqual([dry.code, real.code, real.out, version()], [1, 1, '', before], file);
      assert.match(dry.err, reason);
      const withoutIds = (text: string): string => text.replace(/\(\w{25}\)/, '');
      assert.equal(withoutIds(real.err), withoutIds(dry.err));
    }
  });

  test('--strict: a second stack gets a name in the config of a proxy → refused, but only once', async () => {
    const edge = `services: {nginx: {image: a, configs: [site]}}
configs: {site: {content: "proxy_pass http://api;"}}`;
    const shop = `services: {api: {image: a, networks: [default, edge_default]}}
networks: {edge_default: {external: true}}`;
    assert.equal((await deploy(edge, '-d', '--strict', 'edge')).code, 0);
    assert.equal((await deploy(shop, '-d', '--strict', 'shop')).code, 0);
    const { code, err } = await deploy(shop, '-d', '--strict', 'staging');
    assert.equal(code, 1);
    assert.match(err, /config edge_site, .* edge_default leads to .*: shop_api, staging_api/);
    assert.equal((await deploy(shop, '-d', 'staging')).code, 1);
    await deploy(shop, '-d', '--yes', 'staging');
    assert.equal((await deploy(shop, '-d', '--strict', 'staging')).code, 0);
    assert.equal((await deploy(edge, '-d', '--strict', 'edge')).code, 0);
  });

  test('--strict: a one-shot without restart → refused with its line, but only once', async () => {
    const file = 'services:\n  seed: {image: a, command: echo seeded}';
    const { code, err } = await deploy(file, '-d', '--strict', 's');
    assert.equal(code, 1);
    assert.match(err, /line 2: services\.seed\.command ends/);
    await deploy(file, '-d', 's');
    assert.equal((await deploy(file, '-d', '--strict', 's')).code, 0);
  });

  test('a network exists with another subnet → a warning; with the same one → none', async () => {
    const file = (subnet: string): string =>
      `services: {a: {image: a}}\nnetworks: {default: {ipam: {config: [{subnet: ${subnet}}]}}}`;
    await deploy(file('10.9.1.0/24'), '-d', 's');
    assert.doesNotMatch((await deploy(file('10.9.1.0/24'), '-d', 's')).err, /another value/);
    assert.match((await deploy(file('10.9.2.0/24'), '-d', 's')).err, /another value of subnet/);
  });

  test('a job gets only a container_name, as after an upgrade → it does not run again', async () => {
    const file = (more: string): string =>
      `services: {a: {image: a, deploy: {mode: replicated-job}, ${more}}}`;
    await deploy(file(''), '-d', 's');
    const before = version();
    const { code, out } = await deploy(file('container_name: seed'), '-d', 's');
    assert.deepEqual([code, out, version()], [0, '', before]);
  });

  test('a port moves to a service that comes first → accepted in the order that works', async () => {
    await deploy('services: {b: {image: a, ports: ["80:80"]}}', '-d', 's');
    const { store } = harness.backend;
    const allocate = (): Promise<unknown> =>
      store.update((tx) => {
        const service = must(tx.service.where('name', 's_b')[0], 'it was deployed');
        const spec = service.spec?.endpoint;
        if (service.endpoint?.spec === spec) return;
        const endpoint = Endpoint.create({ spec, ports: spec?.ports ?? [] });
        tx.update('service', { ...service, endpoint });
      });
    await allocate();
    store.watch(() => void allocate());
    const file = 'services: {a: {image: a, ports: ["80:80"]}, b: {image: a, ports: ["81:80"]}}';
    const moved = await deploy(file, '-d', 's');
    assert.match(moved.out, /^Updating service s_b .*\nCreating service s_a\n$/, moved.err);
  });

  test('--dry-run: other data in a secret → shown, with the services that it updates', async () => {
    await deploy(withData('secret', 'one'), '-d', 's');
    const before = version();
    const { out } = await deploy(withData('secret', 'two'), '--dry-run', 's');
    assert.match(out, /^Updating secret k\n {2}Data: other content\nUpdating service s_a /);
    assert.equal(version(), before);
  });

  for (const kind of ['secret', 'config']) {
    test(`a ${kind} of another stack → refused with other data; used and left there with the same`, async () => {
      await deploy(withData(kind, 'one'), '-d', 'first');
      const before = version();
      const other = await deploy(withData(kind, 'two'), '-d', 'second');
      assert.match(other.err, /k: it belongs to stack first and has other data: give it another/);
      assert.deepEqual([other.code, version()], [1, before]);
      const same = await deploy(withData(kind, 'one'), '-d', 'second');
      assert.match(same.err, /k belongs to stack first and stays there/);
      await shoal(['stack', 'rm', 'second'], { socket: harness.socketPath });
      const { Spec } = await harness.get(`/${kind}s/k`);
      assert.deepEqual([same.code, Object.values(Spec.Labels)], [0, ['first']]);
    });
  }

  test("--prune: an external secret with the stack's label → stays, without a warning", async () => {
    await deploy(withData('secret', 'one'), '-d', 's');
    const file = 'services: {a: {image: a, secrets: [k]}}\nsecrets: {k: {external: true}}';
    const { code, out, err } = await deploy(file, '-d', '--prune', 's');
    assert.deepEqual([code, out, err], [0, '', '']);
  });

  test('--dry-run --format json → a line for each step, and nothing else', async () => {
    await deploy('services: {a: {image: a, user: x}, old: {image: a}}', '-d', 's');
    const flags = ['--prune', '--format', 'json', 's'];
    const { out } = await deploy(withData('config', 'one'), '--dry-run', ...flags);
    const steps = out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    assert.deepEqual(
      steps.map(({ Action, Kind, Name }) => `${Action} ${Kind} ${Name}`),
      ['remove service s_old', 'create config k', 'update service s_a'],
    );
    const change = { Field: 'User', Kind: 'removed', Old: 'x', Text: 'User: removed (was x)' };
    assert.deepEqual(steps[2].Changes[0], change);
    assert.match((await deploy(withData('config', 'one'), ...flags)).err, /needs --dry-run/);
  });

  test('two keys with one name and other data → refused', async () => {
    const configs = `{a: {name: k, file: ${folder}/one}, b: {name: k, file: ${folder}/two}}`;
    const { err } = await deploy(`services: {a: {image: a}}\nconfigs: ${configs}`, '-d', 's');
    assert.match(err, /the files define config k in two ways/);
  });

  test('an unchanged file: its task has failed → exit 1; its update is paused → resumed', async () => {
    const file = (image: string): string => `services: {a: {image: ${image}}}`;
    for (const image of ['one', 'two']) await deploy(file(image), '-d', 's');
    const { store } = harness.backend;
    const service = must(store.view.service.all()[0], 'it was deployed');
    const ended = makeTask(service, 1, TaskState.FAILED, 0);
    await store.update((tx) => tx.create('task', { ...ended, desiredState: TaskState.SHUTDOWN }));
    const failed = await deploy(file('two'), 's');
    assert.deepEqual([failed.code, failed.out], [1, '']);
    assert.match(failed.err, /service s_a: 1 of 1 tasks failed and are not restarted/);
    await store.update((tx) => {
      tx.create('task', { ...makeTask(service, 1, TaskState.RUNNING, 0), id: 'again' });
      const updateStatus = UpdateStatus.create({ state: UpdateStatusUpdateState.PAUSED });
      tx.update('service', { ...service, updateStatus });
    });
    assert.match((await deploy(file('two'), '-d', 's')).err, /A deployment that waits resumes it/);
    const resumed = await deploy(file('two'), 's');
    assert.deepEqual([resumed.code, /^Resuming the update/.test(resumed.out)], [0, true]);
    const { updateStatus, previousSpec } = must(store.view.service.get(service.id), 'it stays');
    assert.deepEqual(
      [updateStatus, previousSpec?.task?.container?.image],
      [undefined, 'one:latest'],
    );
  });
});

describe('stack deploy against a daemon without dry runs', () => {
  const lists = ['services', 'networks', 'secrets', 'configs'];
  const answers = Object.fromEntries(lists.map((list) => [`GET /${list}`, { body: [] }]));

  test('--dry-run → the plan, a note that it is not checked, and no write', async () => {
    const input = 'services: {a: {image: a}}';
    const { code, out, err, seen } = await shoal([...words, '--dry-run', 's'], { answers, input });
    assert.deepEqual([code, out], [0, 'Creating network s_default\nCreating service s_a\n']);
    assert.match(err, /has no dry runs/);
    const writes = seen.map(({ request }) => request).filter((line) => !line.startsWith('GET '));
    assert.deepEqual(writes, ['POST /shoal/v1/dry-runs', 'POST /shoal/v1/anonymous-volumes/check']);
  });

  test('--dry-run of a viewer, who may not start one → the same plan', async () => {
    const refused = { 'POST /shoal/v1/dry-runs': { status: 403, body: { message: 'denied' } } };
    const script = { answers: { ...answers, ...refused }, input: 'services: {a: {image: a}}' };
    const { code, out } = await shoal([...words, '--dry-run', 's'], script);
    assert.deepEqual([code, out], [0, 'Creating network s_default\nCreating service s_a\n']);
  });
});

test('stack deploy --prune: Ctrl-C while it waits → exit 130, and nothing more is removed', async () => {
  const harness = await Harness.start();
  try {
    const socket = harness.socketPath;
    const input = 'services: {a: {image: a, networks: [old]}}\nnetworks: {old: {}}';
    await shoal([...words, '-d', 's'], { socket, input });
    const next = { socket, input: 'services: {a: {image: a}}', interrupt: true };
    assert.equal((await shoal([...words, '--prune', 's'], next)).code, 130);
    assert.equal((await harness.call('GET', '/networks/s_old')).status, 200);
  } finally {
    await harness.stop();
  }
});
