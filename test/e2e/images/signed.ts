/** Signed images, with real cosign and the lab's registry. cosign runs only inside the lab. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { CommandResult } from '../support/command.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';

const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache');
const installed = join(cache, 'shoal/cosign');
const skip =
  !existsSync(join(installed, 'complete')) &&
  'cosign is missing: run "infra/tools.sh cosign true", which needs micromamba';

const prefix = '10.77.0.254:5000/signed';
const lockedPrefix = '10.77.0.254:5001/signed';
const web = `${prefix}/web:1`;
const folder = join(lab.directory, 'signing');

function cosign(...args: readonly string[]): Promise<string> {
  const env = ['env', 'COSIGN_PASSWORD=', `HOME=${folder}`];
  return lab.mustExec('m1', ...env, join(installed, 'bin/cosign'), ...args);
}

function sign(key: string, image: string, ...flags: readonly string[]): Promise<string> {
  const offline = ['--use-signing-config=false', '--tlog-upload=false', '--allow-http-registry'];
  return cosign('sign', '--yes', `--key=${folder}/${key}.key`, ...offline, ...flags, image);
}

function push(version: number, name: string): Promise<string> {
  return lab.registry('push', join(lab.images, `whoami-${version}.tar`), `signed/${name}`);
}

function requireKeys(...keys: readonly string[]): Promise<CommandResult> {
  const rules = keys.flatMap((key) =>
    [prefix, lockedPrefix].map((one) => `${one}=${folder}/${key}`),
  );
  return lab.shoal('m1', 'swarm', 'update', ...rules.map((rule) => `--require-signature=${rule}`));
}

function run(host: string, image: string): Promise<CommandResult> {
  return lab.docker(host, 'run', '--rm', '--network=none', '--entrypoint=true', image);
}

function update(image: string): Promise<CommandResult> {
  return lab.docker('m1', 'service', 'update', '-d', '--no-resolve-image', '--image', image, 'web');
}

async function refused(result: Promise<CommandResult>, cause: RegExp): Promise<void> {
  const { code, stderr } = await result;
  assert.match(stderr, cause);
  assert.notEqual(code, 0);
}

async function runs(result: Promise<CommandResult>): Promise<void> {
  const { code, stderr } = await result;
  assert.equal(code, 0, stderr);
}

const taskIds = async (): Promise<string[]> => (await lab.tasks('m1', 'web')).map(({ ID }) => ID);

function services(): void {
  test('signed image → runs on a worker, pinned to its digest, and is listed', async () => {
    const flags = [
      '--no-resolve-image',
      '--constraint=node.hostname==w1',
      '--stop-grace-period=0s',
    ];
    await lab.mustDocker('m1', 'service', 'create', '-d', '--name=web', ...flags, web);
    await lab.awaitRunning('m1', 'web', 1);
    const listed = await lab.mustShoal('m1', 'service digests');
    assert.match(listed, /^10\.77\.0\.254:5000\/signed\/web@sha256:\w{64} +1 +web$/m);
  });

  test('unsigned, another key, a moved tag → refused with the cause; no task stops', async () => {
    const before = await taskIds();
    // It has the digest of the signed image, in another repository.
    await refused(update(`${prefix}/plain:1`), /it is not signed/);
    await refused(update(`${prefix}/other:1`), /it is signed with another key/);
    await push(2, 'web:1');
    await refused(update(web), /the tag 1 has moved from the signed sha256:\w{64} to an unsigned/);
    assert.deepEqual(await taskIds(), before);
  });
}

function containers(): void {
  test('docker run: unsigned, or another image under a signed name or its id → refused', async () => {
    await refused(run('m1', `${prefix}/plain:1`), /it is not signed/);
    await lab.mustDocker('w2', 'tag', 'whoami:2', `${prefix}/old:1`);
    await refused(run('w2', `${prefix}/old:1`), /the image on this node is not the signed/);
    const id = await lab.mustDocker('w2', 'image', 'inspect', '-f', '{{.Id}}', 'whoami:2');
    await refused(run('w2', id.trim()), /the image on this node is not the signed/);
  });

  test('docker run: a loaded copy of an image with a .sig tag → runs', long, async () => {
    await lab.mustDocker('w2', 'tag', 'whoami:1', `${prefix}/old:1`);
    await runs(run('w2', `${prefix}/old:1`));
  });

  test(
    'docker run: private registry → the login of the pull reads the signature',
    long,
    async () => {
      const auths = { '10.77.0.254:5001': { auth: btoa('shoal:shoal') } };
      writeFileSync(join(folder, 'config.json'), JSON.stringify({ auths }));
      const image = `${lockedPrefix}/old:1`;
      await runs(lab.docker('w1', '--config', folder, 'pull', image));
      await runs(run('w1', image));
    },
  );
}

function changes(): void {
  test(
    'the key is replaced → the service is named and runs on; both keys → admitted',
    long,
    async () => {
      const before = await taskIds();
      const { stderr } = await requireKeys('other.pub');
      assert.match(stderr, /service web keeps its running tasks, but .* signed with another key/);
      await refused(run('w2', `${prefix}/old:1`), /signed with another key/);
      assert.equal((await requireKeys('other.pub', 'own.pub')).stderr, '');
      assert.deepEqual(await taskIds(), before);
    },
  );

  test('no registry → new digests are refused; an admitted one moves', long, async () => {
    await lab.registry('down');
    await refused(update(`${prefix}/other:1`), /its registry is away/);
    // The image that a manager has loaded under this tag has another digest than the signed one.
    await lab.mustDocker('m1', 'tag', 'whoami:1', web);
    const before = await taskIds();
    await lab.mustDocker('m1', 'service', 'update', '-d', '--image', web, 'web');
    assert.deepEqual(await taskIds(), before);
    const move = ['--constraint-rm=node.hostname==w1', '--constraint-add=node.hostname==m1'];
    await lab.mustShoal('m1', 'service update --update-monitor=1ms', ...move, 'web');
    assert.match(await lab.mustDocker('m1', 'ps'), /web\.1\./);
  });
}

export function signedImages(): void {
  describe('with cosign', { skip }, () => {
    before(async () => {
      mkdirSync(folder, { recursive: true });
      await lab.registry('up');
      await Promise.all([
        ...['own', 'other'].map((key) =>
          cosign('generate-key-pair', `--output-key-prefix=${folder}/${key}`),
        ),
        ...['web:1', 'plain:1', 'other:1', 'old:1'].map((name) => push(1, name)),
      ]);
      await Promise.all([
        sign('own', web),
        sign('other', `${prefix}/other:1`),
        sign('own', `${prefix}/old:1`, '--new-bundle-format=false'),
      ]);
      await refused(requireKeys('own.key'), /own\.key has a private key/);
      await runs(requireKeys('own.pub'));
    });
    after(async () => {
      const flags = [prefix, lockedPrefix].map((one) => `--require-signature-rm=${one}`);
      await lab.shoal('m1', 'swarm', 'update', ...flags);
      await lab.registry('down');
      await lab.clear();
      for (const host of ['m1', 'w1', 'w2']) {
        const names = await lab.mustDocker(host, 'images', '--format={{.Repository}}:{{.Tag}}');
        const own = names.split('\n').filter((name) => /\/signed\/\w+:\d/.test(name));
        if (own.length > 0) await lab.mustDocker(host, 'rmi', ...own);
      }
    });
    services();
    containers();
    changes();
  });
}
