/** A whole application, deployed by `docker stack deploy`. */

import assert from 'node:assert/strict';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { run } from '../support/command.ts';
import type { TaskJson } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 90_000;
const folder = join(lab.directory, 'shop');
const services = ['shop_api', 'shop_cache', 'shop_db', 'shop_web'];

const isRunning = ({ Status, DesiredState }: TaskJson): boolean =>
  Status.State === 'running' && DesiredState === 'running';

async function deploy(version: string): Promise<void> {
  await cp(join(import.meta.dirname, 'testdata', 'shop.yml'), join(folder, 'shop.yml'));
  await writeFile(join(folder, 'page.txt'), `version ${version}`);
  await writeFile(join(folder, 'password.txt'), 'twelve bytes');
  await writeFile(join(folder, 'settings.txt'), 'service {{.Service.Name}}');
  const { code, stderr } = await run(
    'docker',
    ['stack', 'deploy', '--detach=true', '--prune', '-c', join(folder, 'shop.yml'), 'shop'],
    { env: { DOCKER_HOST: `unix://${lab.socket('m1')}`, VERSION: version } },
  );
  assert.equal(code, 0, stderr);
}

/** What the web server's containers have in a file. */
async function fileOfWeb(path: string): Promise<readonly string[]> {
  const nodes = new Map((await lab.nodes('m1')).map((node) => [node.ID, node]));
  const tasks = (await lab.tasks('m1', 'shop_web')).filter(isRunning);
  const read = async ({ NodeID = '', Status }: TaskJson): Promise<string> => {
    const host = nodes.get(NodeID)?.Description.Hostname ?? '';
    const file = `/proc/${Status.ContainerStatus?.PID}/root${path}`;
    return (await lab.exec(host, 'cat', file)).stdout;
  };
  return Promise.all(tasks.map(read));
}

/** The ids of the running tasks, by service. */
async function runningTasks(): Promise<Record<string, readonly string[]>> {
  const all = services.map(async (name) => {
    const tasks = await lab.tasks('m1', name);
    return [
      name,
      tasks
        .filter(isRunning)
        .map(({ ID }) => ID)
        .sort(),
    ] as const;
  });
  return Object.fromEntries(await Promise.all(all));
}

export function stack(): void {
  after(() => lab.docker('m1', 'stack', 'rm', 'shop'));

  test('deploy → all services answer, and the job completes', async () => {
    await deploy('1');
    await lab.awaitRunning('m1', 'shop_web', 2, deadlineMs);
    await waitFor('the job has completed', deadlineMs, async () => {
      const tasks = await lab.tasks('m1', 'shop_migrate');
      return tasks.some(({ Status }) => Status.State === 'complete');
    });
    await waitFor('w2 knows the port of the web server', deadlineMs, async () => {
      const web = await lab.exec('w2', 'curl', '-s', '-m', '5', 'http://127.0.0.1:8090/');
      return /version/i.test(web.stdout);
    });
    await waitFor('the API tells the size of its secret', deadlineMs, async () => {
      const api = await lab.exec('w2', 'curl', '-s', '-m', '5', 'http://127.0.0.1:8091/');
      return api.stdout.trim() === '12';
    });
  });

  test('deploy with another config → only its service gets new tasks', async () => {
    const before = await runningTasks();
    await deploy('2');
    await waitFor('the web server has its new config', deadlineMs, async () => {
      const { shop_web: web = [] } = await runningTasks();
      return web.length === 2 && web.every((id) => before.shop_web?.includes(id) === false);
    });
    const after = await runningTasks();
    assert.deepEqual({ ...after, shop_web: [] }, { ...before, shop_web: [] });
    assert.deepEqual(await fileOfWeb('/etc/page'), ['version 2', 'version 2']);
    assert.deepEqual(await fileOfWeb('/etc/settings'), Array(2).fill('service shop_web'));
  });

  test('deploy again, then a new label → no container is replaced, and no job runs', async () => {
    const taskIds = async (): Promise<string[]> =>
      (await lab.mustDocker('m1', 'stack', 'ps', '-q', 'shop')).split('\n').sort();
    const before = await taskIds();
    await deploy('2');
    await lab.mustDocker('m1', 'service', 'update', '-d', '--label-add', 'a=1', 'shop_db');
    // A later write gives the orchestrator time to act on the requests before it.
    await lab.mustDocker('m1', 'service', 'update', '-d', '--label-rm', 'a', 'shop_db');
    assert.deepEqual(await taskIds(), before);
  });

  test('the scheduled job runs on demand, and not by itself', async () => {
    assert.deepEqual(await lab.tasks('m1', 'shop_report'), []);
    const run = await lab.shoal('m1', 'service', 'run-now', 'shop_report');
    assert.equal(run.code, 0, run.stderr);
    const [task] = await lab.tasks('m1', 'shop_report');
    assert.equal(task?.Status.State, 'complete');
  });

  test('rollback → the web server has its former config', long, async () => {
    await lab.mustDocker('m1', 'service', 'rollback', '-q', 'shop_web');
    await waitFor('the former config', deadlineMs, async () => {
      const pages = await fileOfWeb('/etc/page');
      return pages.length === 2 && pages.every((page) => page === 'version 1');
    });
  });

  test('shoal stack deploy: a migration fails → exit 1, also when repeated', long, async (t) => {
    const file = join(folder, 'broken.yml');
    const migrate = {
      image: 'whoami:1',
      entrypoint: ['/missing'],
      deploy: { mode: 'replicated-job', restart_policy: { condition: 'none' } },
    };
    const needs = { migrate: { condition: 'service_completed_successfully' } };
    const web = { image: 'whoami:1', depends_on: needs };
    await writeFile(file, JSON.stringify({ services: { migrate, web } }));
    t.after(() => lab.shoal('m1', 'stack', 'rm', '--detach=false', 'broken'));
    for (const output of [/Creating service/, /^Updating service broken_migrate .*\n$/]) {
      const words = ['stack', 'deploy', '--resolve-image=never', '-c', file, 'broken'];
      const { code, stdout, stderr } = await lab.shoal('m1', ...words);
      assert.equal(code, 1, stderr);
      assert.match(stdout, output);
      assert.match(stderr, /service broken_migrate: 1 of 1 tasks failed and are not restarted/);
    }
  });

  test('rm → no container, network, secret or config is left', async () => {
    await lab.mustDocker('m1', 'stack', 'rm', 'shop');
    await waitFor('everything is gone', deadlineMs, async () => {
      const lists = ['service', 'network', 'secret', 'config'].map((kind) =>
        lab.mustDocker('m1', kind, 'ls', '-q', '--filter', 'label=com.docker.stack.namespace=shop'),
      );
      const left = await Promise.all(lists);
      const containers = await Promise.all(['m1', 'w1', 'w2'].map((host) => lab.containers(host)));
      return left.join('').trim() === '' && containers.flat().length === 0;
    });
  });
}
