/** Tasks that run and do not serve: what clients get, and what `status` and `route ls` say. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { waitFor } from '../support/wait.ts';
import { ask, echo } from './client.ts';
import { at, deadlineMs, lab, served, shown } from './lab.ts';

export function problemTests(): void {
  test('one of two tasks is stopped, and a service speaks HTTPS → both are named; the other task serves', async (t) => {
    const { leaf, key } = serverCertificate(['tls.internal'], Date.now() + 86_400_000);
    const pem = Buffer.from(leaf + key).toString('base64url');
    t.after(() => lab.docker('m1', 'service', 'rm', 'pair', 'tls'));
    await Promise.all([
      lab.createApp('pair', '--route pair.internal:8080 --replicas 2'),
      lab.createApp('tls', `--route tls.internal:8443 -e TLS_PEM=${pem}`),
    ]);
    await served('m1', 'pair.internal');
    const [task] = await lab.awaitRunning('m1', 'pair', 2);
    const node = (await lab.nodes('m1')).find(({ ID }) => ID === task?.NodeID);
    const signal = (name: string): Promise<string> => {
      const container = task?.Status.ContainerStatus?.ContainerID ?? '';
      return lab.mustDocker(node?.Description.Hostname ?? '', 'kill', '-s', name, container);
    };
    await signal('STOP');
    const pair = await at('m1', 'pair.internal');
    // One of these waits at the stopped task, and must get its answer in the end.
    const patient = Promise.all([1, 2].map(() => echo({ ...pair, patienceMs: 2 * deadlineMs })));
    const secure = await at('m1', 'tls.internal');
    await waitFor('status 502', deadlineMs, async () => (await ask(secure)).status === 502);

    await shown('status', /route pair\.internal: task pair\.\d on \w+: port 8080 accepts/);
    await shown('status', /route tls\.internal: task tls\.1 on \w+: port 8443 expects HTTPS/);
    await shown('route ls', /pair\.internal +pair.* 1\/2 .*task pair/);
    for (let request = 0; request < 10; request++) await echo(pair);

    await signal('CONT');
    assert.equal((await patient).length, 2);
    await shown('route ls', /pair\.internal +pair.* 2\/2 /);
  });
}
