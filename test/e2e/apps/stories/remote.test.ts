/** The commands of docs/guides/remote.md: from a laptop through ssh, and from a pipeline over TLS. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustRun } from '../../support/command.ts';
import { buildImages } from '../../support/images.ts';
import { Lab, registryFlags } from '../../support/lab.ts';
import { scriptsOf } from '../../support/manual.ts';
import { assertDefaultRuntimes } from '../../support/runtimes.ts';
import { waitFor } from '../../support/wait.ts';
import { Laptop } from '../clients/laptop.ts';

const root = join(import.meta.dirname, '..', '..', '..', '..');
const [manager, registry] = ['10.77.0.11', '10.77.0.254:5001'];
const deadlineMs = 60_000;

const quickly = 'stop_grace_period: 0s, deploy: {update_config: {monitor: 1s}}';
const project = {
  Dockerfile: 'FROM busybox\nCOPY . /www\nCMD ["sleep", "3600"]\n',
  '.dockerignore': '*.tgz\n*.tar\ntoken.txt\n',
  'pages/index.html': 'welcome\n',
  'compose.yml': `services: {web: {build: ., ${quickly}}}`,
  'api.yml': `services: {api: {image: "${registry}/api:1", ${quickly}}}`,
  'token.txt': 'first\n',
};
const credentialHelper = `#!/bin/sh
read -r input
case $1 in
store) printf '%s\\n' "$input" >~/keychain ;;
erase) : >~/keychain ;;
get) [ -s ~/keychain ] && read -r login <~/keychain && printf '%s' "$login" && exit
  echo 'credentials not found in native keychain'; exit 1 ;;
*) exit 1 ;;
esac
`;

const lab = new Lab();
const [laptop, runner] = [new Laptop(lab), new Laptop(lab)];

function guide(heading: string): string {
  return scriptsOf('remote.md', heading)
    .join('')
    .replace('ana@', 'root@')
    .replaceAll('manager.example.com', manager)
    .replaceAll('registry.example.com', registry);
}

/** The manager's `docker` is a link to `shoal`. Returns the path of the key for both sides. */
async function startSshd(): Promise<string> {
  const [key, bin] = [join(lab.directory, 'key'), join(lab.directory, 'bin')];
  await mustRun('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  mkdirSync(bin);
  for (const name of ['shoal', 'docker']) {
    symlinkSync(join(root, 'infra/commands/shoal'), join(bin, name));
  }
  const path = `${bin}:${dirname(process.execPath)}:/usr/bin:/bin`;
  const settings = [
    `ListenAddress=${manager}`,
    `HostKey=${key}`,
    `AuthorizedKeysFile=${key}.pub`,
    `SetEnv=PATH=${path} SHOAL_HOST=unix://${lab.socket('m1')}`,
    ...['StrictModes=no', 'PasswordAuthentication=no', 'PidFile=none'],
  ].flatMap((setting) => ['-o', setting]);
  await lab.mustExec('m1', 'mkdir', '-p', '/run/sshd');
  await lab.spawn('m1', 'sshd', '/usr/sbin/sshd', '-De', '-f', '/dev/null', ...settings);
  await waitFor('sshd listens', deadlineMs, async () =>
    (await lab.mustExec('m1', 'ss', '-Hltn')).includes(`${manager}:22 `),
  );
  return key;
}

async function setToken(token: string): Promise<void> {
  Object.assign(lab.environment, { REGISTRY_USER: 'shop', REGISTRY_PASSWORD: token });
  await lab.registry('down');
  await lab.registry('up');
}

function runPipeline(token: string, more = '') {
  const secret = readFileSync(join(laptop.home, 'project/ci.tar'), 'base64');
  const script = `${guide('Deploy from a pipeline')}${more}`;
  return runner.type(script, `SHOAL_CONTEXT=${secret}`, `REGISTRY_TOKEN=${token}`);
}

/** Copies the pages of a service's image out, in under another name, and out again. */
function copyAround(service: string): string {
  return `shoal service cp ${service}:/www/pages out
shoal service cp out ${service}:/tmp/in
shoal service cp ${service}:/tmp/in/index.html back.html\n`;
}

function copiedBy({ home }: Laptop): string {
  return readFileSync(join(home, 'project/back.html'), 'utf8');
}

async function taskOfApi(): Promise<string | undefined> {
  return (await lab.awaitRunning('m1', 'api_api', 1, deadlineMs))[0]?.ID;
}

function removeImages(host: string): Promise<boolean> {
  return waitFor(`${host} has no image`, deadlineMs, async () => {
    for (const { Id } of await lab.containers(host)) {
      await lab.http(host, 'DELETE', `/containers/${Id}?force=1`);
    }
    const images = await lab.get<readonly { Id: string }[]>(host, '/images/json');
    for (const { Id } of images) await lab.http(host, 'DELETE', `/images/${Id}?force=1`);
    return images.length === 0;
  });
}

describe('deploy from your machine or a pipeline', () => {
  before(async () => {
    const pack = 'cd "$0" && npm pack --silent --pack-destination "$1"';
    const packed = await mustRun('sh', ['-c', pack, root, lab.directory], { timeoutMs: 600_000 });
    lab.environment.SHOALD_ARGS = `${registryFlags} -H tcp://0.0.0.0:2376`;
    await lab.up('--managers', '1', '--workers', '1');
    await buildImages(lab.images);
    await lab.mustDocker('m1', 'load', '-i', join(lab.images, 'busybox.tar'));
    await setToken('first');
    const key = await startSshd();
    await laptop.provide('bsdtar');
    await runner.provide('busybox');
    for (const machine of [laptop, runner]) {
      for (const [name, text] of Object.entries(project)) machine.write(`project/${name}`, text);
      machine.write(`project/${packed.trim()}`, readFileSync(join(lab.directory, packed.trim())));
      machine.write('.npmrc', 'offline=true\naudit=false\nupdate-notifier=false\n');
      machine.write('key', readFileSync(key));
      machine.write('hosts', `* ${readFileSync(`${key}.pub`, 'utf8')}`);
      const { home } = machine;
      machine.write('ssh_config', `IdentityFile ${home}/key\nUserKnownHostsFile ${home}/hosts\n`);
    }
    laptop.write('bin/docker-credential-keychain', credentialHelper);
    laptop.write('.docker/config.json', '{"credsStore": "keychain"}');
  });
  after(async () => {
    for (const machine of [laptop, runner]) machine.remove();
    await assertDefaultRuntimes(lab).finally(() => lab.down());
  });

  for (const [tools, machine] of [
    ['bsdtar', laptop],
    ['busybox', runner],
  ] as const) {
    test(`${tools}: install, and deploy through ssh → the image has the sources`, async () => {
      await machine.mustType(guide('Install'));
      rmSync(join(machine.home, '.local/lib/node_modules/shoal/dist/native'), { recursive: true });
      assert.match(await machine.mustType('shoal --help'), /^Usage: shoal/);
      machine.write('project/pages/index.html', tools);
      await machine.mustType(guide('Deploy through ssh'));
      await machine.mustType(copyAround('shop_web'));
      assert.equal(copiedBy(machine), tools);
    });
  }

  test("Docker's client, and a manager with only Shoal → it uses the same context", async () => {
    const docker = (await mustRun('sh', ['-c', 'command -v docker'])).trim();
    const names = await laptop.mustType(`${docker} service ls --format '{{.Name}}'`);
    assert.equal(names, 'shop_web\n');
  });

  test('a private registry and a credential helper → pushed, deployed and built upon', async () => {
    await laptop.mustType(guide('Use a private registry'));
    await taskOfApi();
    await laptop.mustType(`echo 'FROM ${registry}/api:1' | shoal build --pull -`);
    assert.match(readFileSync(join(laptop.home, 'keychain'), 'utf8'), /"Secret":"first"/);
    const { auths } = JSON.parse(readFileSync(join(laptop.home, '.docker/config.json'), 'utf8'));
    assert.deepEqual(auths, { [registry]: {} });
  });

  test('a container that cannot start → run ends at once; everyday commands work', async () => {
    const script = `shoal run --rm busybox /nope || echo $?
shoal run -d --name box -p 8081:80 --tmpfs /t --dns-search a.test busybox sleep 600 >/dev/null
shoal restart -t 0 box; shoal port box 80; shoal container exec box grep search /etc/resolv.conf
shoal kill box; shoal wait box; shoal inspect -f '{{.Spec.Name}}' shop_web`;
    const output = await laptop.mustType(script);
    assert.match(output, /^125\nbox\n0.0.0.0:8081\n.*search a.test\nbox\n137\nshop_web\n$/s);
  });

  test('a pipeline → deploys over TLS as an operator', async () => {
    await laptop.mustType(guide('Create a user for a pipeline'));
    const more = `${copyAround('api_api')}shoal user whoami`;
    rmSync(join(runner.home, 'project/out'), { recursive: true });
    const { code, stdout, stderr } = await runPipeline('first', more);
    assert.equal(code, 0, stderr);
    assert.match(stdout, /operator/);
    assert.equal(copiedBy(runner), 'bsdtar');
  });

  test('the token expires → the pipeline fails, and the task runs on', async () => {
    const task = await taskOfApi();
    await setToken('second');
    const { code, stderr } = await runPipeline('first');
    assert.equal(code, 1, stderr);
    assert.match(stderr, /Error response from daemon: .*10\.77\.0\.254:5001/);
    assert.equal(await taskOfApi(), task);
  });

  test('a new token → no task restarts, and the nodes pull with it', async () => {
    const task = await taskOfApi();
    laptop.write('project/token.txt', 'second\n');
    await laptop.mustType(guide('When a token expires'));
    assert.equal(await taskOfApi(), task);
    // A node would copy the image from any other that has it.
    await lab.mustShoal('m1', 'service rm shop_web');
    await lab.mustShoal('m1', 'service scale api_api=0');
    for (const host of ['m1', 'w1']) await removeImages(host);
    await lab.mustShoal('m1', 'service scale --detach api_api=1');
    await taskOfApi();
  });
});
