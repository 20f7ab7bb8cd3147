/** Images from an open registry, from one with a password, and without any reachable registry. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { type CommandResult, mustRun, run } from '../support/command.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const open = '10.77.0.254:5000';
const locked = '10.77.0.254:5001';
const limited = '127.0.0.1:5055';
const root = join(import.meta.dirname, '..', '..', '..');

/** Runs `shoal` on m1 for a user who has logged in to the registries with this password. */
function shoalWith(password: string, ...args: readonly string[]): Promise<CommandResult> {
  const folder = join(lab.directory, 'logins');
  mkdirSync(folder, { recursive: true });
  const login = { auth: btoa(`shoal:${password}`) };
  const auths = { [locked]: login, [limited]: login };
  writeFileSync(join(folder, 'config.json'), JSON.stringify({ auths }));
  const main = join(root, 'dist', 'services', 'cli', 'main.js');
  const env = { DOCKER_CONFIG: folder };
  return run('node', [main, '-H', `unix://${lab.socket('m1')}`, ...args], { env });
}

async function imageOfPulled(): Promise<string> {
  const format = '{{.Spec.TaskTemplate.ContainerSpec.Image}}';
  return (await lab.mustDocker('m1', 'service', 'inspect', '-f', format, 'pulled')).trim();
}

async function updateAtRateLimit(t: TestContext): Promise<void> {
  const program = join(import.meta.dirname, 'limited-registry.ts');
  const node = ['env', '-C', root, 'node', '--conditions=source'];
  const pid = await lab.spawn(
    'm1',
    'limited',
    ...node,
    program,
    '5055',
    `http://${open}/v2/whoami`,
  );
  t.after(() => lab.exec('m1', 'kill', pid));
  const output = (): string => readFileSync(lab.logOf('limited'), 'utf8');
  await waitFor('the registry listens', 60_000, async () => output().includes('listening'));
  const create = 'service create -d --name limited --replicas 2 --constraint node.hostname==m1';
  await lab.mustShoal('m1', `${create} --stop-grace-period 0s ${limited}/web:free`);
  const runningIds = async (): Promise<string[]> =>
    (await lab.tasks('m1', 'limited'))
      .flatMap(({ ID, Status }) => (Status.State === 'running' ? ID : []))
      .sort();
  await lab.awaitRunning('m1', 'limited', 2);
  const before = await runningIds();

  const update = ['service', 'update', '-d', '--update-parallelism', '0', 'limited'];
  const { stderr } = await lab.shoal('m1', ...update, '--image', `${limited}/web:limited`);
  assert.match(stderr, /rate limit of 127.0.0.1:5055 .* log in .* The digest is pinned/);
  await waitFor('both new tasks wait, with the digest', 60_000, async () => {
    const waiting = (await lab.tasks('m1', 'limited')).filter(
      ({ Spec, Status }) =>
        /rate limit .* waits until/.test(Status.Err ?? '') &&
        Spec.ContainerSpec?.Image?.includes(':limited@sha256:'),
    );
    return waiting.length === 2;
  });
  assert.deepEqual(await runningIds(), before);
  assert.equal(output(), 'listening\nrefused\n');

  await shoalWith('shoal', 'service', 'update', '-d', '--with-registry-auth', 'limited');
  await waitFor('the new tasks run', 60_000, async () => {
    const ids = await runningIds();
    return ids.length === 2 && !ids.some((id) => before.includes(id));
  });
}

