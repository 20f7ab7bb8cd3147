import assert from 'node:assert/strict';
import { must } from '#lib/assert';
import { abandonVolume, leaveNode, useFolder } from '#manager/data/volumes/places';
import { replicaFolders } from '#manager/state/places/folders';
import { isBlockedByOldTask } from '#model/reasons/task';
import { takeoverGroups } from '#model/takeover/records';
import { asDrained, leftFiles } from '#model/volumes/left-files';
import {
  type Node,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  TakeoverGroup,
  UpdateConfig,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { chooseDestination } from './destination.ts';
import { type DataCluster, nodeMemoryBytes } from './testing/data-cluster.ts';
import { outcome, story } from './testing/stories.ts';

const folder = { sources: ['/srv/pg'] };

/** Makes node a the scheduler's last choice. */
async function crowd(cluster: DataCluster): Promise<void> {
  await cluster.deploy({ sources: [], replicas: 2, constraints: ['node.id==a'] }, 'other');
  await cluster.run();
}

function nodeOf({ store: { view } }: DataCluster, id: string): Node {
  return must(view.node.get(id), 'the node exists');
}

function warningsOf(cluster: DataCluster, volumes = 'move'): string {
  const left = leftFiles(cluster.store.view, asDrained(nodeOf(cluster, 'a'), volumes));
  return left.map(({ Harm, Text }) => `${Harm}: ${Text}`).join();
}

function drain(cluster: DataCluster, volumes: string): Promise<void> {
  return cluster.changeNode('a', asDrained(nodeOf(cluster, 'a'), volumes).spec ?? {});
}

function use(cluster: DataCluster, to: string): Promise<unknown> {
  const request = { name: '/srv/pg/', node: to, fromNode: 'a' };
  return cluster.store.update((tx) => useFolder(tx, request, nodeOf(cluster, to)));
}

const waitsFor = (obstacle: string): RegExp =>
  new RegExp(`^- no suitable node \\(folder "/srv/pg" is on node a, ${obstacle}[^\n]*$`);
const leftFolder = 'b starts with another folder "/srv/pg": its files stay on node a';

for (const startsFirst of [false, true]) {
  story(
    `folders: a ${startsFirst ? 'start' : 'stop'}-first update, a crash and a stop → the same node`,
    async (cluster) => {
      await crowd(cluster);
      await cluster.restart();
      assert.equal(await outcome(cluster), 'a');
      await cluster.end('a');
      assert.equal(await outcome(cluster), 'a');
      await cluster.deploy({ replicas: 0 });
      await cluster.run();
      await cluster.changeLeader();
      await cluster.deploy({ replicas: 1 });
      assert.equal(await outcome(cluster), 'a');
    },
    { ...folder, startsFirst },
  );
}

const { ACTIVE, DRAIN, PAUSE } = NodeSpecAvailability;
const obstacles: Readonly<Record<string, (cluster: DataCluster, isOn: boolean) => Promise<void>>> =
  {
    'which is down': (cluster, isOn) => cluster.connect('a', !isOn),
    'which is drained': (cluster, isOn) =>
      cluster.changeNode('a', { availability: isOn ? DRAIN : ACTIVE }),
    'which is paused': async (cluster, isOn) => {
      await cluster.changeNode('a', { availability: isOn ? PAUSE : ACTIVE });
      await cluster.end('a');
    },
    'which .*constraint': async (cluster, isOn) => {
      await cluster.deploy({ constraints: isOn ? ['node.id!=a'] : [] });
      await cluster.end('a');
    },
    'which .*memory': async (cluster, isOn) => {
      await cluster.deploy({ memoryBytes: isOn ? 2 * nodeMemoryBytes : 0 });
      await cluster.end('a');
    },
  };

for (const [obstacle, set] of Object.entries(obstacles)) {
  story(
    `folders: a node ${obstacle} → the replica waits, also with a new leader, and returns`,
    async (cluster) => {
      await set(cluster, true);
      assert.match(await outcome(cluster), waitsFor(obstacle));
      await cluster.changeLeader();
      assert.match(await outcome(cluster), waitsFor(obstacle));
      await set(cluster, false);
      assert.equal(await outcome(cluster), 'a');
      assert.ok(cluster.starts.every(({ task }) => task.nodeId === 'a'));
    },
    folder,
  );
}

story(
  'folders: the node is removed → a warning, and the replica waits until a copy is named',
  async (cluster) => {
    await assert.rejects(use(cluster, 'c'), /task db\.1 still runs on node a/);
    await cluster.connect('a', false);
    const warnings = await cluster.store.update((tx) => leaveNode(tx, nodeOf(cluster, 'a')));
    assert.match(warnings.join(), /folder \/srv\/pg on node a has data of service db, which waits/);
    await cluster.removeNode('a');
    assert.match(await outcome(cluster), waitsFor('which was removed.*shoal volume use /srv/pg'));
    await use(cluster, 'c');
    assert.equal(await outcome(cluster), 'c');
  },
  folder,
);

story(
  'folders: abandoned → the replica leaves this once, and waits for its new node',
  async (cluster) => {
    await cluster.connect('a', false);
    await cluster.run();
    await cluster.store.update((tx) =>
      abandonVolume(tx, { name: '/srv/pg', fromNode: '', onlyUnwritten: false }),
    );
    assert.equal(await outcome(cluster), leftFolder);
    await cluster.connect('a', true);
    await cluster.connect('b', false);
    assert.match(await outcome(cluster), /^- .*is on node b, which is down/);
  },
  folder,
);

story(
  'folders: shoal.volumes.away=move → a drain needs no consent, and the replica leaves',
  async (cluster) => {
    assert.match(warningsOf(cluster), /^none: .*starts without it/);
    await drain(cluster, 'move');
    await cluster.run();
    assert.equal(await outcome(cluster), leftFolder);
  },
  { ...folder, moves: true },
);

story(
  'folders: a careful drain → the task runs on, and restarts there if the node keeps its data',
  async (cluster) => {
    assert.match(warningsOf(cluster), /^data: service db keeps data in folder \/srv\/pg of node a/);
    assert.equal(warningsOf(cluster, 'keep'), '');
    await drain(cluster, 'move');
    assert.match(await outcome(cluster), /which is drained.*\na$/);
    await drain(cluster, 'keep');
    await cluster.run();
    await cluster.end('a');
    assert.equal(await outcome(cluster), 'a');
  },
  folder,
);

for (const [source, kind, moves] of [
  ['/srv/nginx.conf', '', true],
  ['/srv/logs', '', true],
  ['/srv/pg', 'shared', true],
  ['/srv/conf', 'data', false],
] as const) {
  story(
    `folders: ${source}, of which the node says "${kind}" → the replica ${moves ? 'moves' : 'waits'}`,
    async (cluster) => {
      cluster.host('a').folderKinds = kind === '' ? {} : { [source]: kind };
      await crowd(cluster);
      await cluster.restart();
      assert.equal(await outcome(cluster), 'a');
      assert.equal(warningsOf(cluster) === '', moves);
      await cluster.connect('a', false);
      assert.match(await outcome(cluster), moves ? /^[bc]$/ : /^- .*which is down/);
      const shares = cluster.wanted()[0]?.localVolumes?.shares ?? [];
      assert.deepEqual(shares, kind === 'shared' ? [source] : []);
    },
    { sources: [source] },
  );
}

story(
  'folders: a record of version 0.6.0, in another spelling → the paths decide',
  async (cluster) => {
    await cluster.deploy({ replicas: 0 });
    await cluster.run();
    await cluster.store.update((tx) => {
      const record = must(replicaFolders.get(tx, 'db/1'), 'the replica has run');
      const places = record.places.map((place) => ({
        ...place,
        name: `/${place.name}`,
        folderKind: '',
      }));
      replicaFolders.put(tx, 'db/1', { ...record, places });
    });
    await cluster.connect('a', false);
    await cluster.deploy({ replicas: 1 });
    assert.match(await outcome(cluster), waitsFor('which is down'));
  },
  folder,
);

story(
  'folders: the node fails before it reports the first start → the replica waits',
  async (cluster) => {
    cluster.host('c').isConnected = false;
    await cluster.deploy({ sources: ['/srv/new'], constraints: ['node.id==c'] }, 'new');
    await cluster.run();
    await cluster.connect('c', false);
    await cluster.deploy({ constraints: [] }, 'new');
    assert.match(await outcome(cluster, 'new'), /^- .*"\/srv\/new" is on node c, which is down/);
  },
  folder,
);

story(
  'folders: a takeover, and the node on which Docker ran the replica is down → it waits',
  async (cluster) => {
    await cluster.connect('c', false);
    await cluster.deploy({ sources: ['/srv/new'], replicas: 0 }, 'new');
    await cluster.store.update((tx) => {
      const serviceId = tx.service.where('name', 'new')[0]?.id ?? '';
      const places = [{ serviceId, slot: 1, nodeId: 'c' }];
      takeoverGroups.put(tx, 'new', TakeoverGroup.create({ places }));
    });
    await cluster.deploy({ replicas: 1 }, 'new');
    assert.match(await outcome(cluster, 'new'), /^- .*"\/srv\/new" is on node c, which is down/);
  },
  folder,
);

story(
  'folders: the replica also has a volume → that cannot move away from the folder',
  async ({ store: { view } }) => {
    const move = (): Node => chooseDestination(view, { names: ['db'], fromNodeId: 'a' });
    assert.throws(move, /service db keeps data in folder \/srv\/pg of node a/);
  },
  { sources: ['/srv/pg', 'db'] },
);

story(
  'folders: the node has no session → a replica that may leave waits until it is down',
  async (cluster) => {
    await cluster.store.update((tx) => {
      const status = NodeStatus.create({ state: NodeStatusState.UNKNOWN });
      tx.update('node', { ...nodeOf(cluster, 'a'), status });
    });
    await cluster.end('a');
    assert.match(await outcome(cluster), /^- .* on node a, which is not ready/);
    await cluster.connect('a', false);
    assert.equal(await outcome(cluster), leftFolder);
  },
  { ...folder, moves: true },
);

story(
  'folders: no room beside the old task → a start-first update waits',
  async (cluster) => {
    await cluster.restart();
    assert.match(await outcome(cluster), /^- .*only the task that it replaces is in the way\na$/);
  },
  { ...folder, startsFirst: true, memoryBytes: nodeMemoryBytes },
);

story(
  'folders: a socket, and a mount that is marked as shared → no tie and no warning',
  async (cluster) => {
    assert.equal(warningsOf(cluster), '');
    await crowd(cluster);
    await cluster.restart();
    assert.equal(await outcome(cluster), 'b');
  },
  { sources: ['/mnt/nas', '/srv/app.sock'], labels: { 'shoal.volumes.shared': '/0/' } },
);

story(
  'folders: renamed, moved, and renamed back → the node with the newest files',
  async (cluster) => {
    await cluster.removeService();
    await cluster.deploy(folder, 'store');
    await cluster.run();
    await cluster.deploy({ constraints: ['node.id==c'], moves: true }, 'store');
    await cluster.run();
    await cluster.removeService('store');
    await cluster.deploy();
    assert.equal(await outcome(cluster), 'c');
  },
  folder,
);

for (const [gone, constraints] of [
  [['other', 'db'], []],
  [['db', 'other'], ['node.id!=c']],
] as const) {
  story(
    `folders: ${gone.join(', then ')} are removed from two nodes → the last that the constraints allow`,
    async (cluster) => {
      await cluster.deploy({ ...folder, constraints: ['node.id==c'] }, 'other');
      await cluster.run();
      await cluster.deploy({ sources: [], replicas: 2, constraints: ['node.id==a'] }, 'crowd');
      for (const name of gone) {
        await cluster.removeService(name);
        await cluster.run();
      }
      await cluster.deploy({ ...folder, constraints }, 'store');
      assert.equal(await outcome(cluster, 'store'), 'a');
    },
    folder,
  );
}

story(
  "folders: a start-first update waits, because each replica runs on the other's node → stop-first ends it",
  async (cluster) => {
    const { ACTIVE, DRAIN } = NodeSpecAvailability;
    const nodesBySlot = (): string[] =>
      cluster
        .wanted('db')
        .filter(({ nodeId }) => nodeId !== '')
        .sort((one, other) => one.slot - other.slot)
        .map(({ nodeId }) => nodeId);
    const deploy = async (settings: Parameters<DataCluster['deploy']>[0]): Promise<void> => {
      await cluster.deploy(settings);
      await cluster.run();
    };
    await deploy({ replicas: 2, maxReplicas: 1 });
    const homes = nodesBySlot();
    await deploy({ sources: [] });
    for (let turn = 0; turn < 9 && nodesBySlot().join() !== homes.toReversed().join(); turn++) {
      const node = nodesBySlot()[turn % 2] ?? '';
      await cluster.changeNode(node, { availability: DRAIN });
      await cluster.run();
      await cluster.changeNode(node, { availability: ACTIVE });
    }
    await deploy({ ...folder, startsFirst: true });
    assert.deepEqual(nodesBySlot(), homes.toReversed());
    // A release whose steps are removed keeps its new tasks, and goes on only with this note.
    assert.equal(cluster.wanted('db').filter(isBlockedByOldTask).length, 2);
    const update = UpdateConfig.create({
      order: UpdateConfigUpdateOrder.STOP_FIRST,
      parallelism: 0,
    });
    await deploy({ startsFirst: false, update });
    assert.deepEqual([await outcome(cluster), nodesBySlot()], [homes.toSorted().join('\n'), homes]);
  },
  folder,
);
