/** Images that one node has: through its own registry, and on the other node without any. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

/** Returns a function that sends a request to the registry of the host. */
async function registryOf(host: string): Promise<(...args: string[]) => Promise<string>> {
  const { Address, Password } = JSON.parse(
    (await lab.shoal(host, 'registry', '-f', 'json')).stdout,
  );
  return async (path, ...flags) => {
    const curl = ['curl', '-sS', '--fail-with-body', '-u', `shoal:${Password}`, ...flags];
    const { code, stdout, stderr } = await lab.exec(host, ...curl, `${Address}/v2/${path}`);
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  };
}

/** Pushes `own:1`, which is whoami with another configuration. Returns its id. */
async function pushOwn(host: string, author: string): Promise<string> {
  const call = await registryOf(host);
  const base = JSON.parse(await call('whoami/manifests/1'));
  const baseConfig = JSON.parse(await call(`whoami/blobs/${base.config.digest}`));
  const config = JSON.stringify({ ...baseConfig, author });
  const digest = `sha256:${createHash('sha256').update(config).digest('hex')}`;
  await call(`own/blobs/uploads/?digest=${digest}`, '-d', config);
  const manifest = { ...base, config: { ...base.config, digest, size: config.length } };
  await call('own/manifests/1', '-X', 'PUT', '-d', JSON.stringify(manifest));
  return digest;
}

/** Runs `own:1` on the host. Returns the client's warnings, the task's message and the image id. */
async function runOwn(name: string, host: string): Promise<readonly string[]> {
  const flags = ['-d', '--name', name, '--constraint', `node.hostname==${host}`];
  const { stderr } = await lab.docker('m1', 'service', 'create', ...flags, 'own:1');
  await lab.awaitRunning('m1', name, 1);
  const filters = encodeURIComponent(JSON.stringify({ service: [name] }));
  const [{ Status }] = JSON.parse((await lab.http('m1', 'GET', `/tasks?filters=${filters}`)).body);
  const id = await lab.mustDocker(
    host,
    'inspect',
    '-f',
    '{{.Image}}',
    Status.ContainerStatus.ContainerID,
  );
  return [stderr.trim(), Status.Message, id.trim()];
}

export function imagesOfNodes(): void {
  after(() => lab.clear());

  test('a tag made on the worker, without a registry → runs only there, and the error has advice', async () => {
    const id = await pushOwn('w1', 'untrusted');
    assert.deepEqual((await runOwn('there', 'w1')).slice(1), ['started', id]);
    const create = 'service create -d --name here --constraint node.hostname==m1 own:1';
    const advice = /load the image on a manager, deploy own:1@sha256:\w+, or give w1 the label/;
    assert.match((await lab.shoal('m1', ...create.split(' '))).stderr, advice);
    await waitFor('the task is rejected', 60_000, async () =>
      (await lab.tasks('m1', 'here')).some(({ Status }) => advice.test(Status.Err ?? '')),
    );
    await lab.mustDocker('m1', 'service', 'rm', 'here', 'there');
  });

  test('a tag made on a trusted worker, then made again → each version runs on the manager', async () => {
    await lab.mustDocker('m1', 'node', 'update', '--label-add', 'shoal.image-tags=trusted', 'w1');
    for (const name of ['first', 'second']) {
      const id = await pushOwn('w1', name);
      const [warning, , image] = await runOwn(name, 'm1');
      assert.deepEqual([warning, image], ['', id]);
    }
    await lab.mustDocker('m1', 'node', 'update', '--label-rm', 'shoal.image-tags', 'w1');
  });

  test('the tag made on the manager → the worker runs that instead of its own', async () => {
    const id = await pushOwn('m1', 'third');
    assert.deepEqual(await runOwn('third', 'w1'), ['', 'started; image copied from m1', id]);
  });
}
