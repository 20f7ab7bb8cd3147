/** What docker 29 and Compose 5 ask of the API: events, swap settings, images, `compose watch`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { it } from 'node:test';
import { clientPath } from '../../support/current-clients.ts';
import { mustRun } from '../support/command.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { clientEnv, docker, mustDocker } from './docker.ts';

/** Runs the client on m1. The words of `line` are its first arguments. */
function m1(line: string, ...more: readonly string[]): Promise<string> {
  return mustDocker('m1', [...line.split(' '), ...more]);
}

/** The actions of the events of containers whose names begin with `name`. */
async function actionsOf(name: string): Promise<string[]> {
  const filters = encodeURIComponent(JSON.stringify({ container: [name] }));
  const path = `/v1.52/events?since=1&until=${Date.now() / 1000}&filters=${filters}`;
  const { body } = await lab.http('m1', 'GET', path);
  const events = body.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)));
  return events.map(({ Action }) => Action);
}

function awaitAction(name: string, action: string): Promise<boolean> {
  return waitFor(`"${action}" of ${name}`, 60_000, async () =>
    (await actionsOf(name)).includes(action),
  );
}

const healthFlags = [
  '--health-cmd',
  'test ! -e /dev/bad',
  '--health-retries=1',
  '--health-interval=200ms',
];

function containerEvents(): void {
  it("events: health, restart and forced removal → Docker's events, and none for the checks", async () => {
    await m1('run -d --name checked', ...healthFlags, 'busybox', 'sleep', '1d');
    try {
      await awaitAction('checked', 'health_status: healthy');
      await m1('exec checked touch /dev/bad');
      await awaitAction('checked', 'health_status: unhealthy');
      assert.match(await m1('images busybox'), /busybox:latest .* [\d.]+MB +[\d.]+MB +U/);
      await m1('restart -t 0 checked');
    } finally {
      await m1('rm -f checked');
    }
    const actions = await actionsOf('checked');
    assert.deepEqual(
      actions.filter((action) => !action.startsWith('health_status')),
      [
        ...[
          'create',
          'start',
          'exec_create: touch /dev/bad',
          'exec_start: touch /dev/bad',
          'exec_die',
        ],
        ...['kill', 'kill', 'die', 'stop', 'start', 'restart', 'kill', 'die', 'destroy'],
      ],
    );
  });
}

function swapOfTasks(): void {
  it('service with swap settings → its container has them, and its events', async () => {
    await m1(
      'service create -d --no-resolve-image --name swapping --constraint node.hostname==m1',
      ...['--limit-memory=64m', '--memory-swap=16m', '--memory-swappiness=7'],
      ...['--stop-grace-period=0s', ...healthFlags, 'busybox', 'sleep', '1d'],
    );
    try {
      await awaitAction('swapping', 'health_status: healthy');
      const id = (await m1('ps -q --filter name=swapping')).trim();
      const format = '{{.HostConfig.MemorySwap}} {{.HostConfig.MemorySwappiness}}';
      assert.equal(await m1('inspect --format', format, id), `${80 * 2 ** 20} 7\n`);
      const info = await lab.get<{ CgroupVersion: string; MemoryLimit: boolean }>('m1', '/info');
      if (info.CgroupVersion === '1' && info.MemoryLimit)
        assert.equal(await m1(`exec ${id} cat /sys/fs/cgroup/memory/memory.swappiness`), '7\n');
    } finally {
      await m1('service rm swapping');
    }
    await awaitAction('swapping', 'destroy');
  });
}

const watchedFile = `
name: watched
services:
  app:
    image: watched
    build: .
    command: sleep 1d
    network_mode: none
    stop_grace_period: 0s
    develop:
      watch:
        - {action: sync, path: ./static, target: /static}
        - {action: sync+restart, path: ./src, target: /src}
`;

/** Starts `compose watch`, and runs `story` once it watches the files. */
async function whileWatching(
  file: string,
  story: (output: () => string) => Promise<void>,
): Promise<void> {
  const child = spawn(clientPath('docker'), ['compose', '-f', file, 'watch', '--no-up'], {
    // Compose locks the project with a PID file in XDG_RUNTIME_DIR. Use a new directory, because
    // the file of an earlier run may name a PID that another process has now.
    env: { ...process.env, ...clientEnv('m1'), XDG_RUNTIME_DIR: dirname(file) },
    detached: true,
  });
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      output += chunk;
    });
  try {
    await waitFor('Compose watches', 60_000, async () => output.includes('Watch enabled'));
    await story(() => output);
  } catch (cause) {
    throw new Error(`compose watch has printed: ${output}`, { cause });
  } finally {
    // The plugin is a child of the client, in the same process group.
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL');
    await closed;
  }
}

/** Changes the files of both rules, and waits until the container has them and has restarted. */
async function changeFiles(folder: string, output: () => string): Promise<void> {
  const steps: readonly [(directory: string) => Promise<unknown>, expected: string][] = [
    [(at) => mustRun('sed', ['-i', 's/1/2/', join(at, 'a')]), 'a:2\nb:1\n'],
    [(at) => rename(join(at, 'a'), join(at, 'c')), 'b:1\nc:2\n'],
    [(at) => rm(join(at, 'b')), 'c:2\n'],
  ];
  const restarts = (): number => output().match(/restarted/g)?.length ?? 0;
  for (const [change, expected] of steps) {
    const before = restarts();
    for (const name of ['static', 'src']) await change(join(folder, name));
    await waitFor('a restart', 60_000, async () => restarts() > before);
    const listing = 'for d in /static /src; do cd $d; grep -H . *; done';
    await waitFor(
      `the files ${expected}`,
      60_000,
      async () => (await m1('exec watched-app-1 sh -c', listing)) === expected.repeat(2),
    );
  }
  assert.doesNotMatch(output(), /error/i);
}

function composeWatch(): void {
  it(
    'compose watch: sed -i, a rename and a removal → synced, and restarted each time',
    long,
    async () => {
      const folder = await mkdtemp(join(tmpdir(), 'shoal-watch-'));
      const file = join(folder, 'compose.yaml');
      try {
        await writeFile(file, watchedFile);
        await writeFile(join(folder, 'Dockerfile'), 'FROM busybox\n');
        await m1('tag busybox watched');
        await m1('compose -f', file, 'up', '-d', '--no-build');
        for (const name of ['static', 'src']) {
          await mkdir(join(folder, name));
          for (const each of ['a', 'b']) await writeFile(join(folder, name, each), '1\n');
          await m1('cp', join(folder, name), 'watched-app-1:/');
        }
        await whileWatching(file, (output) => changeFiles(folder, output));
      } finally {
        await docker('m1', ['rm', '-f', 'watched-app-1']);
        await docker('m1', ['rmi', 'watched']);
        await rm(folder, { recursive: true, force: true });
      }
    },
  );
}

export function currentApi(): void {
  containerEvents();
  swapOfTasks();
  composeWatch();
}
