/** A service with a device and a namespace of its node, under the swarm's policy. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const create = [
  ...['service', 'create', '-d', '--no-resolve-image', '--name', 'near'],
  ...['--constraint', 'node.hostname==w1', '--stop-signal', 'KILL', '--shm-size', '128m'],
  ...['--device', '/dev/zero:/dev/mine:r', '--uts', 'host', 'busybox', 'sleep', '1000'],
];

async function shoal(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await lab.shoal('m1', ...args);
  assert.equal(code, 0, stderr);
  return stdout + stderr;
}

export function hostAccess(): void {
  after(() => lab.clear());

  test('allowed, then updates by docker → new tasks have the settings', async () => {
    assert.match((await lab.shoal('m1', ...create)).stderr, /policy does not allow devices/);
    await shoal('swarm', 'update', '--allow', 'devices,host-namespaces');
    await shoal(...create);
    await lab.mustDocker('m1', 'swarm', 'update', '--task-history-limit', '5');
    await lab.mustDocker('m1', 'service', 'scale', '-d', 'near=2');
    await lab.awaitRunning('m1', 'near', 2);
    const script = 'head -c 3 /dev/mine | wc -c; readlink /proc/self/ns/uts; grep shm /proc/mounts';
    const output = await shoal('service', 'exec', 'near.2', '--', 'sh', '-c', script);
    const { stdout: uts } = await lab.exec('w1', 'readlink', '/proc/self/ns/uts');
    assert.ok(output.startsWith(`3\n${uts}`), output);
    assert.match(output, /size=131072k/);
  });

  test('withdrawn → tasks keep running, and a new one says why it waits', async () => {
    assert.match(await shoal('swarm', 'update', '--allow', 'none'), /service near uses devices/);
    await lab.mustDocker('m1', 'service', 'scale', '-d', 'near=3');
    await waitFor('the reason', 30_000, async () =>
      /Pending.*policy/.test(await lab.mustDocker('m1', 'service', 'ps', '--no-trunc', 'near')),
    );
    const states = (await lab.tasks('m1', 'near')).map(({ Status }) => Status.State);
    assert.deepEqual(states.sort(), ['pending', 'running', 'running']);
  });
}
