/** The commands that separate a replica from its data, and those that the managers then advise. */
import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { must } from '#lib/assert';
import { keptFromPrune, unusedNote } from '#manager/data/volumes/guard';
import type { Hint } from '#manager/health/explain/finding';
import { explainPending } from '#manager/health/explain/placement';
import { changeNode } from '#manager/health/problems/testing/watch';
import type { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { outcome, story } from '#manager/tasks/scheduler/volumes/testing/stories';
import { putTracked } from '#model/volumes/tracked';
import {
  Annotations,
  Backup,
  NodeDescription,
  NodeSpec,
  NodeVolume,
  TrackedVolume,
} from '#proto/gen/swarm';
import { removeNode } from '../node/removal.ts';
import { context, createFixture } from '../testing/fixture.ts';
import { volumeHandlers } from './handlers.ts';

function controlOf({ store }: DataCluster): ReturnType<typeof volumeHandlers> {
  return volumeHandlers({ ...createFixture().deps, store });
}

async function use(cluster: DataCluster, node: string, fromNode = ''): Promise<unknown> {
  return controlOf(cluster).useVolume({ name: 'db', node, fromNode }, context);
}

async function abandon(cluster: DataCluster, fromNode = ''): Promise<unknown> {
  return controlOf(cluster).abandonVolume({ name: 'db', fromNode, onlyUnwritten: false }, context);
}

async function remove(cluster: DataCluster, nodeId: string): Promise<string> {
  await cluster.connect(nodeId, false);
  const deps = { ...createFixture().deps, store: cluster.store };
  return (await removeNode(deps, { nodeId, force: false })).warnings.join('\n');
}

async function advice(cluster: DataCluster, part: keyof Hint = 'command'): Promise<string[]> {
  await cluster.run();
  const { view } = cluster.store;
  const service = must(view.service.all()[0], 'the service exists');
  const [first] = await explainPending({ view, service, nowMs: 0 }, cluster.wanted());
  return (first?.diagnosis.hints ?? []).map((one) => one[part]).filter(Boolean);
}

async function report(
  cluster: DataCluster,
  id: string,
  init: Partial<NodeDescription>,
): Promise<void> {
  cluster.host(id).report = 'late';
  const description = NodeDescription.create({ hostname: id, ...init });
  await changeNode(cluster.store, id, { description });
}

async function label(cluster: DataCluster, id: string, labels: Record<string, string>) {
  const { spec } = must(cluster.store.view.node.get(id), 'the node exists');
  const annotations = Annotations.create({ labels });
  await changeNode(cluster.store, id, { spec: NodeSpec.create({ ...spec, annotations }) });
}

function labelsOf({ store }: DataCluster, id: string): Record<string, string> {
  return { ...store.view.node.get(id)?.spec?.annotations?.labels };
}

describe('node rm: labels', () => {
  story('the machine has joined again → it gets those that it lacks', async (cluster) => {
    const upkeep = { 'shoal.edge.health': 'fail', 'shoal.volumes.drain': 'keep' };
    await label(cluster, 'a', { db: 'yes', zone: 'old', 'shoal.image-tags': 'ignored', ...upkeep });
    await cluster.deploy({ constraints: ['node.labels.db==yes'] });
    await cluster.run();
    await cluster.rejoin('a', 'a2');
    await label(cluster, 'a2', { zone: 'new' });
    await cluster.run();
    assert.match(
      await remove(cluster, 'a'),
      /^node a \(a2\) .* gets its labels: db, shoal.image-tags\n.* with it on node a \(a2\)$/,
    );
    const expected = { db: 'yes', zone: 'new', 'shoal.image-tags': 'ignored' };
    assert.deepEqual([labelsOf(cluster, 'a2'), await outcome(cluster)], [expected, 'a2']);
  });

  story('its image tags were trusted → only the user trusts them again', async (cluster) => {
    await label(cluster, 'a', { 'shoal.image-tags': 'trusted' });
    await cluster.rejoin('a', 'a2');
    await cluster.run();
    assert.match(await remove(cluster, 'a'), /--label-add shoal.image-tags=trusted a2"/);
    assert.deepEqual(labelsOf(cluster, 'a2'), {});
  });

  story('a new machine has only the host name → it gets none', async (cluster) => {
    await label(cluster, 'a', { db: 'yes' });
    await cluster.rejoin('a', 'a2');
    cluster.host('a2').volumes.clear();
    await cluster.run();
    await remove(cluster, 'a');
    assert.deepEqual(labelsOf(cluster, 'a2'), {});
  });

  story('the disk has gone to a node that is no newer → it gets none', async (cluster) => {
    await label(cluster, 'a', { db: 'yes' });
    await cluster.rejoin('a', 'a2');
    await cluster.run();
    const former = must(cluster.store.view.node.get('a'), 'the node exists');
    await cluster.store.update((tx) => tx.remove('node', 'a'));
    await cluster.store.update((tx) => tx.create('node', { ...former, meta: undefined }));
    assert.match(await remove(cluster, 'a'), /continues with it/);
    assert.deepEqual(labelsOf(cluster, 'a2'), {});
  });
});

describe('node rm', () => {
  story(
    'the volume is abandoned, and its task is about to start → does not ask again',
    async (cluster) => {
      await cluster.connect('a', false);
      await cluster.run();
      for (const host of cluster.hosts.values()) host.isConnected = false;
      await abandon(cluster);
      await cluster.run();
      assert.notEqual(cluster.wanted()[0]?.nodeId, '');
      assert.match(await remove(cluster, 'a'), /service db, which continues without it$/);
    },
  );

  story(
    'the volume is abandoned, and no other node fits yet → does not ask again',
    async (cluster) => {
      for (const { id } of cluster.store.view.node.all()) await cluster.connect(id, false);
      await cluster.run();
      await abandon(cluster);
      await cluster.run();
      assert.match(await remove(cluster, 'a'), /service db, which continues without it$/);
    },
  );

  story(
    'a replica needs a volume → names it; the replica starts once it is abandoned',
    async (cluster) => {
      await assert.rejects(abandon(cluster), /no task waits for it/);
      assert.match(
        await remove(cluster, 'a'),
        /^volume db on node a has data of service db, which waits/,
      );
      assert.equal((await advice(cluster))[0], 'shoal volume abandon db --from a');
      await assert.rejects(abandon(cluster, 'b'), /no task waits for it on a node named b/);
      assert.deepEqual(await abandon(cluster, 'a'), {
        replicas: ['db.1'],
        names: ['db'],
        hostname: 'a',
      });
      const [node = '', ...note] = (await outcome(cluster)).split(' ');
      assert.match(note.join(' '), /^starts with an empty volume "db": its data was on node a/);
      await cluster.connect(node, false);
      assert.match(await outcome(cluster), /^- .*which is down/, 'only that task may leave');
    },
  );

  story('the machine has joined again → the replica continues there', async (cluster) => {
    await cluster.rejoin('a', 'a2');
    assert.deepEqual(await advice(cluster), ['shoal node rm a']);
    assert.match(await remove(cluster, 'a'), /continues with it on node a \(a2\)$/);
    assert.equal(await outcome(cluster), 'a2');
  });

  story('the machine has joined again with an empty disk → no advice to join', async (cluster) => {
    await remove(cluster, 'a');
    assert.match((await advice(cluster, 'text')).join(), /join the swarm again/);
    await report(cluster, 'b', { hostname: 'a' });
    assert.doesNotMatch((await advice(cluster, 'text')).join(), /join the swarm again/);
  });

  story('moves have left copies → the newest comes before an empty start', async (cluster) => {
    await remove(cluster, 'a');
    const copy = (name: string): NodeVolume => NodeVolume.create({ name, setAside: 'moved' });
    await report(cluster, 'b', { volumes: ['db.moved-1', 'db2.moved-3'].map(copy) });
    await report(cluster, 'c', { volumes: [copy('db.moved-2')] });
    const [first] = await advice(cluster);
    assert.equal(first, 'shoal volume backup --node c --output db.tar db.moved-2');
  });

  story(
    'a Docker Engine, whose volume a user has restored elsewhere → continues there',
    async (cluster) => {
      await cluster.removeService();
      await cluster.run();
      cluster.host('a').volumes.clear();
      cluster.host('a').report = 'late';
      await cluster.store.update((tx) => {
        const description = NodeDescription.create({ hostname: 'a' });
        tx.update('node', { ...must(tx.node.get('a'), 'it exists'), description });
      });
      await cluster.deploy({ sources: ['shop'], constraints: ['node.id==a'] }, 'shop');
      await cluster.run();
      await cluster.deploy({ constraints: [] }, 'shop');
      await cluster.connect('a', false);
      cluster.host('c').volumes.set('shop', 99);
      await cluster.run();
      await remove(cluster, 'a');
      assert.equal(await outcome(cluster, 'shop'), 'c');
    },
  );

  story('the volume is a share → no warning, and the replica goes elsewhere', async (cluster) => {
    cluster.host('a').report = 'late';
    await cluster.store.update((tx) => {
      const node = must(tx.node.get('a'), 'it exists');
      const volumes = node.description?.volumes.map((one) => ({ ...one, nodeBound: false })) ?? [];
      tx.update('node', { ...node, description: NodeDescription.create({ volumes }) });
    });
    await cluster.run();
    assert.equal(await remove(cluster, 'a'), '');
    assert.match(await outcome(cluster), /^[bc]$/);
  });
});

describe('volume use', () => {
  story('the replica runs with an empty volume → it returns to its data', async (cluster) => {
    await cluster.deploy({ constraints: ['node.id==b'] });
    assert.ok((await advice(cluster)).includes('shoal volume move db --from a'));
    await abandon(cluster);
    await cluster.run();
    await cluster.deploy({ constraints: [] });
    assert.match(await outcome(cluster), /^b/);
    assert.match(unusedNote(cluster.store.view, 'db', ['a']).join(), /use db --node a --from b"/);
    await assert.rejects(use(cluster, 'c'), /reports no such volume/);
    await assert.rejects(use(cluster, 'a'), /add --from b to leave that data behind/);
    await use(cluster, 'a', 'b');
    assert.equal(await outcome(cluster), 'a');
    await cluster.restart();
    assert.equal(await outcome(cluster), 'a');
    assert.deepEqual(unusedNote(cluster.store.view, 'db', ['a']), []);
  });

  story(
    'its node is removed, and another has a copy → only the command sends it there',
    async (cluster) => {
      cluster.host('c').volumes.set('db', 99);
      await remove(cluster, 'a');
      assert.equal((await advice(cluster))[0], 'shoal volume use db --node c --from a');
      await use(cluster, 'c');
      assert.equal(await outcome(cluster), 'c');
    },
  );

  story('the node has the data of another replica → refused', async (cluster) => {
    await cluster.deploy({ replicas: 2, constraints: ['node.id!=c'] });
    await cluster.run();
    await assert.rejects(use(cluster, 'b', 'a'), /it has the data of replica db.2/);
  });

  story(
    'the node lacks another volume of the task → refused',
    async (cluster) => {
      cluster.host('c').volumes.set('db', 99);
      await cluster.run();
      await assert.rejects(use(cluster, 'c', 'a'), /lacks volume wal/);
    },
    { sources: ['db', 'wal'] },
  );
});

describe('a lost node with a backup', () => {
  const recover = 'shoal volume recover db --from a';
  const copy = 'shoal backup restore db --from a --to db-restored';

  /** The service then gives these volumes driver options. */
  async function lose(cluster: DataCluster, ...withOptions: readonly string[]): Promise<void> {
    await cluster.connect('a', false);
    const lastBackup = Backup.create({ id: '2131b7ff00' });
    const volume = TrackedVolume.create({ id: 'v', name: 'db', nodeId: 'a', hostname: 'a' });
    await cluster.store.update((tx) => putTracked(tx, { ...volume, lastBackup }));
    await cluster.deploy({ withOptions });
  }

  story('a plain volume → explain and node rm name its recovery', async (cluster) => {
    await lose(cluster);
    assert.equal((await advice(cluster))[0], recover);
    await assert.rejects(remove(cluster, 'a'), new RegExp(`"${recover}" first`));
  });

  story('down, then removed → the task names the recovery before abandon', async (cluster) => {
    await lose(cluster);
    const ways = `gone for good, "${recover}" restores its backup; to start without the data`;
    assert.match(await outcome(cluster), new RegExp(`which is down.*${ways}`));
    await cluster.store.update((tx) => tx.remove('node', 'a'));
    assert.match(await outcome(cluster), new RegExp(`which was removed.*${ways}`));
  });

  story('driver options → a restore into a new volume, also after node rm', async (cluster) => {
    await lose(cluster, 'db');
    assert.equal((await advice(cluster))[0], copy);
    assert.match(await remove(cluster, 'a'), new RegExp(`"${copy}" restores its backup into`));
    assert.equal((await advice(cluster))[0], copy);
  });

  story(
    'its task is pinned, and has other volumes → the advice has the flag and the conditions',
    async (cluster) => {
      await lose(cluster, 'files');
      await assert.rejects(
        remove(cluster, 'a'),
        /--from a --allow-empty" once volume files is in use on another node and another node meets/,
      );
    },
    { sources: ['db', 'cache', 'files'], constraints: ['node.id==a'] },
  );

  story(
    'the volume with options is in use elsewhere → the others can be recovered without it',
    async (cluster) => {
      await lose(cluster, 'files');
      cluster.host('c').volumes.set('files', 99);
      await cluster.run();
      await controlOf(cluster).useVolume({ name: 'files', node: 'c', fromNode: 'a' }, context);
      await assert.rejects(remove(cluster, 'a'), new RegExp(`"${recover}" first`));
    },
    { sources: ['db', 'files'] },
  );

  story(
    'the volume is named after its node → node rm does not ask for a recovery',
    async (cluster) => {
      const lastBackup = Backup.create({ id: '2131b7ff00' });
      const volume = TrackedVolume.create({ id: 'v', name: 'db-a', nodeId: 'a', lastBackup });
      await cluster.store.update((tx) => putTracked(tx, volume));
      assert.match(await remove(cluster, 'a'), /backup restore db-a --from a --to db-a-restored/);
    },
    { sources: ['db-{{.Node.Hostname}}'] },
  );
});

describe('prune', () => {
  story(
    'a takeover has kept a volume for a service → kept, although no spec names it',
    async (cluster) => {
      const names = ['db-kept-dc8f97c3-1', 'gone-kept-dc8f97c3-1'];
      assert.deepEqual(keptFromPrune(cluster.store.view, 'b', names), names.slice(0, 1));
    },
  );

  story(
    'scaled to 0, or waiting for a machine that is back → kept, until the service goes',
    async (cluster) => {
      const kept = (id: string): string[] => keptFromPrune(cluster.store.view, id, ['db', 'other']);
      await cluster.deploy({ replicas: 0 });
      await cluster.run();
      assert.deepEqual([kept('a'), kept('b')], [['db'], []]);
      await cluster.rejoin('a', 'a2');
      assert.deepEqual(kept('a2'), ['db']);
      await cluster.removeService();
      assert.deepEqual(kept('a2'), []);
    },
  );
});

story(
  'a global service starts on a new node, and a lost one has a backup → the task names the command',
  async (cluster) => {
    const lastBackup = Backup.create({ id: '2131b7ff00' });
    const volume = TrackedVolume.create({ id: 'v', name: 'db', nodeId: 'gone', hostname: 'w1' });
    await cluster.store.update((tx) => putTracked(tx, { ...volume, lastBackup }));
    assert.match(
      await outcome(cluster),
      /^a\nb starts .*"shoal backup restore db --id 2131b7ff --from b"/,
    );
  },
  { mode: 'global' },
);
