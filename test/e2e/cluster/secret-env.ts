/** Secrets as variables, HTTP health checks and primary checks, which are labels of containers. */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { run } from '../support/command.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const marker = 'marker-of-a-variable';
const quick = '--constraint node.hostname==w1 --stop-grace-period 0s --update-monitor 1ms';

const shoal = (line: string, ...args: readonly string[]): Promise<string> =>
  lab.mustShoal('m1', line, ...args);

async function fileWith(text: string): Promise<string> {
  const file = join(lab.directory, 'secret-env');
  await writeFile(file, text);
  return file;
}

async function containerOf(service: string): Promise<string> {
  const [task] = await lab.awaitRunning('m1', service, 1);
  return task?.Status.ContainerStatus?.ContainerID ?? '';
}

const password = (): Promise<string> => shoal('service exec app -- sh -c', 'echo "$PW"');

/** Its server listens only on the IPv6 loopback, and has the page only if it has the variable. */
const stackFile = `
version: "3.8"
services:
  web:
    image: busybox
    command: [sh, -c, 'echo > /tmp/$$A; httpd -f -p [::1]:81 -h /tmp']
    labels: {shoal.secret-env: A=vars, shoal.health-http: ":81/A=1"}
    secrets: [vars]
    healthcheck: {interval: 200ms, retries: 3, start_period: 1m}
    stop_grace_period: 0s
    deploy: {placement: {constraints: [node.hostname==w1]}, restart_policy: {condition: none}}
secrets: {vars: {external: true}}
`;

