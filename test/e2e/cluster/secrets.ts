/** Secrets and configs with the stock docker client: in the container, and nowhere else in clear. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { run } from '../support/command.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
const hosts = ['m1', 'w1', 'w2'];
const marker = 'marker-of-a-password';

function md5(text: string): string {
  return createHash('md5').update(text).digest('hex');
}

async function logsOf(host: string): Promise<string> {
  const [container] = await lab.containers(host);
  return container === undefined ? '' : lab.mustDocker(host, 'logs', container.Id);
}

async function create(kind: string, name: string, text: string, ...flags: readonly string[]) {
  const file = join(lab.directory, name);
  await writeFile(file, text);
  await lab.mustDocker('m1', kind, 'create', ...flags, name, file);
  await rm(file);
}

export function secrets(): void {
  after(async () => {
    await lab.clear();
    await lab.docker('m1', 'secret', 'rm', 'password', 'password.v1');
    await lab.docker('m1', 'config', 'rm', 'settings');
  });

  test('a secret and a config template → files of the container, with their mode', async () => {
    await create('secret', 'password', marker);
    const template = 'port {{env "PORT"}} on {{.Node.Hostname}} as {{secret "pw"}}';
    await create('config', 'settings', template, '--template-driver', 'golang');
    const script = 'md5sum /run/secrets/pw /etc/app; stat -c "%a %u" /run/secrets/pw; sleep 100000';
    await lab.mustDocker(
      'm1',
      ...['service', 'create', '-q', '--name', 'app', '--constraint', 'node.hostname==w1'],
      ...['--stop-grace-period', '0s', '--update-monitor', '1s'],
      ...['--secret', 'source=password,target=pw,mode=0400,uid=7', '--env', 'PORT=80'],
      ...['--config', 'source=settings,target=/etc/app', 'busybox', 'sh', '-c', script],
    );
    await waitFor('the checksums', deadlineMs, async () => (await logsOf('w1')).includes('400 7'));
    const logs = await logsOf('w1');
    assert.ok(logs.includes(`${md5(marker)}  /run/secrets/pw`), logs);
    assert.ok(logs.includes(`${md5(`port 80 on w1 as ${marker}`)}  /etc/app`), logs);
  });

  test('in use → removal refused, with the service', async () => {
    const { code, stderr } = await lab.docker('m1', 'secret', 'rm', 'password');
    assert.equal(code, 1);
    assert.match(stderr, /secret 'password' is in use by the following service: app/);
  });

  test('the data of a secret → on no disk, in no log, in no answer of any node', async () => {
    for (const host of hosts) {
      const { stdout } = await run('grep', ['-rl', marker, lab.path(host)], {});
      assert.equal(stdout, '', `${host}: files with the secret`);
    }
    const shown = await Promise.all([
      lab.mustDocker('m1', 'inspect', 'password', 'app'),
      lab.mustDocker('m1', 'config', 'inspect', 'settings'),
      lab.mustDocker('w1', 'inspect', (await lab.containers('w1'))[0]?.Id ?? ''),
      lab.mustDocker('m1', 'events', '--since', '10m', '--until', '0s'),
    ]);
    assert.ok(!shown.join('\n').includes(marker));
  });

  test('shoal secret update → the service runs with the new data', async () => {
    const file = join(lab.directory, 'next');
    await writeFile(file, 'next password');
    const updated = await lab.shoal('m1', 'secret', 'update', 'password', file);
    assert.equal(updated.code, 0, updated.stderr);
    await waitFor('the new checksum', deadlineMs, async () =>
      (await logsOf('w1')).includes(md5('next password')),
    );
  });
}
