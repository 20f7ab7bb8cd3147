import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { putRevision } from '#manager/state/history/storage';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { carriedPathLabel } from '#model/files/carried';
import { variablesOfLabel } from '#model/secrets/decrypted';
import { settings } from '#model/settings/table';
import {
  Annotations,
  Config,
  ConfigReference,
  ConfigSpec,
  ContainerSpec,
  Secret,
  SecretReference,
  SecretSpec,
  Service,
  ServiceRevision,
  ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { unusedVersionPeriodMs } from '../limits.ts';
import { unusedVersions, VersionReaper } from './version-reaper.ts';

const annotationsOf = (name: string): Annotations =>
  Annotations.create({
    name,
    labels: name.includes('.v') ? { [settings.versionOf.name]: 'c' } : {},
  });

function config(id: string, name: string): Config {
  return Config.create({ id, spec: ConfigSpec.create({ annotations: annotationsOf(name) }) });
}

function taskWith(configId: string): TaskSpec {
  const container = ContainerSpec.create({ configs: [ConfigReference.create({ configId })] });
  return TaskSpec.create({ container });
}

const specWith = (name: string, configId: string): ServiceSpec =>
  ServiceSpec.create({ annotations: Annotations.create({ name }), task: taskWith(configId) });

test('versions: nothing uses one at two checks → deleted; used, newest and own objects stay', async () => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const deps = { clock, store, random: seededRandom(1), log: nullLogger };
  const reaper = new VersionReaper(deps);
  const ids = (): string[] =>
    [...store.view.config.all(), ...store.view.secret.all()].map(({ id }) => id);
  const secret = SecretReference.create({ secretId: 'unused' });
  await store.update((tx) => {
    const names = { newest: 'c', spec: 'c.v1', previous: 'c.v2', task: 'c.v3', ended: 'c.v4' };
    for (const [id, name] of Object.entries(names)) tx.create('config', config(id, name));
    const spec = SecretSpec.create({ annotations: annotationsOf('s.v1') });
    tx.create('secret', Secret.create({ id: 'unused', spec }));
    const previousSpec = specWith('web', 'previous');
    tx.create('service', Service.create({ id: 's1', spec: specWith('web', 'spec'), previousSpec }));
    const statusOf = (state: TaskState) => TaskStatus.create({ state });
    const [running, failed] = [TaskState.RUNNING, TaskState.FAILED].map(statusOf);
    tx.create('task', Task.create({ id: 't1', spec: taskWith('task'), status: running }));
    const container = ContainerSpec.create({ secrets: [secret] });
    tx.create('task', Task.create({ id: 't2', spec: taskWith('ended'), status: failed }));
    tx.create(
      'task',
      Task.create({ id: 't3', spec: TaskSpec.create({ container }), status: failed }),
    );
  });
  try {
    reaper.start();
    await clock.advanceAsync(unusedVersionPeriodMs - 1);
    assert.equal(ids().length, 6);
    await clock.advanceAsync(1);
    assert.deepEqual(ids(), ['newest', 'previous', 'spec', 'task']);
    await store.update((tx) => tx.remove('service', 's1'));
    await clock.advanceAsync(unusedVersionPeriodMs);
    assert.equal(ids().length, 4);
    await clock.advanceAsync(unusedVersionPeriodMs);
    assert.deepEqual(ids(), ['newest', 'task']);
  } finally {
    await reaper.stop();
  }
});

test('versions: carried files → the newest three stay, until the stack no longer has the path', async () => {
  const store = createTestStore(new FakeClock());
  const piece = (name: string): Secret => {
    const replaced = name.includes('.v') && { [settings.versionOf.name]: 'html-1' };
    const labels = { [carriedPathLabel]: './html', ...replaced };
    const annotations = Annotations.create({ name, labels });
    return Secret.create({ id: name, spec: SecretSpec.create({ annotations }) });
  };
  const versions = [8, 9, 10, 11, 12].map((number) => `html-1.v${number}`);
  await store.update((tx) => {
    for (const name of ['html-1', ...versions]) tx.create('secret', piece(name));
  });
  assert.deepEqual(unusedVersions(store.view), versions.slice(0, 2));
  await store.update((tx) => tx.remove('secret', 'html-1'));
  assert.deepEqual(unusedVersions(store.view).toSorted(), versions.toSorted());
});

test("secrets with a service's decrypted variables → they stay exactly as long as a revision has them", async () => {
  const store = createTestStore(new FakeClock());
  await store.update((tx) => {
    for (const name of ['kept.v1', 'dropped.v2', 'dropped']) {
      const labels = { ...annotationsOf(name).labels, [variablesOfLabel]: 'web' };
      const spec = SecretSpec.create({ annotations: Annotations.create({ name, labels }) });
      tx.create('secret', Secret.create({ id: name, spec }));
    }
    const secrets = [SecretReference.create({ secretId: 'kept.v1' })];
    const task = TaskSpec.create({ container: ContainerSpec.create({ secrets }) });
    putRevision(
      tx,
      's1',
      ServiceRevision.create({ number: 1, spec: ServiceSpec.create({ task }) }),
    );
  });
  assert.deepEqual(unusedVersions(store.view).toSorted(), ['dropped', 'dropped.v2']);
});
