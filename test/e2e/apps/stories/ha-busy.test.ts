/**
 * The example `postgres-ha` on machines whose CPUs and disks are all busy. The load lasts ten
 * minutes, or `SHOAL_BUSY_SECONDS`.
 */
import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustRun } from '../../support/command.ts';
import { HaLab } from '../postgres-ha.ts';

const lab = new HaLab();
const busyMs = 1_000 * Number(process.env.SHOAL_BUSY_SECONDS ?? 600);
assert.ok(busyMs > 0, 'SHOAL_BUSY_SECONDS must be a positive number');
/** A build gets only a small share of a CPU. */
const timeoutMs = 15 * 60_000;
const buildContext = join(lab.directory, 'build');

/** Keeps the size of the file, and each backup finds new data in it. */
const write = 'dd if=/dev/urandom of=/data/noise bs=1M count=16 conv=notrunc,fsync 2>/dev/null';
const spin = 'for cpu in $(seq $(nproc)); do while :; do :; done & done';

async function startLoad(): Promise<void> {
  const create = 'service create --mode global --no-resolve-image --init --update-monitor 0s';
  // On such a machine, the copy would outlast the longest freeze.
  const backup =
    'volume-label=shoal.backup.schedule=@yearly,volume-label=shoal.backup.quiesce=none';
  const volume = `--mount src=noise,dst=/data,${backup}`;
  await lab.cli(`${create} --name writers ${volume} busybox sh -c`, `while ${write}; do :; done`);
  await lab.cli(`${create} --name spinners busybox sh -c`, `${spin}; wait`);
}

function build(host: string): Promise<string> {
  const client = ['-H', `unix://${lab.socket(host)}`];
  return mustRun('docker', [...client, 'build', '--no-cache', buildContext], { timeoutMs });
}

/** Returns the number of runs. */
async function repeatUntil(endMs: number, work: () => Promise<unknown>): Promise<number> {
  let runs = 0;
  for (; Date.now() < endMs; runs++) await work();
  return runs;
}

/** Lists each change of the leader, the holder or the primary since the swarm was created. */
function roleChanges(): Promise<string> {
  const format = '{{.Action}}: {{.Actor.Attributes.message}}';
  return lab.cli('events --since 24h --until 0s --filter type=role --format', format);
}

async function runningContainers(): Promise<string[]> {
  const lists = await Promise.all(
    lab.hosts.map((host) => lab.mustDocker(host, 'ps', '--format', '{{.Names}}')),
  );
  return lists.flatMap((list) => list.trim().split('\n'));
}

describe('the shop on three busy machines', () => {
  before(async () => {
    await lab.startShop();
    await mkdir(buildContext);
    await writeFile(
      join(buildContext, 'Dockerfile'),
      `FROM busybox\nRUN mkdir /data && ${write}\n`,
    );
  });
  after(() => lab.down());

  test('tasks, builds and backups use all CPUs and disks → no role moves, and no container stops', async (t) => {
    const [roles, containers] = [await roleChanges(), await runningContainers()];
    for (const role of [/^leader:/m, /^address:/m, /^primary:/m]) assert.match(roles, role);
    const promotions = await lab.withCustomers(t, async () => {
      await startLoad();
      const endMs = Date.now() + busyMs;
      const [backups, ...builds] = await Promise.all([
        repeatUntil(endMs, () => lab.cli('backup run noise')),
        ...lab.hosts.map((host) => repeatUntil(endMs, () => build(host))),
      ]);
      t.diagnostic(`backups: ${backups}; builds on each host: ${builds.join(', ')}`);
      await lab.cli('service rm spinners writers');
    });
    const running = await runningContainers();
    const stopped = containers.filter((name) => !running.includes(name));
    assert.deepEqual([await roleChanges(), promotions, stopped], [roles, 0, []]);
  });
});
