/**
 * A short trial on one host: service, exec, logs and a published port. `infra/test.sh` repeats it with
 * the oldest and the newest supported release of Node.js.
 */
import assert from 'node:assert/strict';
import { readlinkSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

/** No host has this address, as with the public address of a machine behind NAT. */
const routerAddress = '10.77.0.99';
const deadlineMs = 30_000;

describe(`one host with Node.js ${process.version}`, () => {
  before(async () => {
    await lab.up('--managers', '1', '--workers', '0', '--bare');
    await lab.loadImages(['m1']);
  });
  after(() => lab.down());

  test('the daemon → runs on the Node.js of this test', async () => {
    const [host] = await lab.status();
    assert.equal(readlinkSync(`/proc/${host?.pid}/exe`), process.execPath);
  });

  test('init with an address that does not lead back → the node is ready at it', async () => {
    await lab.mustDocker('m1', 'swarm', 'init', '--advertise-addr', routerAddress);
    const format = '{{.Status.State}} {{.Status.Addr}}';
    const status = await lab.mustDocker('m1', 'node', 'inspect', '-f', format, 'self');
    assert.equal(status.trim(), `ready ${routerAddress}`);
  });

  test('a service → its published port answers, and its log has the output', async () => {
    const script = 'echo started; echo page >/index.html; exec httpd -f -h /';
    const options = ['-d', '--no-resolve-image', '--name', 'web', '-p', '8080:80'];
    await lab.mustDocker('m1', 'service', 'create', ...options, 'busybox', 'sh', '-c', script);
    await waitFor('the port answers', deadlineMs, async () => {
      const url = 'http://10.77.0.11:8080/';
      const { stdout } = await lab.exec('switch', 'busybox', 'wget', '-qO-', url);
      return stdout === 'page\n';
    });
    assert.equal(await lab.mustDocker('m1', 'service', 'logs', '--raw', 'web'), 'started\n');
  });

  test('exec with both clients → output and exit code', async () => {
    const [container] = await lab.containers('m1');
    const command = ['exec', container?.Id ?? '', 'sh', '-c', 'echo hi; exit 3'];
    for (const result of [await lab.docker('m1', ...command), await lab.shoal('m1', ...command)]) {
      assert.deepEqual([result.code, result.stdout, result.stderr], [3, 'hi\n', '']);
    }
  });
});