export function secretVariables(): void {
  before(async () => {
    await shoal('secret create pw', await fileWith(`${marker}\n`));
    await shoal('secret create loud', await fileWith('swordfish\n'));
    await shoal('secret create vars', await fileWith('A=1\r\n'));
  });
  after(async () => {
    await lab.clear();
    await lab.docker('m1', 'secret', 'rm', 'pw', 'pw.v1', 'pw.v2', 'vars', 'loud');
    await lab.docker('w1', 'rmi', 'committed');
  });

  test('the program, its health check, exec and run → have the variables, also without root', async () => {
    await shoal(
      `service create --name app ${quick} --user 7 --secret-env PW=pw --secret-env vars`,
      ...['--log-driver', 'json-file', '--log-opt', 'env-regex=.'],
      ...['--health-cmd', `[ \${#PW} -gt 3 ]`, 'busybox'],
      ...['sh', '-c', `echo "got \${#PW} $A."; sleep 100000`],
    );
    assert.equal(await password(), `${marker}\n`);
    assert.equal(await shoal('service run app -- sh -c', 'echo "$PW"'), `${marker}\n`);
    assert.match(await shoal('service logs app'), new RegExp(`got ${marker.length} 1\\.`));
  });

  test('the value → in no inspection, history, event, log or committed image', async () => {
    const id = await containerOf('app');
    await lab.mustDocker('w1', 'commit', id, 'committed');
    const shown = await Promise.all([
      ...['inspect', 'inspect --pretty', 'history', 'logs --details'].map((command) =>
        shoal(`service ${command} app`),
      ),
      lab.mustDocker('w1', 'inspect', id, 'committed'),
      lab.mustDocker('w1', 'save', 'committed', '-o', join(lab.directory, 'committed.tar')),
      ...['m1', 'w1'].map((host) => lab.mustDocker(host, 'events', '--since=10m', '--until=0s')),
    ]);
    assert.match(shown[3] ?? '', /HOSTNAME=/);
    assert.ok(!shown.join('\n').includes(marker));
    const places = [lab.path('m1'), lab.path('w1'), join(lab.directory, 'committed.tar')];
    const { stdout } = await run('grep', ['-rl', '-D', 'skip', marker, ...places], {});
    assert.match(stdout, /^\S*\/w1\/\S*containerd\S*\/meta\.db\n$/);
  });

  test('secret update, rollback → the new value, then the old one', long, async () => {
    await shoal('secret update pw', await fileWith('next'));
    assert.equal(await password(), 'next\n');
    await shoal('service rollback app');
    assert.equal(await password(), `${marker}\n`);
  });

  test('a secret that is no env file → the update fails, and the old task runs on', async () => {
    const id = await containerOf('app');
    const { code, stderr } = await lab.shoal(
      'm1',
      'service',
      'update',
      '--secret-env-add=pw',
      'app',
    );
    assert.equal(code, 1);
    assert.match(stderr, /secret pw is read as an env file, but line 1 is not NAME=VALUE/);
    assert.equal(await lab.mustDocker('w1', 'inspect', '-f', '{{.State.Running}}', id), 'true\n');
  });

  test('a failed health check and a failed task print the value → the command shows masks', async (t) => {
    t.after(() => shoal('service rm loud'));
    const checks = '--health-interval 100ms --health-retries 1 --restart-condition none';
    const { code, stdout, stderr } = await lab.shoal(
      'm1',
      ...`service create --name loud ${quick} ${checks} --secret-env PW=loud`.split(' '),
      ...['--health-cmd', 'echo "check $PW"; false', 'busybox'],
      ...['sh', '-c', 'echo "log $PW"; sleep 100000'],
    );
    assert.equal(code, 1);
    assert.match(stderr, /check \*\*\*.*\| log \*\*\*/s);
    assert.doesNotMatch(stdout + stderr + (await shoal('service ps --no-trunc loud')), /swordfish/);
  });

  test('an image without a shell → healthy by HTTP; a wrong port is named', async () => {
    const flags = '--health-interval 100ms --health-start-period 1m --restart-condition none';
    await shoal(`service create --name plain ${quick} ${flags} --health-http :80/ whoami:1`);
    const health = await lab.mustDocker('w1', 'inspect', await containerOf('plain'));
    assert.match(health, /GET :80\/: status 200 OK/);
    const update = 'service update --health-http :81/ --health-start-period 0s plain';
    const { code, stderr } = await lab.shoal('m1', ...update.split(' '));
    assert.equal(code, 1);
    assert.match(stderr, /GET :81\/: connection refused: nothing listens on port 81/);
  });

  test('a primary check → the command waits for the one task that gets connections', async (t) => {
    t.after(() => shoal('service rm pair'));
    const flags = '--replicas 2 --hostname pair-{{.Task.Slot}} --publish 7432:80 --primary-cmd';
    const serve = 'hostname >/tmp/index.html; exec httpd -f -h /tmp';
    const words = ['grep pair-2 /tmp/index.html', 'busybox', 'sh', '-c', serve];
    await shoal(`service create --name pair ${quick} ${flags}`, ...words);
    assert.match(await shoal('service ps pair'), /pair\.2 \(primary\)/);
    const ask = (): Promise<string> => lab.mustExec('w1', 'curl', '-sS', 'http://127.0.0.1:7432/');
    for (let turn = 0; turn < 4; turn++)
      assert.equal(await waitFor('an answer', 60_000, ask), 'pair-2\n');
  });

  test(
    'labels through docker stack deploy → both work, also after a restart of the daemon',
    long,
    async () => {
      await lab.mustDocker('m1', 'stack', 'deploy', '-c', await fileWith(stackFile), 'labels');
      const id = await containerOf('labels_web');
      await lab.lab('stop', 'w1');
      await lab.lab('start', 'w1');
      await waitFor('w1 answers', 60_000, () => lab.containers('w1'));
      await lab.mustDocker('w1', 'exec', id, 'sh', '-c', 'rm /tmp/$A');
      await waitFor('the task fails with the status', 60_000, async () =>
        (await lab.tasks('m1', 'labels_web')).some(({ Status }) =>
          Status.Err?.endsWith('GET :81/A=1: status 404 Not Found'),
        ),
      );
    },
  );
}
