import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const compose = `
services:
  web:
    image: nginx:1
    ports: ["8080:80"]
    configs: [conf]
    secrets: [key]
    environment: {GREETING: "\${GREETING:-hello}"}
    networks: [front, default]
    deploy: {replicas: 2, update_config: {parallelism: 0}}
  import:
    image: importer
    deploy: {mode: replicated-job, replicas: 3}
  agent:
    image: agent
    deploy: {mode: global}
    volumes: ["data:/data", "/var/run:/run:ro"]
    healthcheck: {test: "true", interval: 5s}
networks:
  front: {attachable: true}
volumes: {data: }
configs:
  conf: {file: conf.txt}
secrets:
  key: {file: key.txt}
`;

describe('stack deploy', () => {
  let harness: Harness;
  let folder = '';
  beforeEach(async () => {
    harness = await Harness.start();
    folder = await mkdtemp(join(tmpdir(), 'shoal-stack-'));
    await write('compose.yml', compose);
    await write('conf.txt', 'one');
    await write('key.txt', 'secret');
  });
  afterEach(async () => {
    await harness.stop();
    await rm(folder, { recursive: true });
  });

  const write = (name: string, text: string) => writeFile(join(folder, name), text);
  const run = (...words: string[]): Promise<Outcome> =>
    shoal(['stack', ...words], { socket: join(harness.directory, 'docker.sock') });
  const deploy = (...flags: string[]): Promise<Outcome> => {
    const file = join(folder, 'compose.yml');
    return run('deploy', '--detach', '--resolve-image=never', ...flags, '-c', file, 'shop');
  };
  const specOf = async (name: string): Promise<Loose> =>
    ((await harness.call('GET', `/services/${name}`)).value as Loose).Spec;

  test('twice → creates every object once, in the order of use', async () => {
    const first = await deploy();
    assert.deepEqual([first.code, first.err], [0, '']);
    assert.deepEqual(first.out.trim().split('\n'), [
      'Creating network shop_default',
      'Creating network shop_front',
      'Creating secret shop_key',
      'Creating config shop_conf',
      'Creating service shop_agent',
      'Creating service shop_import',
      'Creating service shop_web',
    ]);
    const second = await deploy();
    assert.deepEqual([second.code, second.out, second.err], [0, '', '']);
    assert.equal((await run('ls')).out, 'NAME      SERVICES\nshop      3\n');
    const removed = await run('rm', 'shop');
    assert.deepEqual([removed.code, removed.err], [0, '']);
  });

  test('a schedule with a step from a start → stored as a range, and then unchanged', async () => {
    const labels = 'labels: {shoal.schedule: " 5/15 * * * * "}';
    await write('compose.yml', compose.replace('replicas: 3', labels));
    await deploy();
    assert.equal((await specOf('shop_import')).Labels['shoal.schedule'], '5-59/15 * * * *');
    assert.equal((await deploy()).out, '');
  });

  test('one service differs → updates only that one', async () => {
    await deploy();
    await write('compose.yml', compose.replace('replicas: 2', 'replicas: 5'));
    assert.match((await deploy()).out, /^Updating service shop_web \(id: \w+\)\n$/);
    assert.equal((await specOf('shop_web')).Mode.Replicated.Replicas, 5);
  });

  test('other data in a config and a secret → replaced under the same name, and the service is updated', async () => {
    await deploy();
    await write('conf.txt', 'two');
    await write('key.txt', 'other');
    const changed = await deploy();
    assert.equal(changed.code, 0, changed.err);
    assert.match(
      changed.out,
      /^Updating secret shop_key\nUpdating config shop_conf\nUpdating service shop_web /,
    );
    const { Configs, Secrets } = (await specOf('shop_web')).TaskTemplate.ContainerSpec;
    assert.deepEqual(
      [Configs[0].ConfigName, Configs[0].File.Name, Secrets[0].SecretName],
      ['shop_conf', 'conf', 'shop_key'],
    );
    assert.equal((await deploy()).out, '');
    // `docker stack deploy` sends the same file's data to the object with the plain name.
    const { Version, Spec } = await harness.get('/configs/shop_conf');
    const path = `/configs/shop_conf/update?version=${Version.Index}`;
    assert.equal((await harness.call('POST', path, { body: Spec })).status, 200);
    const removed = await run('rm', 'shop');
    assert.match(removed.out, /Removing config shop_conf\nRemoving config shop_conf\.v1\n/);
  });

  test('--dry-run → prints the steps of a deployment and changes nothing', async () => {
    const planned = await deploy('--dry-run');
    assert.match(planned.err, /^Nothing was changed/);
    assert.equal((await run('ls')).out, 'NAME      SERVICES\n');
    const steps = (text: string): string => text.replace(/^( {2}.*|Creating volume .*)\n/gm, '');
    assert.match(planned.out, /^Creating volume shop_data$/m);
    assert.equal(steps(planned.out), (await deploy()).out);
    await write('conf.txt', 'second');
    const changed = compose.replace('replicas: 2', 'replicas: 3').replace('hello}', 'secret}');
    await write(
      'compose.yml',
      changed.replace('8080:80', '81:80').replace('key: {', 'key: {labels: {a: b}, '),
    );
    const update = await deploy('--dry-run');
    assert.deepEqual(
      update.out
        .replace(/ \(id: \w+\)/, '')
        .trimEnd()
        .split('\n'),
      [
        'Updating secret shop_key',
        '  Labels.a: b (new)',
        'Updating config shop_conf',
        '  Data: 3B → 6B, other content',
        'Creating volume shop_data',
        'Updating service shop_web',
        '  Configs.conf.Version: other data',
        '  EndpointSpec.Ports.8080:80/tcp: removed (was Protocol=tcp TargetPort=80 PublishedPort=8080 PublishMode=ingress)',
        '  EndpointSpec.Ports.81:80/tcp: Protocol=tcp TargetPort=80 PublishedPort=81 PublishMode=ingress (new)',
        '  Replicas: 2 → 3',
        '  Env.GREETING: another value',
      ],
    );
    await write('compose.yml', 'services: {web: {image: "nginx:1"}}');
    const flags = ['--dry-run', '--prune', '--resolve-image=never'];
    const pruned = await run('deploy', ...flags, '-c', join(folder, 'compose.yml'), 'shop');
    assert.match(pruned.out, /^Removing service shop_agent\n/);
    assert.match(pruned.out, /\nRemoving config shop_conf\nRemoving network shop_front\n$/);
    assert.match((await deploy('--dry-run')).err, /removed with --prune: service shop_agent, /);
    assert.match((await run('ls')).out, /shop +3\n/);
  });

  test('a port with an address → kept by updates of the docker client, removed with the file', async () => {
    const portsOf = async () => (await specOf('shop_web')).EndpointSpec.Ports[0].HostIP;
    await write('compose.yml', compose.replace('8080:80', '127.0.0.1:8080:80'));
    await deploy();
    assert.equal(await portsOf(), '127.0.0.1');
    const { ID, Version, Spec } = await harness.get('/services/shop_web');
    delete Spec.EndpointSpec.Ports[0].HostIP;
    const path = `/services/${ID}/update?version=${Version.Index}`;
    assert.equal((await harness.call('POST', path, { body: Spec })).status, 200);
    assert.equal(await portsOf(), '127.0.0.1');
    await write('compose.yml', compose);
    await deploy();
    assert.equal(await portsOf(), undefined);
  });

  test('--env-file and --profile → fill in variables and add services; unset variables are named', async () => {
    await write('compose.yml', 'services: {a: {image: "a:$TAG"}, b: {image: b, profiles: [p]}}');
    await write('.env', 'TAG="2" # two');
    const file = join(folder, 'compose.yml');
    const without = await run('config', '-c', file);
    assert.match(without.err, /count as empty: TAG \(--env-file .*\.env reads more\)/);
    assert.match(without.err, /^service b is left out: no --profile names one of its profiles$/m);
    const both = await run('config', '-c', file, '--env-file', join(folder, '.env'), '--profile=p');
    assert.equal(both.out, 'services:\n  a:\n    image: a:2\n  b:\n    image: b\n');
    assert.equal(both.err, '');
  });

  test('--prune: objects are no longer in the file → removed once no rollback needs them; without it → stay', async () => {
    await deploy();
    await write('compose.yml', 'services: {web: {image: "nginx:1"}}');
    const pruned = await deploy('--prune');
    assert.match(
      pruned.out,
      /^Removing service shop_agent\nRemoving service shop_import\nUpdating .*\n$/,
    );
    assert.match(pruned.err, /^config shop_conf stays until the next deployment, for a rollback$/m);
    assert.doesNotMatch((await deploy()).out, /Removing/);
    assert.equal(
      (await deploy('--prune')).out,
      'Removing secret shop_key\nRemoving config shop_conf\nRemoving network shop_front\n',
    );
  });

  test('a service is refused → names it and changes nothing; repeated with a mended file → finishes', async () => {
    await write('compose.yml', compose.replace('8080:80', '8080:80", "8080:81'));
    const failed = await deploy();
    assert.equal(failed.code, 1);
    assert.match(
      failed.err,
      /^Nothing was changed.\nError: failed to create service shop_web: .*8080/,
    );
    assert.equal(failed.out, '');
    await write('compose.yml', compose);
    const mended = await deploy();
    assert.deepEqual([mended.code, mended.out.match(/^Creating /gm)?.length], [0, 7], mended.err);
  });

  test('external objects are missing → all are named, nothing is created', async () => {
    await write(
      'compose.yml',
      'services: {web: {image: a, networks: [out], secrets: [s]}}\n' +
        'networks: {out: {external: true}}\nsecrets: {s: {external: true}}',
    );
    const failed = await deploy();
    assert.match(failed.err, /secret not found: s is declared as external: create it with /);
    assert.match(failed.err, /network "out" is declared as external, but could not be found/);
    assert.equal(failed.out, '');
  });

  test('config → one file that leads to the same stack', async () => {
    await deploy();
    const merged = await run('config', '-c', join(folder, 'compose.yml'));
    assert.equal(merged.code, 0, merged.err);
    await write('compose.yml', merged.out);
    const again = await deploy();
    assert.deepEqual([again.code, again.out, again.err], [0, '', '']);
  });
});

