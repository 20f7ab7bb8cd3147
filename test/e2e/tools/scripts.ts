/** What scripts and small tools, such as Shepherd, do with the `docker` client. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { deadlineMs } from '../membership/swarm.ts';
import { bareLab as lab } from '../support/bare-lab.ts';
import { waitFor } from '../support/wait.ts';
import { awaitTasks, imageOf } from './support.ts';

const docker = async (line: string, ...args: readonly string[]): Promise<string> =>
  (await lab.mustDocker('m1', ...line.split(' '), ...args)).trim();

/** Shepherd updates each service to its own tag, and compares the two specs. */
async function hasNewImage(service: string, image: string): Promise<boolean> {
  await docker(`service update --image ${image} ${service}`);
  const imageIn = (spec: string): Promise<string> =>
    docker(`service inspect ${service} -f {{.${spec}.TaskTemplate.ContainerSpec.Image}}`);
  return (await imageIn('PreviousSpec')) !== (await imageIn('Spec'));
}

/** Whether the port of m1 answers w1 over IPv4, and over IPv6. */
async function familiesOf(port: number): Promise<boolean[]> {
  const answers = async (address: string): Promise<boolean> =>
    (await lab.exec('w1', 'curl', '-fsS', '-m', '30', `http://${address}:${port}/`)).code === 0;
  return [await answers('10.77.0.11'), await answers('[fd77::11]')];
}

async function awaitReplacement(containerId: string): Promise<string> {
  return waitFor('another container', deadlineMs, async () => {
    const now = await docker('ps -q -f name=site_web');
    return now !== '' && now !== containerId && now;
  });
}

function awaitPing(): Promise<true> {
  return waitFor('_ping', deadlineMs, async () => {
    return (await lab.http('m1', 'GET', '/_ping')).status === 200;
  });
}

export function scripts(): void {
  before(async () => {
    await docker('swarm init');
    const deploy = { update_config: { monitor: '1s' }, restart_policy: { delay: '0s' } };
    const file = join(lab.directory, 'site.json');
    const web = { image: imageOf('1'), deploy };
    writeFileSync(file, JSON.stringify({ version: '3.8', services: { web } }));
    await docker('stack deploy -d -c', file, 'site');
    await awaitTasks('site_web', 1, '1');
  });

  test("rounds of Shepherd on a stack's service → only the one with a new image counts", async () => {
    const rounds: boolean[] = [];
    for (const version of ['1', '2', '2'] as const) {
      rounds.push(await hasNewImage('site_web', imageOf(version)));
    }
    assert.deepEqual(rounds, [false, true, false]);
  });

  test('rm -f, restart and prune of containers of tasks → new tasks, and no ended container', async () => {
    await awaitTasks('site_web', 1, '2');
    const first = await docker('ps -q -f name=site_web');
    await docker('rm -f', first);
    assert.equal(await docker(`ps -aq -f id=${first}`), '');
    const second = await awaitReplacement(first);
    await docker('restart', second);
    const third = await awaitReplacement(second);
    assert.match(await docker('container prune -f'), new RegExp(`^${second}`, 'm'));
    assert.equal(await docker('ps -aq'), third);
    assert.match(await docker('service ps --no-trunc site_web'), /non-zero exit \(137\)/);
    await docker('service logs site_web');
  });

  test('ports on 0.0.0.0 and on :: → one family each, also after a restart of the daemon', async () => {
    await docker('run -d --name ports -p 0.0.0.0:7004:80 -p [::]:7006:80 -p 7000:80', imageOf('2'));
    const ports = ['0.0.0.0:7000', '0.0.0.0:7004', '[::]:7000', '[::]:7006'];
    const check = async (): Promise<true> => {
      assert.deepEqual((await docker('port ports 80')).split('\n').sort(), ports);
      assert.deepEqual(await familiesOf(7000), [true, true]);
      assert.deepEqual(await familiesOf(7004), [true, false]);
      assert.deepEqual(await familiesOf(7006), [false, true]);
      return true;
    };
    await waitFor('the ports', deadlineMs, check);
    await lab.lab('kill', 'm1');
    await lab.lab('start', 'm1');
    await waitFor('the same ports', deadlineMs, check);
  });

  test('a manager has restarted and answers _ping → it answers about the swarm, too', async () => {
    await lab.lab('stop', 'm1');
    await lab.lab('start', 'm1');
    await awaitPing();
    const { status, body } = await lab.http('m1', 'GET', '/nodes/m1');
    assert.equal(status, 200, body);
  });

  test('init --force-new-cluster with settings → they apply, and the manager is locked', async () => {
    const printed = await docker(
      'swarm init --force-new-cluster --autolock --task-history-limit 2',
    );
    assert.match(printed, /SWMKEY-1-/);
    const limit = '{{.Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit}}';
    assert.equal(await docker('info -f', limit), '2');
    await waitFor('the lock', deadlineMs, async () => {
      await lab.lab('stop', 'm1');
      await lab.lab('start', 'm1');
      await awaitPing();
      return /needs to be unlocked/.test((await lab.docker('m1', 'node', 'ls')).stderr);
    });
  });
}
