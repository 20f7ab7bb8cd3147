import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { context } from '#manager/control/testing/fixture';
import { changeOwner } from '#manager/data/volumes/commit';
import { putTarget } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { volumeOperations } from '#model/volumes/operations';
import { putTracked } from '#model/volumes/tracked';
import {
  CreateServiceRequest,
  NodeVolume,
  RestoreBackupRequest,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { backupStatus } from '../status.ts';
import { BackupSite, hourMs, minuteMs, specWith } from '../testing/site.ts';

const daily = { schedule: '@daily', keep: 'all' };
const isRecovery = true;

/** The plan as `FROM>TO NAME=N …`, where N is the place of the backup among those of its name. */
async function plan(site: BackupSite, init: Partial<RestoreBackupRequest> = {}): Promise<string> {
  const request = RestoreBackupRequest.create({ volumeName: 'db', isDryRun: true, ...init });
  const { version } = site.store;
  const describe = async (one: RestoreBackupRequest) => {
    const { operation, message } = await site.control.restoreBackup(one, context);
    const { fromNodeId, toNodeId, volumes } = must(operation, 'there is a plan');
    const chosen = volumes.map(({ name, backup }) => {
      const at = site.snapshots(name, backup?.target).findIndex(({ id }) => id === backup?.id);
      return `${name}=${at < 0 ? 'none' : at + 1}`;
    });
    const backupId = volumes.find(({ name }) => name === one.volumeName)?.backup?.id ?? '';
    const exact = { ...one, backupId, fromNode: fromNodeId, toNode: toNodeId };
    return { text: `${fromNodeId}>${toNodeId} ${chosen.join(' ')}`, message, exact };
  };
  const { text, message, exact } = await describe(request);
  assert.equal((await describe(exact)).text, text, 'what the user agrees to is what happens');
  assert.equal(site.store.version, version, 'a dry run writes nothing');
  return `${text} ${message}`.trim();
}

function withTarget(title: string, body: (site: BackupSite) => Promise<void>): void {
  test(title, () =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await body(site);
    }),
  );
}