test("--with-registry-auth → sends the login of the image's registry; unreadable stores are refused", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-stack-'));
  const config = join(folder, 'config.json');
  const auth = Buffer.from('me:a:b').toString('base64');
  await writeFile(config, JSON.stringify({ auths: { 'registry.test:5000': { auth } } }));
  const body: unknown[] = [];
  const answers = {
    ...Object.fromEntries(
      ['services', 'networks', 'secrets', 'configs'].map((kind) => [`GET /${kind}`, { body }]),
    ),
    'POST /networks/create': { body: { Id: 'n1' } },
    'POST /services/create': { body: { ID: 's1' } },
  };
  const flags = ['-d', '--resolve-image=never', '--with-registry-auth', '-c', '-'];
  const options = {
    answers,
    env: { DOCKER_CONFIG: folder },
    input: 'services: {a: {image: "registry.test:5000/a"}, b: {image: b}}',
  };
  const run = await shoal(['stack', 'deploy', ...flags, 's'], options);
  assert.equal(run.code, 0, run.err);
  const sent = run.seen.filter(({ request }) => request === 'POST /services/create');
  const logins = sent.map(({ headers }) => String(headers['x-registry-auth'] ?? ''));
  const login = { username: 'me', password: 'a:b', serveraddress: 'registry.test:5000' };
  assert.deepEqual(JSON.parse(Buffer.from(logins[0] ?? '', 'base64url').toString()), login);
  assert.equal(logins[1], '');
  await writeFile(config, '{"credsStore": "absent"}');
  const refused = await shoal(['stack', 'deploy', ...flags, 's'], options);
  assert.match(refused.err, /docker-credential-absent is not in the PATH/);
  await rm(folder, { recursive: true });
});

