import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { putDeployment, storedDeployments } from '#manager/state/history/records';
import { ImageLocation } from '#proto/gen/shoal';
import { DeploymentState } from '#proto/gen/swarm';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { makeImage } from '#services/daemon/api/testing/objects';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const compose = `
services:
  web: {build: {context: app, args: [V]}}
  worker: {build: {context: app, args: [V]}, image: r.test/worker}
  cron: {image: r.test/worker}
  extra: {build: missing, profiles: [extra]}
`;
const digestOf = (text: string): string =>
  `sha256:${createHash('sha256').update(text).digest('hex')}`;
const inRegistry = digestOf('registry');

describe('stack deploy with builds', () => {
  let harness: Harness;
  let folder = '';
  /** The argument V of each build. The image depends on nothing else, except that of a part. */
  let built: string[] = [];

  beforeEach(async () => {
    harness = await Harness.start();
    folder = await mkdtemp(join(tmpdir(), 'shoal-stack-'));
    await mkdir(join(folder, 'app'));
    await writeFile(join(folder, 'app', 'Dockerfile'), 'FROM scratch');
    await writeFile(join(folder, 'compose.yml'), compose);
    built = [];
    const { backend } = harness;
    const remote = { mediaType: '', digest: inRegistry, sizeBytes: 1, platforms: [] };
    backend.registries = { ...backend.registries, resolve: async () => remote };
    backend.builds.build = async ({ args, tags }) => {
      const version = args.get('V') ?? `part ${built.length}`;
      built.push(version);
      if (version === 'broken') throw new ShoalError('invalid_argument', 'the step failed');
      const facts = { digest: '', configDigest: digestOf(`id ${version}`) };
      const images = tags.map((tag) =>
        makeImage(tag, 'a', { ...facts, targetDigest: digestOf(version) }),
      );
      backend.runtime.imageFacts = [...backend.runtime.imageFacts, ...images];
      return facts.configDigest;
    };
  });
  afterEach(async () => {
    await harness.stop();
    await rm(folder, { recursive: true });
  });

  const deploy = (V: string, ...flags: string[]): Promise<Outcome> =>
    shoal(['stack', 'deploy', '--detach', '-c', join(folder, 'compose.yml'), ...flags, 'shop'], {
      socket: join(harness.directory, 'docker.sock'),
      env: { V, HOME: folder },
    });
  const images = async (): Promise<string[]> =>
    (await harness.get('/services'))
      .map(({ Spec }: Loose) => Spec.TaskTemplate.ContainerSpec.Image)
      .sort();
  const pinned = (worker: string, web = worker): string[] => [
    `r.test/worker:latest@${worker}`,
    `r.test/worker:latest@${worker}`,
    `shop-web:latest@${web}`,
  ];

  test('--build → one build, pinned although the registry has the names; again → no update', async () => {
    const first = await deploy('1', '--build');
    assert.equal(first.code, 0, first.err);
    assert.match(first.out, /^Building image shop-web, r.test\/worker of services web, worker\n/);
    assert.deepEqual([built, await images()], [['1'], pinned(digestOf('1'))]);
    assert.doesNotMatch((await deploy('1', '--build')).out, /Updating/);
    await deploy('2', '--build', '--resolve-image=never');
    assert.deepEqual(await images(), pinned(digestOf('2')));
  });

  test('a part → built once, and its services keep that image until --rebuild-parts', async () => {
    const secrets = 'secrets: {db-password: &s !override {environment: V}, admin-password: *s}';
    // The harness has a manager that knows no checks.
    const members = 'db: &m {labels: !reset null}, etcd: *m';
    const write = (services: string): Promise<void> =>
      writeFile(
        join(folder, 'compose.yml'),
        `include: [shoal:postgres-17]\nservices: {${members}, ${services}}\n${secrets}`,
      );
    const ofBuilds = (...numbers: number[]): string[] =>
      numbers.map((number) => `shoal-postgres:17@${digestOf(`part ${number}`)}`).sort();
    await write('dump: {profiles: [dump], volumes: !reset null}');
    assert.match((await deploy('1')).err, /shoal-postgres:17, which no node has: add --build/);
    for (const flags of [['--build'], ['--build'], []]) {
      const { code, err } = await deploy('1', ...flags);
      assert.deepEqual([code, built.length, await images()], [0, 1, ofBuilds(0, 0)], err);
    }
    await write('dump: {volumes: !reset null}');
    await deploy('1', '--build');
    assert.deepEqual(await images(), ofBuilds(0, 0, 1));
    assert.match((await deploy('1', '--rebuild-parts')).err, /needs --build/);
    await deploy('1', '--build', '--rebuild-parts');
    assert.deepEqual(await images(), ofBuilds(2, 2, 2));
  });

  test('earlier images are gone → the history says how far a rollback reaches, if at all', async () => {
    const { backend } = harness;
    const reachWithout = async (version: string): Promise<string> => {
      backend.resolveImage = async (name) =>
        ImageLocation.create({ isAbsent: name.endsWith(digestOf(version)) });
      return (await shoal(['stack', 'history', 'shop'], { socket: harness.socketPath })).err;
    };
    for (const version of ['1', '2']) await deploy(version, '--build');
    assert.equal(await reachWithout('0'), '');
    assert.match(await reachWithout('1'), /reaches back to deployment 2/);
    await backend.store.update((tx) => {
      for (const record of storedDeployments(tx, 'shop').filter(({ number }) => number === 2))
        putDeployment(tx, { ...record, state: DeploymentState.FAILED });
    });
    assert.match(await reachWithout('1'), /No rollback is possible/);
  });

  test('a build fails → the swarm stays as it was', async () => {
    const { code, err } = await deploy('broken', '--build');
    assert.equal(code, 1);
    assert.match(err, /failed to build image shop-web, .*: the step failed/);
    assert.deepEqual(await images(), []);
    assert.doesNotMatch(JSON.stringify(await harness.get('/networks')), /shop_default/);
  });

  test('the daemon would refuse the stack → nothing is built', async () => {
    await writeFile(join(folder, 'compose.yml'), `${compose}networks: {default: {external: true}}`);
    assert.deepEqual([(await deploy('1', '--build')).code, built], [1, []]);
  });

  test('no --build → the built image, or advice; a named image comes from its registry', async () => {
    const missing = await deploy('1');
    assert.equal(missing.code, 1);
    assert.match(missing.err, /line 3: services.web.build .* shop-web, which no node has: add --b/);
    assert.deepEqual(await images(), []);
    await deploy('1', '--build');
    assert.equal((await deploy('2')).code, 0);
    assert.deepEqual([built, await images()], [['1'], pinned(inRegistry, digestOf('1'))]);
  });

  test('--dry-run --build as an operator → refused, as the deployment is', async () => {
    const answers = { 'GET /shoal/v1/whoami': { body: { Role: 'operator' } } };
    const words = ['deploy', '--build', '--dry-run', '-c', join(folder, 'compose.yml'), 'shop'];
    const { code, err } = await shoal(['stack', ...words], { answers, env: { V: '1' } });
    assert.equal(code, 1);
    assert.match(err, /--build needs the role admin: ask an admin/);
  });

  test('--dry-run --build → names the builds and checks their contexts, but builds nothing', async () => {
    const { code, out } = await deploy('1', '--build', '--dry-run');
    assert.equal(code, 0);
    assert.match(out, /^Building image shop-web.*Creating service shop_web\n/s);
    const other = await deploy('1', '--build', '--dry-run', '--profile', 'extra');
    assert.match(other.err, /image shop-extra of service extra: .*missing is not a directory/);
    assert.deepEqual([built, await images()], [[], []]);
  });
});
