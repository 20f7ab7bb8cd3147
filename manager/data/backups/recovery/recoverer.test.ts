import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { context } from '#manager/control/testing/fixture';
import { putTarget } from '#model/backups/targets';
import { withRebootMark } from '#model/node/reboot';
import { nodeOutages } from '#model/volumes/tracked';
import {
  Annotations,
  CreateServiceRequest,
  NodeSpec,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { BackupSite, hourMs, minuteMs, specWith, type Volumes } from '../testing/site.ts';

const labels = { 'shoal.volumes.away': 'recover', 'shoal.volumes.loss-max': '25h' };
const daily = { schedule: '0 3 * * *' };

async function deploy(site: BackupSite, volumes: Volumes = { db: daily }): Promise<void> {
  const annotations = Annotations.create({ name: 'app', labels });
  const spec = { ...specWith('app', volumes), annotations };
  const { service } = await site.control.createService(
    CreateServiceRequest.create({ spec }),
    context,
  );
  await site.place('app', 1, Object.keys(volumes), 'w1');
  const task = Task.create({
    id: 'waiting',
    serviceId: service?.id ?? '',
    slot: 1,
    spec: spec.task,
    serviceAnnotations: annotations,
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: TaskState.PENDING }),
  });
  await site.store.update((tx) => tx.create('task', task));
}

/** Runs `body` with the service `app` on w1, whose volume has a new backup. */
function withBackup(body: (site: BackupSite) => Promise<void>): Promise<void> {
  return BackupSite.with(async (site) => {
    await site.addTarget();
    await deploy(site);
    await site.backUp('db');
    await site.pass(5_000);
    await body(site);
  });
}

async function noteAfter(site: BackupSite, minutes: number): Promise<string> {
  await site.pass(minutes * minuteMs);
  await site.pass(5_000);
  return nodeOutages.get(site.store.view, 'w1')?.notes.db ?? '';
}

test('recovery: a new leader two days later → waits again, and counts the loss from the outage', () =>
  withBackup(async (site) => {
    await site.setState('w1', 'DOWN');
    assert.match(await noteAfter(site, 9), /once the node has been silent for 10 minutes/);
    await site.changeLeader(48 * hourMs);
    assert.match(await noteAfter(site, 9), /once the node/);
    assert.match(await noteAfter(site, 1), /being recovered on node w2/);
  }));

test('recovery: the first of two lost nodes returns → the other gets its whole time', () =>
  withBackup(async (site) => {
    for (const id of ['w1', 'w3']) await site.setState(id, 'DOWN');
    assert.match(await noteAfter(site, 30), /2 nodes are down/);
    await site.setState('w3', 'READY');
    assert.match(await noteAfter(site, 9), /once the node/);
    assert.match(await noteAfter(site, 1), /being recovered/);
  }));

test('recovery: the target fails → tried again; a user cancels → not again, by any leader', () =>
  withBackup(async (site) => {
    site.onCall = () =>
      Promise.reject(
        new ShoalError('unavailable', 'backup target far: no answer (https://secret)'),
      );
    await site.setState('w1', 'DOWN');
    assert.match(await noteAfter(site, 10), /far: no answer; the leader will try again$/);
    site.onCall = () => undefined;
    assert.match(await noteAfter(site, 1), /being recovered/);
    await site.cancel();
    await site.changeLeader();
    assert.match(await noteAfter(site, 60), /a user cancelled it/);
  }));

test('recovery: a dead daemon whose machine answers only through the tunnel → none begins', () =>
  withBackup(async (site) => {
    site.answers = () => true;
    await site.setState('w1', 'DOWN');
    assert.match(await noteAfter(site, 30), /the machine answers the leader/);
    site.answers = () => false;
    assert.match(await noteAfter(site, 10), /being recovered/);
  }));

test('recovery: the machine is silent for a while before its node is down → it begins', () =>
  withBackup(async (site) => {
    site.answers = () => false;
    await site.pass(30_000);
    await site.setState('w1', 'DOWN');
    assert.match(await noteAfter(site, 10), /being recovered/);
  }));

type Obstacle = readonly [string, RegExp, (site: BackupSite) => Promise<unknown>];

const obstacles: readonly Obstacle[] = [
  [
    'a restored swarm',
    /no backup since the swarm was restored/,
    (site) =>
      site.store.update((tx) =>
        putTarget(tx, { ...site.target(), lineage: 'new', formerLineages: [''] }),
      ),
  ],
  [
    'a firewall has dropped all probes while the node worked',
    /did not answer the leader's probes while it worked/,
    async (site) => {
      site.answers = () => false;
      for (let minute = 0; minute < 2; minute++) await site.pass(minuteMs);
      await site.changeLeader();
    },
  ],
  [
    'a reboot',
    /the reboot of node w1 has not ended/,
    (site) =>
      site.store.update((tx) => {
        const mark = withRebootMark({}, { kind: 'open', availability: 'active', bootId: 'b' });
        const spec = NodeSpec.create({ annotations: Annotations.create({ labels: mark }) });
        tx.update('node', { ...must(tx.node.get('w1'), 'w1 exists'), spec });
      }),
  ],
  [
    'a writer without the label',
    /a service that writes to it lacks/,
    (site) => site.deploy('other', { db: {} }),
  ],
  [
    'a second volume without a backup',
    /volume log has no backup/,
    (site) =>
      site.store
        .update((tx) => {
          const service = must(tx.service.all()[0], 'app exists');
          const spec = {
            ...specWith('app', { db: daily, log: daily }),
            annotations: service.spec?.annotations,
          };
          tx.update('service', { ...service, spec });
        })
        .then(() => site.place('app', 1, ['db', 'log'], 'w1')),
  ],
  ...(['snapshot', 'data'] as const).map(
    (file): Obstacle => [
      `the newest backup has lost its ${file}`,
      /because it is (missing|damaged).* run "shoal volume recover db --from w1 --id \w+"/,
      async (site) => {
        await site.backUp('db');
        site.lose(site.snapshots('db')[1]?.id ?? '', file);
      },
    ],
  ),
  [
    'no task needs the volume',
    /^$/,
    (site) => site.store.update((tx) => tx.remove('task', 'waiting')),
  ],
];

for (const [situation, note, prepare] of obstacles) {
  test(`recovery: ${situation} → none begins`, () =>
    withBackup(async (site) => {
      await prepare(site);
      await site.setState('w1', 'DOWN');
      assert.match(await noteAfter(site, 10), note);
      assert.ok(site.open.every(({ isRecovery }) => !isRecovery));
    }));
}