export function imagesFromRegistry(): void {
  before(async () => {
    await lab.registry('up');
    await lab.registry('push', join(lab.images, 'whoami-1.tar'), 'whoami:1');
  });
  after(async () => {
    await lab.registry('down');
    await lab.clear();
  });

  test('docker pull: open registry → pulled; repeated → succeeds', async () => {
    const first = await lab.mustDocker('w1', 'pull', `${open}/whoami:1`);
    assert.match(first, /Digest: sha256:[0-9a-f]{64}/);
    assert.match(await lab.mustDocker('w1', 'images'), /10\.77\.0\.254:5000\/whoami +1 /);
    assert.equal((await lab.docker('w1', 'pull', `${open}/whoami:1`)).code, 0);
  });

  test('docker pull: unknown image → error names it', async () => {
    const absent = await lab.docker('w1', 'pull', `${open}/nothere:1`);
    assert.equal(absent.code, 1);
    assert.match(absent.stderr, /nothere/);
  });

  test('docker pull: missing or wrong password → refused; right password → pulled', async () => {
    const refused = await lab.docker('w1', 'pull', `${locked}/whoami:1`);
    assert.equal(refused.code, 1);
    const auth = (password: string) =>
      Buffer.from(JSON.stringify({ username: 'shoal', password, serveraddress: locked })).toString(
        'base64url',
      );
    const pull = (password: string) =>
      lab.http('w1', 'POST', `/images/create?fromImage=${locked}/whoami&tag=1`, undefined, 60_000, {
        'x-registry-auth': auth(password),
      });
    const wrong = await pull('wrong');
    assert.match(wrong.body, /unauthorized|denied|authentication/i);
    const right = await pull('shoal');
    assert.equal(right.status, 200, right.body);
    assert.doesNotMatch(right.body, /"error"/);
    const log = await mustRun('cat', [lab.path('w1', 'shoald.log')]);
    assert.doesNotMatch(log, /c2hvYWw|wrong/, 'no password in the log');
  });

  test('service with an image from the registry → every node pulls it', async () => {
    await lab.mustDocker(
      'm1',
      'service',
      'create',
      '-d',
      '--name',
      'pulled',
      '--replicas',
      '2',
      `${open}/whoami:1`,
    );
    await lab.awaitRunning('m1', 'pulled', 2);
  });

  test('shoal: a renewed login → used for later lookups; a mistyped tag → refused', async () => {
    const create = ['service', 'create', '-d', '--name', 'private', '--replicas', '0'];
    await shoalWith('expired', ...create, '--with-registry-auth', `${locked}/whoami:1`);
    const update = (...flags: readonly string[]): Promise<CommandResult> =>
      shoalWith('shoal', 'service', 'update', '-d', ...flags, 'private');
    const mistyped = ['--image', `${locked}/whoami:9`];
    assert.match((await update(...mistyped)).stderr, /does not accept the given credentials/);
    assert.equal((await update('--with-registry-auth')).code, 0);
    const { code, stderr } = await update(...mistyped);
    assert.match(stderr, /neither its registry nor a node has the image/);
    assert.equal(code, 1);
  });

  test(
    'an update meets a rate limit → pinned, old tasks stay, and a login ends the wait',
    long,
    (t) => updateAtRateLimit(t),
  );

  test('service update: tag moved, manager has the old image → new image deployed', async () => {
    const image = `${open}/whoami:1`;
    const deployed = async (): Promise<string> => {
      await lab.mustDocker('m1', 'service', 'update', '-d', '--image', image, 'pulled');
      return imageOfPulled();
    };
    const pulled = await lab.mustDocker('m1', 'pull', image);
    const [old = 'none'] = /sha256:[0-9a-f]{64}/.exec(pulled) ?? [];
    assert.equal(await deployed(), `${image}@${old}`);
    await lab.registry('push', join(lab.images, 'whoami-2.tar'), 'whoami:1');
    const now = await deployed();
    assert.match(now, /@sha256:[0-9a-f]{64}$/);
    assert.notEqual(now, `${image}@${old}`);
  });

  test('--image-follow: the tag has moved → the leader deploys its new image', async () => {
    const old = await imageOfPulled();
    await lab.registry('push', join(lab.images, 'whoami-1.tar'), 'whoami:1');
    await lab.mustShoal('m1', 'service update -d --image-follow 1h --update-parallelism 0 pulled');
    await waitFor('another digest', 60_000, async () => (await imageOfPulled()) !== old);
    const image = await imageOfPulled();
    await waitFor('tasks with the new image', 60_000, async () => {
      const tasks = await lab.awaitRunning('m1', 'pulled', 2);
      return tasks.every(({ Spec }) => Spec.ContainerSpec?.Image === image);
    });
  });
}

export function noRegistry(): void {
  let file = '';
  // Use a name server that never answers.
  before(async () => {
    file = lab.path('m1', 'etc', 'resolv.conf');
    cpSync(file, `${file}.before`);
    writeFileSync(file, 'nameserver 10.77.0.254\n');
  });
  after(async () => {
    writeFileSync(file, readFileSync(`${file}.before`));
    await lab.clear();
  });

  test('DNS never answers: image is on the node → service starts', async (t) => {
    const began = performance.now();
    const flags = ['--no-resolve-image', '--name', 'local', '--constraint', 'node.hostname==m1'];
    await lab.mustDocker('m1', 'service', 'create', '-d', ...flags, 'whoami:1');
    await lab.awaitRunning('m1', 'local', 1);
    t.diagnostic(`create → running in ${Math.round(performance.now() - began)} ms`);
    const log = await mustRun('cat', [lab.path('m1', 'shoald.log')]);
    assert.match(log, /"image":"whoami:1".*using the present image/);
  });
}
