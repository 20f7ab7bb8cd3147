import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { context } from '#manager/control/testing/fixture';
import { adviceOf } from '#manager/health/problems/advice';
import { judgeBackups } from '#manager/health/problems/backups';
import { stackCopies } from '#manager/model/stack-copies';
import { stackLabel } from '#model/access/roles';
import { type Labels, settings } from '#model/settings/table';
import {
  type Service,
  StackCopy,
  VolumeBackupStatusState as State,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { BackupSite, type Volumes } from './testing/site.ts';

const daily = { schedule: '@daily' };

function withTarget(title: string, body: (site: BackupSite) => Promise<void>): void {
  test(`coverage: ${title}`, () =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await body(site);
    }));
}

async function deploy(
  site: BackupSite,
  name: string,
  volumes: Volumes,
  labels: Labels = {},
): Promise<Service> {
  const { id } = await site.deploy(name, volumes);
  return site.store.update((tx) => {
    const service = must(tx.service.get(id), 'it was created');
    const spec = must(service.spec, 'it has a spec');
    const annotations = { ...must(spec.annotations, 'it has a name'), labels };
    return tx.update('service', { ...service, spec: { ...spec, annotations } });
  });
}

async function states({ control }: BackupSite, all = true): Promise<string[]> {
  const { volumes } = await control.getBackupStatus({ all }, context);
  const names = Object.entries(State);
  return volumes.map(
    ({ volume, state }) => `${volume?.name} ${names.find(([, value]) => value === state)?.[0]}`,
  );
}

function advice({ store, clock }: BackupSite): string[] {
  return adviceOf(store.view, clock.now(), [])
    .filter(({ kind }) => kind === 'no-backup')
    .map(({ cause, command }) => `${cause} | ${command}`);
}

async function fail(site: BackupSite, name: string): Promise<void> {
  await site.run(name);
  await site.finish('no space left');
}

withTarget('volumes in each state → all are listed, worst first', async (site) => {
  await deploy(site, 'app', { new: daily, bare: {}, once: {}, full: daily });
  await deploy(site, 'db', { old: daily });
  await deploy(site, 'mail', { fresh: daily });
  await deploy(site, 'blog', { first: daily });
  for (const name of ['old', 'once', 'new', 'fresh']) await site.backUp(name);
  await fail(site, 'once');
  assert.deepEqual(await states(site), [
    ...['bare MISSING', 'first MISSING', 'once FAULTY'],
    ...['old SAVED', 'full SAVED', 'new SAVED', 'fresh SAVED'],
  ]);
  await site.backUp('once');
  assert.equal((await states(site))[2], 'once UNSCHEDULED');
  assert.ok(!(await states(site, false)).join().includes('bare'), 'older clients recover each');
});

withTarget('a cache or a disposable service → no alarm, unless it has settings', async (site) => {
  await deploy(site, 'web', { cache: {} }, { [settings.volumesShared.name]: '/cache' });
  await deploy(
    site,
    'db',
    { member: {}, dump: daily },
    { [settings.volumesDisposable.name]: 'true' },
  );
  assert.deepEqual(await states(site), ['dump MISSING', 'cache UNNEEDED', 'member UNNEEDED']);
  assert.deepEqual(advice(site), ['volume dump has no backup yet | shoal backup run dump']);
  const { omissions } = await site.control.getBackupStatus({ all: true }, context);
  assert.deepEqual(
    omissions.map(({ name }) => name),
    ['dump'],
  );
  await site.backUp('dump');
  assert.deepEqual(advice(site), []);
});

withTarget('a task with three volumes → each names what its backup includes', async (site) => {
  await deploy(site, 'app', { db: daily, index: daily, uploads: {} });
  const { volumes } = await site.control.getBackupStatus({ all: true }, context);
  assert.equal(volumes.length, 3);
  for (const { volume, together } of volumes) {
    const [operation] = await site.run(volume?.name ?? '');
    assert.deepEqual(
      operation?.volumes.map(({ name }) => name),
      [volume?.name, ...together],
    );
    await site.finish();
  }
});

withTarget(
  'a backup without settings fails → a problem of each stack that uses it',
  async (site) => {
    const web = await deploy(site, 'web', { uploads: {} }, { [stackLabel]: 'shop' });
    const sync = await deploy(site, 'sync', { uploads: {} }, { [stackLabel]: 'tools' });
    await site.place('gone', 1, ['shop_old'], 'w1');
    await fail(site, 'uploads');
    await fail(site, 'shop_old');
    const found = judgeBackups(site.store.view, site.clock.now()).map(
      ({ problem }) => `${problem?.objectName} ${problem?.stack} ${problem?.serviceId}`,
    );
    assert.deepEqual(found.sort(), [
      'shop_old shop ',
      `uploads shop ${web.id}`,
      `uploads tools ${sync.id}`,
    ]);
  },
);

withTarget('the forecast → names all volumes of a service, worst first', async (site) => {
  const { id, spec } = await deploy(site, 'app', { db: daily, uploads: {} });
  const running = {
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: TaskState.RUNNING }),
  };
  const task = { id: 't', serviceId: id, slot: 1, nodeId: 'w1', spec: spec?.task, ...running };
  await site.store.update((tx) => tx.create('task', Task.create(task)));
  await site.backUp('db');
  const { forecasts } = await site.control.getForecast({ node: 'w1' }, context);
  assert.match(
    forecasts[0]?.effects.find(({ objectName }) => objectName === 'app')?.detail ?? '',
    /volume uploads is only on w1 \(no backup\), as is db \(backup: about a minute old\)$/,
  );
});

withTarget(
  'no service mounts a volume any more → it lacks a backup until it is removed',
  async (site) => {
    const { id } = await deploy(site, 'app', { db: daily, uploads: {} });
    await site.backUp('db');
    await site.store.update((tx) => tx.remove('service', id));
    const omitted = async (): Promise<string[]> =>
      (await site.control.getBackupStatus({ all: true }, context)).omissions.map(
        ({ name }) => name,
      );
    assert.deepEqual(await states(site), ['uploads MISSING', 'db UNUSED']);
    assert.deepEqual(await omitted(), ['uploads']);
    const copy = StackCopy.create({ stack: 'pr' });
    await site.store.update((tx) => stackCopies.put(tx, 'pr', copy));
    const ofCopy = await deploy(site, 'pr_app', { pr_files: {} });
    await site.store.update((tx) => tx.remove('service', ofCopy.id));
    assert.deepEqual(await omitted(), ['uploads']);
    await site.describe('w1', { volumes: [] });
    assert.deepEqual(await omitted(), []);
  },
);