withTarget('restore: by default, time or id → that backup, in place', async (site) => {
  await site.deploy('db', { db: daily });
  await site.pass(500);
  const shownMs = site.clock.now() - 500;
  for (const _ of [1, 2, 3]) await site.backUp('db');
  assert.equal(await plan(site), 'w1>w1 db=3');
  assert.equal(await plan(site, { at: timestampOfMs(shownMs + minuteMs) }), 'w1>w1 db=2');
  assert.equal(
    await plan(site, { backupId: site.snapshots('db')[0]?.id.slice(0, 8) ?? '' }),
    'w1>w1 db=1',
  );
  for (const [init, error] of [
    [{ at: timestampOfMs(shownMs - 1) }, /no backup up to .*; its oldest is of .*T00:00:00Z/],
    [{ backupId: site.snapshots('')[0]?.id ?? '' }, /has the cluster's state, not volume db/],
    [{ backupId: '0000' }, /is ambiguous/],
    [{ backupId: 'latest' }, /is not valid/],
    [{ backupId: 'abcd' }, /backup abcd not found/],
    [{ volumeName: 'bd' }, /cannot restore volume bd: no target has a backup/],
    [{ toNode: 'w9' }, /node w9 not found/],
    [{ isRecovery }, /its node w1 is not down/],
  ] as const) {
    await assert.rejects(plan(site, init), error);
  }
  await site.control.restoreBackup(RestoreBackupRequest.create({ volumeName: 'db' }), context);
  await assert.rejects(plan(site), /has not ended/);
});

withTarget('restore: one volume of a task → the others only on request', async (site) => {
  await site.deploy('db', { db: daily, wal: daily });
  await site.backUp('db');
  assert.match(await plan(site), /^w1>w1 db=1 The same backup has volume wal/);
  assert.equal(await plan(site, { includesGroup: true }), 'w1>w1 db=1 wal=1');
  assert.match(await plan(site, { toNode: 'w2' }), /^w1>w2 db=1 wal=none /);
});

withTarget('restore: replicas with one name → each gets only its own backups', async (site) => {
  await site.deploy('db', { db: daily }, ['w1', 'w2', 'w3']);
  for (const node of ['w1', 'w2']) await site.backUp('db', { node });
  await assert.rejects(plan(site), /nodes w1, w2, w3 each have their own .* --from/);
  assert.equal(await plan(site, { fromNode: 'w1' }), 'w1>w1 db=1');
  assert.equal(await plan(site, { toNode: 'w2' }), 'w2>w2 db=2');
  await assert.rejects(plan(site, { fromNode: 'w3' }), /the one on node w3 has no backup/);
  await site.setState('w1', 'DOWN');
  await assert.rejects(plan(site, { isRecovery, toNode: 'w2' }), /it has another volume db/);
  await site.addNode('w4');
  assert.equal(await plan(site, { isRecovery }), 'w1>w4 db=1');
});

withTarget('restore: the volume was removed → it returns to its last node', async (site) => {
  await site.deploy('db', { db: {} }, ['w2']);
  await site.backUp('db');
  const removed = NodeVolume.create({ name: 'db', createdAt: timestampOfMs(site.clock.now()) });
  await site.describe('w2', { volumes: [], removedVolumes: [removed] });
  assert.equal(await plan(site), 'w2>w2 db=1');
});

withTarget('restore: one of two targets is unreachable → the user must name one', async (site) => {
  await site.addTarget({ name: 'near' });
  await site.deploy('db', { db: {} });
  await site.backUp('db', { target: 'far' });
  site.onCall = (_, { target }) => {
    if (target === 'near') throw new ShoalError('unavailable', 'no answer');
  };
  await assert.rejects(plan(site), /cannot tell which backup .*no answer.*--target/);
  assert.equal(await plan(site, { target: 'far' }), 'w1>w1 db=1');
});

withTarget(
  'recovery: a group → its newest complete backup; a gap only if allowed',
  async (site) => {
    await site.deploy('db', { db: daily, wal: daily, cache: {} });
    await site.backUp('db');
    await site.run('db');
    await site.finish('no answer', 1);
    await site.setState('w1', 'DOWN');
    await assert.rejects(plan(site), /is down; "shoal volume recover db --from w1 --allow-empty"/);
    await assert.rejects(plan(site, { isRecovery }), /also use volume cache.*--allow-empty/);
    assert.match(
      await plan(site, { isRecovery, allowsEmpty: true }),
      /^w1>w2 db=1 wal=1 cache=none The newer backup .* lacks volume wal/,
    );
  },
);

withTarget('recovery: the task has a volume on another node already → goes there', async (site) => {
  await site.deploy('db', { db: daily, files: daily });
  await site.backUp('db');
  await site.setState('w1', 'DOWN');
  await site.describe('w3', { volumes: [NodeVolume.create({ name: 'files', nodeBound: true })] });
  await site.control.useVolume({ name: 'files', node: 'w3', fromNode: 'w1' }, context);
  await site.pass(minuteMs);
  assert.equal(await plan(site, { isRecovery }), 'w1>w3 db=1');
  assert.equal(site.status('db').recovery, 'shoal volume recover db --from w1');
});

withTarget(
  'recovery: the machine has joined again → says so before any other refusal',
  async (site) => {
    await site.deploy('db', { db: daily });
    await site.backUp('db');
    await site.setState('w1', 'DOWN');
    const { id: trackedId, generation } = must(site.status('db').volume, 'it has a record');
    const volumes = [NodeVolume.create({ name: 'db', nodeBound: true, trackedId, generation })];
    await site.describe('w2', { volumes });
    await assert.rejects(plan(site, { isRecovery, toNode: 'w1' }), /run "shoal node rm w1"/);
  },
);

withTarget('recovery: node or service is removed → still a complete backup', async (site) => {
  const { id: serviceId } = await site.deploy('db', { db: daily, wal: daily });
  await site.backUp('db');
  await site.run('db');
  await site.finish('node w1 is down', 1);
  await site.store.update((tx) => tx.remove('node', 'w1'));
  await site.pass(minuteMs);
  await site.place('db', 1, ['db', 'wal'], 'w3');
  assert.match(await plan(site, { isRecovery }), /^w1>w3 db=1 wal=1 /);
  await site.control.removeService({ serviceId, mark: undefined }, context);
  assert.match(await plan(site, { isRecovery }), /^w1>w2 db=1 wal=1 /);
});

withTarget('recovery: the replica has started empty elsewhere → the lost data', async (site) => {
  await site.deploy('db', { db: daily }, ['w1', 'w2']);
  await site.backUp('db', { node: 'w1' });
  await site.store.update((tx) => tx.remove('node', 'w1'));
  await site.place('db', 1, ['db'], 'w3');
  await site.backUp('db', { node: 'w3' });
  assert.equal(
    await plan(site, { isRecovery }),
    'w1>w3 db=1 Node w3 sets its own volume db aside.',
  );
  await assert.rejects(plan(site, { isRecovery, toNode: 'w2' }), /has started empty on w3/);
});

withTarget(
  'recovery: the store is older than the backups → the repository counts',
  async (site) => {
    await site.deploy('db', { db: {} }, ['w1', 'w2']);
    for (const hostname of ['w1', 'w2']) await site.upload('far', { hostname, volumeId: hostname });
    await site.upload('far', { clusterId: 'stranger', volumeId: 'strange' });
    for (const id of ['w1', 'w2']) await site.setState(id, 'DOWN');
    await site.addNode('new', 'w2');
    assert.equal(await plan(site, { isRecovery, fromNode: 'w1', toNode: 'w3' }), 'w1>w3 db=1');
    assert.equal(await plan(site, { isRecovery, fromNode: 'w2', toNode: 'w2' }), 'w2>new db=2');
    await site.upload('far', { volumeId: 'second' });
    await assert.rejects(plan(site, { isRecovery, fromNode: 'w1' }), /2 different volumes .* --id/);
  },
);

withTarget('recovery: the store knows nothing → any node, with the group', async (site) => {
  for (const volumeName of ['db', 'wal']) {
    await site.upload('far', {
      volumeName,
      volumeId: volumeName,
      operationId: 'o',
      clusterId: 'x',
    });
  }
  assert.match(await plan(site, { isRecovery }), /^>w1 db=1 wal=1 Another swarm \(x\) has made/);
  assert.match(await plan(site), /^w1>w1 db=1 /);
});

withTarget('recovery: a rehearsal has added backups → they do not count', async (site) => {
  await site.deploy('db', { db: daily });
  await site.backUp('db');
  await site.upload('far', { volumeId: site.status('db').volume?.id ?? '', lineage: 'rehearsal' });
  await site.setState('w1', 'DOWN');
  const passedOver = /^w1>w2 db=1 The newer backup .* another copy of this swarm has made it/;
  assert.match(await plan(site, { isRecovery }), passedOver);
  const restored = { ...site.target(), lineage: 'real', formerLineages: [''] };
  await site.store.update((tx) => putTarget(tx, restored));
  assert.match(await plan(site, { isRecovery }), passedOver);
});

withTarget('recovery: a backup is newer than the restored state → a note', async (site) => {
  await site.deploy('db', { db: { keep: 'all' } });
  await site.backUp('db');
  const restoredStateTime = timestampOfMs(site.clock.now());
  await site.pass(minuteMs);
  await site.backUp('db');
  const restored = { ...site.target(), lineage: 'real', formerLineages: [''], restoredStateTime };
  await site.store.update((tx) => putTarget(tx, restored));
  const note = 'The backup of db is newer than the state of \\S+Z, from which .* a secret';
  assert.match(await plan(site), new RegExp(`^w1>w1 db=2 ${note}`));
  assert.equal(await plan(site, { at: restoredStateTime }), 'w1>w1 db=1');
  await site.setState('w1', 'DOWN');
  assert.match(await plan(site, { isRecovery }), new RegExp(`^w1>w2 db=2 ${note}`));
  await site.setState('w1', 'READY');
  await site.backUp('db');
  assert.equal(await plan(site), 'w1>w1 db=3');
});

withTarget('recovery: another swarm was restored once → its newest backup', async (site) => {
  for (const lineage of ['', 'second']) {
    await site.upload('far', { clusterId: 'x', lineage });
    await site.pass(minuteMs);
  }
  assert.match(await plan(site, { isRecovery }), /^>w1 db=2 /);
});

withTarget('restore: a clock was ahead → the backup that was made last', async (site) => {
  await site.deploy('db', { db: { keep: 'all' } });
  await site.backUp('db');
  site.clock.jump(8_760 * hourMs);
  await site.backUp('db');
  site.clock.jump(-8_760 * hourMs);
  assert.equal(await plan(site), 'w1>w1 db=2');
  await site.backUp('db');
  assert.equal(await plan(site), 'w1>w1 db=3');
});

withTarget('restore: a failed upload has left a snapshot → only by its id', async (site) => {
  await site.deploy('db', { db: { keep: 'all' } });
  const fail = async (): Promise<void> => {
    const [operation] = await site.run('db');
    const volumeId = operation?.volumes[0]?.id ?? '';
    await site.upload('far', { volumeId, operationId: operation?.id ?? '' });
    await site.finish('a file cannot be read');
    await site.pass(minuteMs);
  };
  await fail();
  await assert.rejects(plan(site), /may lack files. There is no intact backup. To take .* --id/);
  await site.backUp('db');
  await fail();
  assert.match(await plan(site), /^w1>w1 db=2 The newer backup .* may lack files/);
});

withTarget(
  'recovery: only the target knows of a failed upload → the user must choose',
  async (site) => {
    await site.deploy('db', { db: daily });
    await site.backUp('db');
    const volumeId = site.status('db').volume?.id ?? '';
    const { id } = await site.upload('far', { volumeId, operationId: 'after the last state' });
    site.lose(id, 'receipt');
    await site.setState('w1', 'DOWN');
    await assert.rejects(plan(site, { isRecovery }), /not confirmed.* newest intact .* anyway/);
    assert.match(await plan(site, { isRecovery, backupId: id }), /^w1>w2 db=2 Be careful /);
  },
);

withTarget('restore: a user has removed a receipt → the managers know better', async (site) => {
  await site.deploy('db', { db: daily });
  await site.backUp('db');
  site.lose(site.snapshots('db')[0]?.id ?? '', 'receipt');
  assert.equal(await plan(site), 'w1>w1 db=1');
});

withTarget('restore: a worker has added a snapshot → a note', async (site) => {
  await site.deploy('db', { db: daily });
  await site.backUp('db');
  await site.upload('far', { volumeId: site.status('db').volume?.id ?? '' });
  assert.match(await plan(site), /^w1>w1 db=2 The managers have no record of the backup/);
});

withTarget('recovery: the volumes of a task have two targets → both', async (site) => {
  await site.addTarget({ name: 'near' });
  await site.deploy('db', { db: { target: 'far' }, wal: { target: 'near' } });
  for (const name of ['db', 'wal']) await site.backUp(name);
  await site.setState('w1', 'DOWN');
  assert.equal(await plan(site, { isRecovery, allowsEmpty: true }), 'w1>w2 db=1 wal=1');
});

withTarget('restore: a new volume has the name of a removed one → both are found', async (site) => {
  await site.upload('far', { volumeId: 'removed' });
  const at = timestampOfMs(site.clock.now());
  await site.pass(minuteMs);
  await site.deploy('db', { db: daily });
  await site.backUp('db');
  assert.match(await plan(site), /^w1>w1 db=2 An earlier volume named db has backups up to /);
  assert.match(await plan(site, { at }), /^w1>w1 db=1 The backup is of another volume/);
});

withTarget('restore: a move was given back → the copy that it left is no choice', async (site) => {
  await site.deploy('db', { db: daily });
  await site.backUp('db');
  const record = must(site.status('db').volume, 'it has a backup');
  await site.store.update((tx) => putTracked(tx, { ...record, abandonedGeneration: 2 }));
  const copy = { name: 'db', nodeBound: true, trackedId: record.id, generation: 2 };
  await site.describe('w2', { volumes: [NodeVolume.create(copy)] });
  assert.equal(await plan(site), 'w1>w1 db=1');
});

async function copy(site: BackupSite, newName: string, init: Partial<RestoreBackupRequest> = {}) {
  const request = RestoreBackupRequest.create({
    volumeName: 'db',
    newName,
    isDryRun: true,
    ...init,
  });
  const { operation, message } = await site.control.restoreBackupCopy(request, context);
  assert.doesNotMatch(message, /volume use/);
  const { fromNodeId, toNodeId, volumes } = must(operation, 'there is a plan');
  return `${fromNodeId}>${toNodeId} ${volumes.map(({ name }) => name).join()}`;
}

withTarget('restore --to: a free name → on the same node, or on another', async (site) => {
  await site.deploy('db', { db: daily, wal: daily });
  await site.deploy('idle', { later: {} }, []);
  await site.backUp('db');
  assert.equal(await copy(site, 'test'), 'w1>w1 test');
  assert.equal(await copy(site, 'test', { toNode: 'w3' }), 'w3>w3 test');
  for (const [name, error] of [
    ['db', /node w1 has a volume db; choose another name with --to$/],
    ['wal', /node w1 has a volume wal; .* or replace its data with --into wal$/],
    ['later', /service idle mounts a volume later/],
    ['../x', /name of the new volume is not valid/],
    ['', /new volume/],
  ] as const) {
    await assert.rejects(copy(site, name, { toNode: 'w3' }), error);
  }
  await site.setState('w1', 'DOWN');
  assert.equal(await copy(site, 'test'), 'w2>w2 test');
});

withTarget(
  'restore: a volume with driver options → each refusal names --to, which works',
  async (site) => {
    await site.deploy('db', { db: daily });
    await site.backUp('db');
    const volumes = [NodeVolume.create({ name: 'db', nodeBound: true, hasOptions: true })];
    await site.describe('w1', { volumes });
    for (const state of ['READY', 'DOWN'] as const) {
      await site.setState('w1', state);
      for (const init of [{}, { isRecovery }]) {
        await assert.rejects(
          plan(site, init),
          /run "shoal backup restore db --from w1 --to db-restored"/,
        );
      }
      assert.match(await copy(site, 'db-restored'), / db-restored$/);
    }
  },
);

withTarget(
  'restore: the store has dropped a failed upload → its snapshot is still passed over',
  async (site) => {
    await site.deploy('db', { db: daily });
    await site.backUp('db');
    const operation = must((await site.run('db'))[0], 'it has begun');
    await site.upload('far', {
      volumeId: operation.volumes[0]?.id ?? '',
      operationId: operation.id,
    });
    await site.finish('a file cannot be read', 0, [
      { ...operation, phase: VolumeOperationPhase.UPLOADING },
    ]);
    await site.store.update((tx) => volumeOperations.put(tx, operation.id, undefined));
    assert.match(await plan(site), /^w1>w1 db=1 The newer backup .* its upload has failed/);
  },
);

withTarget(
  'restore: into a copy that no replica uses → says so, with the command',
  async (site) => {
    await site.deploy('db', { db: {} });
    await site.describe('w2', { volumes: [NodeVolume.create({ name: 'db', nodeBound: true })] });
    await site.backUp('db', { node: 'w2' });
    assert.match(
      await plan(site, { fromNode: 'w2' }),
      /^w2>w2 db=1 No task will use it: .*"shoal volume use db --node w2 --from w1"/,
    );
  },
);

withTarget(
  'recover: a global service has started empty on new nodes → each gets one lost volume',
  async (site) => {
    const spec = specWith('agent', { db: daily });
    const global = { ...spec, replicated: undefined, global: {} };
    await site.control.createService(CreateServiceRequest.create({ spec: global }), context);
    for (const id of ['w1', 'w2', 'w3']) await site.place('agent', id, ['db'], id);
    await site.backUp('db');
    for (const id of ['w1', 'w2']) await site.setState(id, 'DOWN');
    await assert.rejects(plan(site, { isRecovery, fromNode: 'w1' }), /service agent is global/);
    const warnings = (): string[] =>
      backupStatus(site.store.view, site.clock.now()).volumes.flatMap(
        ({ warning }) => warning || [],
      );
    assert.deepEqual(warnings(), []);

    for (const [id, hostname] of [
      ['n1', 'new'],
      ['n2', 'w1'],
    ] as const) {
      await site.addNode(id, hostname);
      await site.place('agent', id, ['db'], id);
    }
    assert.match(
      warnings().join('\n'),
      /^service agent has started empty on w1: "shoal volume recover db --from w1"/m,
    );
    const first = RestoreBackupRequest.create({ volumeName: 'db', isRecovery, fromNode: 'w1' });
    const operation = must((await site.control.restoreBackup(first, context)).operation, 'it runs');
    assert.equal(operation.toNodeId, 'n2');
    assert.match(
      await plan(site, { isRecovery, fromNode: 'w2' }),
      /^w2>n1 db=\d .*sets its own volume db aside/,
    );

    await site.store.update((tx) => changeOwner(tx, operation, site.clock.now()));
    assert.deepEqual(warnings(), [
      'service agent has started empty on new: "shoal volume recover db --from w2" brings this data there',
    ]);
  },
);

withTarget(
  'recover: the clocks of nodes are wrong → only the new node takes the volume of a global service',
  async (site) => {
    const spec = { ...specWith('agent', { db: daily }), replicated: undefined, global: {} };
    await site.control.createService(CreateServiceRequest.create({ spec }), context);
    const placeWithClock = async (id: string, aheadMs: number): Promise<void> => {
      await site.place('agent', id, ['db'], id);
      const createdAt = timestampOfMs(site.clock.now() + aheadMs);
      const volumes = [NodeVolume.create({ name: 'db', nodeBound: true, createdAt })];
      await site.describe(id, { volumes });
    };
    await placeWithClock('w1', 0);
    await placeWithClock('w2', 86_400_000);
    await site.backUp('db');
    await site.setState('w1', 'DOWN');
    await assert.rejects(plan(site, { isRecovery, fromNode: 'w1' }), /service agent is global/);
    await site.addNode('n1', 'new');
    await placeWithClock('n1', -86_400_000);
    assert.match(await plan(site, { isRecovery, fromNode: 'w1' }), /^w1>n1 /);
  },
);