test('stack deploy: no file, or an unknown --resolve-image → refused', async () => {
  assert.match((await shoal(['stack', 'deploy', 'a'])).err, /Specify a Compose file/);
  const wrong = await shoal(['stack', 'deploy', '--resolve-image', 'x', '-c', '-', 'a']);
  assert.match(wrong.err, /Invalid option x for flag --resolve-image/);
});

test('stack deploy: a network of the former stack is being removed → waits for that first', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-stack-'));
  t.after(() => rm(folder, { recursive: true }));
  const file = join(folder, 'compose.yml');
  await writeFile(file, 'services: {web: {image: nginx}}');
  const gone = { status: 404, body: { message: 'network shop_default not found' } };
  const going = { status: 404, body: { message: `${gone.body.message}: it is being removed` } };
  const asked = 'GET /networks/shop_default';
  const waitsOf = async (answers: readonly (typeof gone)[]): Promise<number> => {
    const words = ['stack', 'deploy', '--detach', '-c', file, 'shop'];
    const { seen, err } = await shoal(words, { answers: { [asked]: answers } });
    assert.equal(/Waiting for the removal of network shop_default/.test(err), answers[0] === going);
    const before = seen.findIndex(({ request }) => request.startsWith('POST'));
    return seen.slice(0, before).filter(({ request }) => request === asked).length;
  };
  assert.equal(await waitsOf([gone]), 1);
  assert.equal(await waitsOf([going, going, going, gone]), 4);
});
