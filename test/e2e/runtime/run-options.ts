/** Options of `docker run` that open the node or another container, as the kernel applies them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';

const docker = (line: string, ...more: readonly string[]): Promise<string> =>
  lab.mustDocker('m1', ...line.split(' '), ...more);
const run = async (flags: string, script: string): Promise<string> =>
  (await docker(`run --rm ${flags} busybox sh -c`, script)).trim();
const onNode = async (script: string): Promise<string> =>
  (await lab.exec('m1', 'sh', '-c', script)).stdout.trim();
const namespaces = 'for kind in pid ipc uts net; do readlink /proc/self/ns/$kind; done';

export function runOptions(): void {
  test('privileged, in the namespaces of the node → no filter, and the same namespaces', async () => {
    const flags = '--privileged --pid host --ipc host --uts host --network host';
    const script = `${namespaces}; grep -E '^(Seccomp|CapBnd):' /proc/self/status`;
    assert.equal(await run(flags, script), await onNode(script));
  });

  test('a device by path and a GPU by CDI → both can be read', async () => {
    const deviceNodes = [{ path: '/dev/gpu', hostPath: '/dev/zero' }];
    const devices = [{ name: '0', containerEdits: { deviceNodes, env: ['GPU=yes'] } }];
    const spec = JSON.stringify({ cdiVersion: '0.5.0', kind: 'example.com/gpu', devices });
    await onNode(`mkdir -p /run/cdi && echo '${spec}' > /run/cdi/gpu.json`);
    const script = 'echo $GPU $(head -c 2 /dev/gpu | wc -c) $(head -c 3 /dev/a | wc -c)';
    assert.equal(await run('--gpus driver=example --device /dev/zero:/dev/a', script), 'yes 2 3');
  });

  test(
    'a sidecar → shares namespaces, memory and volumes, also after a restart',
    long,
    async () => {
      await docker('run -d --name owner --ipc shareable -v /data busybox sleep 1000');
      const script = `${namespaces}; cat /etc/hosts /dev/shm/a /data/a`;
      const joins = '--pid container:owner --ipc container:owner --network container:owner';
      const words = `create --name side ${joins} --uts container:owner --volumes-from owner busybox`;
      assert.equal((await lab.shoal('m1', ...words.split(' '), 'sh', '-c', script)).stderr, '');
      for (const step of ['restart', 'stop']) {
        const write = `echo ${step} | tee /dev/shm/a > /data/a`;
        const expected = await docker('exec owner sh -c', `${write}; ${script}`);
        assert.equal(await docker('start -a side'), expected);
        await docker(`${step} -t 0 owner`);
      }
      assert.match((await lab.docker('m1', 'start', 'side')).stderr, /owner: it is not running/);
      await docker('rm -v owner');
      assert.equal(await onNode('grep -c shared-memory /proc/mounts'), '0');
      assert.equal(await run('--volumes-from side', 'cat /data/a'), 'stop');
      const volume = await docker('inspect side -f', '{{range .Mounts}}{{.Name}}{{end}}');
      await docker('rm side');
      await docker('volume rm', volume.trim());
    },
  );
}
