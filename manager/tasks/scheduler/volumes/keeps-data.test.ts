/** A replica that had data never starts on another volume, unless a user asked and is told. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { Annotations, NodeSpecAvailability, TaskState } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { DataCluster, type Start } from './testing/data-cluster.ts';
import { outcome, story } from './testing/stories.ts';

const { ACTIVE, DRAIN } = NodeSpecAvailability;

const waitsForA = /^- no suitable node \(volume "db" is on node a, which is down\): .*away=move$/;

describe('a replica with data waits for its node', () => {
  const pauses: Readonly<Record<string, (cluster: DataCluster) => Promise<void>>> = {
    'scaled to 0': (cluster) => cluster.deploy({ replicas: 0 }),
    'its service removed': (cluster) => cluster.removeService(),
    'its tasks rejected, with a history of 1': async (cluster) => {
      cluster.host('a').rejectsTasks = true;
      await cluster.end('a');
      await cluster.run(40);
      cluster.host('a').rejectsTasks = false;
    },
  };
  for (const [name, pause] of Object.entries(pauses)) {
    story(
      `${name}, no report, a new leader, the node down → waits, then returns`,
      async (cluster) => {
        cluster.host('a').report = 'empty';
        await pause(cluster);
        await cluster.run();
        await cluster.connect('a', false);
        await cluster.changeLeader();
        await cluster.deploy({ replicas: 1 });
        assert.match(await outcome(cluster), waitsForA);
        await cluster.connect('a', true);
        assert.equal(await outcome(cluster), 'a');
        assert.equal(new Set(cluster.starts.map(({ volume }) => volume)).size, 1);
        assert.deepEqual(cluster.resets, []);
      },
    );
  }

  story(
    'the next run of a job → waits',
    async (cluster) => {
      await cluster.end('a', TaskState.COMPLETE);
      cluster.host('a').report = 'empty';
      await cluster.run();
      await cluster.connect('a', false);
      await cluster.restart();
      assert.match(await outcome(cluster), waitsForA);
    },
    { mode: 'job' },
  );

  story('another service with the same volume → waits, too', async (cluster) => {
    cluster.host('a').report = 'empty';
    await cluster.run();
    await cluster.connect('a', false);
    await cluster.deploy({}, 'backup');
    assert.match(await outcome(cluster, 'backup'), waitsForA);
  });

  story('a second replica → does not wait for the node of the first', async (cluster) => {
    await cluster.connect('a', false);
    await cluster.deploy({ replicas: 2 });
    assert.match(await outcome(cluster), /^- no suitable node .*\n[bc]$/);
  });

  story(
    'the node loses the label of a constraint → waits and names the constraint',
    async (cluster) => {
      const annotations = Annotations.create({ labels: { off: '1' } });
      await cluster.changeNode('a', { annotations });
      assert.match(
        await outcome(cluster),
        /on node a, which does not meet the constraint node.labels.off!=1\)/,
      );
    },
    { constraints: ['node.labels.off!=1'] },
  );

  story(
    'another volume for a while, then a rollback → the first node; both at once → waits',
    async (cluster) => {
      await cluster.changeNode('a', { availability: DRAIN });
      await cluster.deploy({ sources: ['other'] });
      assert.match(await outcome(cluster), /^[bc]$/);
      await cluster.changeNode('a', { availability: ACTIVE });
      await cluster.deploy({ sources: ['db'] });
      assert.equal(await outcome(cluster), 'a');
      await cluster.deploy({ sources: ['db', 'other'] });
      assert.match(
        await outcome(cluster),
        /"db" is on node a, but volume "other" is on node [bc]\)/,
      );
    },
  );

  story('a new constraint excludes its node → waits', async (cluster) => {
    await cluster.deploy({ constraints: ['node.id!=a'] });
    assert.match(
      await outcome(cluster),
      /on node a, which does not meet the constraint node.id!=a/,
    );
  });

  story(
    'a lower limit per node → a new task waits, and both replicas run on',
    async (cluster) => {
      await cluster.deploy({ maxReplicas: 1 });
      assert.match(await outcome(cluster), /^- .*as many replicas as are allowed.*\na\na$/);
    },
    { replicas: 2, sources: ['db-{{.Task.Slot}}'] },
  );

  story(
    'its node and its service are removed → a new service of that name waits',
    async (cluster) => {
      await cluster.removeService();
      await cluster.run();
      await cluster.removeNode('a');
      await cluster.run();
      await cluster.deploy();
      assert.match(await outcome(cluster), /^- .*on node a, which was removed from the swarm\)/);
    },
  );

  story(
    'a task was prepared elsewhere and never started, and its node is removed → waits',
    async (cluster) => {
      await cluster.connect('a', false);
      await cluster.run(2);
      await cluster.deploy({ replicas: 0, moves: false });
      await cluster.run();
      await cluster.removeNode('a');
      await cluster.deploy({ replicas: 1 });
      assert.match(await outcome(cluster), /^- .*on node a, which was removed from the swarm\)/);
    },
    { moves: true },
  );

  story('the volume has vanished from its disk → no task starts', async (cluster) => {
    await cluster.deploy({ replicas: 0 });
    await cluster.run();
    cluster.host('a').volumes.clear();
    await cluster.deploy({ replicas: 1 });
    await cluster.run(40);
    assert.equal(cluster.starts.length, 1);
  });

  story(
    'a volume for each task → no tie and no record',
    async (cluster) => {
      await cluster.connect('a', false);
      assert.match(await outcome(cluster), /^[bc]$/);
      assert.deepEqual(replicaVolumes.all(cluster.store.view), []);
    },
    { sources: ['db-{{.Task.ID}}'] },
  );
});

describe('a user gives the data up', () => {
  async function assertTold(cluster: DataCluster, expected: RegExp): Promise<void> {
    const said = await outcome(cluster);
    assert.match(said, expected);
    const events = cluster.resets.map(
      ({ type, attributes }) => `${type} ${attributes['node.name']} ${attributes.message}`,
    );
    assert.deepEqual(events, [`volume ${said}`]);
  }
  const staysOnA = /^[bc] starts with an empty volume "db": its data stays on node a$/;

  story(
    'by the label → moves and says so once; it stays when the node returns',
    async (cluster) => {
      await cluster.connect('a', false);
      await cluster.deploy({ moves: true });
      await assertTold(cluster, staysOnA);
      await cluster.connect('a', true);
      await cluster.run();
      await cluster.restart();
      assert.match(await outcome(cluster), /^[bc]$/);
    },
  );

  story(
    'by the label, and the node is removed → moves and says so, also with the host in the name',
    async (cluster) => {
      await cluster.removeNode('a');
      await assertTold(
        cluster,
        /^[bc] starts with an empty volume "db-[bc]": its data was on node a, which was removed/,
      );
    },
    { sources: ['db-{{.Node.Hostname}}'], moves: true },
  );

  for (const when of ['before', 'after']) {
    story(`by creating the volume again, reported ${when} the start → says so`, async (cluster) => {
      await cluster.deploy({ replicas: 0 });
      await cluster.run();
      if (when === 'after') cluster.host('a').report = 'late';
      cluster.host('a').volumes.set('db', 99);
      await cluster.run();
      await cluster.deploy({ replicas: 1 });
      await cluster.run();
      cluster.host('a').report = 'whole';
      await assertTold(
        cluster,
        /^a starts with a new volume "db": it was created again on node a$/,
      );
    });

    story(`by removing the volume, reported ${when} the assignment → says so`, async (cluster) => {
      await cluster.deploy({ replicas: 0 });
      await cluster.run();
      if (when === 'after') cluster.host('a').report = 'late';
      cluster.removeVolume('a', 'db');
      await cluster.run();
      await cluster.deploy({ replicas: 1 });
      await cluster.run();
      cluster.host('a').report = 'whole';
      await assertTold(
        cluster,
        /^. starts with an empty volume "db": its data was removed from node a$/,
      );
    });
  }

  story(
    'of a global service → says so, too',
    async (cluster) => {
      await cluster.changeNode('a', { availability: DRAIN });
      await cluster.run();
      cluster.removeVolume('a', 'db');
      await cluster.changeNode('a', { availability: ACTIVE });
      assert.match(await outcome(cluster), /^a starts with an empty volume "db": .*\nb\nc$/);
    },
    { mode: 'global' },
  );

  story('after restoring it elsewhere → goes to the copy', async (cluster) => {
    await cluster.deploy({ replicas: 0 });
    await cluster.run();
    cluster.host('c').volumes.set('db', 99);
    cluster.removeVolume('a', 'db');
    await cluster.run();
    await cluster.deploy({ replicas: 1 });
    await assertTold(cluster, /^c starts with another copy of volume "db"/);
  });

  story(
    'but the node returns before the replacement starts → the data counts again',
    async (cluster) => {
      await cluster.connect('a', false);
      await cluster.run(2);
      await cluster.connect('a', true);
      assert.equal(await outcome(cluster), 'a');
      await cluster.restart();
      assert.equal(await outcome(cluster), 'a');
    },
    { moves: true },
  );
});

describe('a replica without data', () => {
  test('its first node rejects it → another node, without a note', async (t) => {
    const cluster = await DataCluster.start(1);
    t.after(() => cluster.stop());
    for (const id of ['a', 'b']) cluster.host(id).rejectsTasks = true;
    await cluster.deploy();
    await cluster.run(60);
    assert.equal(await outcome(cluster), 'c');
  });
});

describe('a leader of an older version', () => {
  for (const source of ['task', 'report']) {
    test(`has placed the data, and only a ${source} shows where → learnt`, async (t) => {
      const cluster = await DataCluster.start(1);
      t.after(() => cluster.stop());
      if (source === 'task') cluster.host('a').report = 'empty';
      await cluster.changeLeader(() => 'a');
      await cluster.deploy();
      await cluster.run();
      if (source === 'task') await cluster.changeLeader();
      await cluster.deploy({ replicas: 0 });
      await cluster.run();
      await cluster.changeLeader();
      await cluster.connect('a', false);
      await cluster.deploy({ replicas: 1 });
      assert.match(await outcome(cluster), waitsForA);
    });
  }

  story('has moved the replica in between → it stays with its newer data', async (cluster) => {
    await cluster.changeLeader(() => 'c');
    await cluster.restart();
    await cluster.run();
    await cluster.end('c');
    await cluster.changeLeader();
    assert.equal(await outcome(cluster), 'c');
  });
});

/** Follows which volume each replica had, and which of these a user has given up. */
class Oracle {
  readonly cluster: DataCluster;
  readonly #last = new Map<string, Start>();
  readonly #givenUp = new Set<number>();
  #checked = 0;
  #mayMove = false;

  constructor(cluster: DataCluster) {
    this.cluster = cluster;
  }

  giveUp(volumes: Iterable<number | undefined>): void {
    for (const volume of volumes) this.#givenUp.add(volume ?? 0);
  }

  allowMoves(): void {
    this.#mayMove = true;
  }

  check(): void {
    const { starts, resets } = this.cluster;
    for (const start of starts.slice(this.#checked)) {
      const { task, name, volume } = start;
      const last = this.#last.get(`${task.slot} ${name}`);
      this.#last.set(`${task.slot} ${name}`, start);
      if (last === undefined || last.volume === volume) continue;
      const what = `replica ${task.slot} left volume ${name} on ${last.task.nodeId} for ${task.nodeId}`;
      const isGivenUp = this.#givenUp.has(last.volume);
      assert.ok(isGivenUp || this.#mayMove, `${what} unasked`);
      // If another replica has created the volume again, the note comes with the node's next report.
      if (name === 'db' && last.task.nodeId === task.nodeId) continue;
      assert.notEqual(task.localVolumes?.note, '', `${what} without a note`);
      assert.ok(
        resets.some(({ attributes }) => attributes['task.id'] === task.id),
        `${what} without an event`,
      );
    }
    this.#checked = starts.length;
  }
}

type Act = (oracle: Oracle, node: string, number: number) => unknown;

const acts: Readonly<Record<string, Act>> = {
  scale: ({ cluster }, _, replicas) => cluster.deploy({ replicas }),
  restart: ({ cluster }) => cluster.restart(),
  removeService: ({ cluster }) => cluster.removeService(),
  crash: ({ cluster }, node) => cluster.end(node),
  down: ({ cluster }, node) => cluster.connect(node, false),
  up: ({ cluster }, node) =>
    cluster.store.view.node.get(node) &&
    !cluster.hosts.has(`${node}2`) &&
    cluster.connect(node, true),
  drain: ({ cluster }, node, number) =>
    cluster.changeNode(node, { availability: number < 2 ? DRAIN : ACTIVE }),
  changeLeader: ({ cluster }) => cluster.changeLeader(),
  report: ({ cluster }, node, number) => {
    cluster.host(node).report = (['whole', 'late', 'empty'] as const)[number] ?? 'empty';
  },
  reject: ({ cluster }, node, number) => {
    cluster.host(node).rejectsTasks = number < 2;
  },
  removeVolume: (oracle, node, number) =>
    oracle.giveUp([oracle.cluster.removeVolume(node, number === 0 ? 'db' : `db-${number}`)]),
  removeNode: ({ cluster }, node, number) => number === 0 && cluster.removeNode(node),
  rejoin: ({ cluster }, node) => cluster.hosts.has(`${node}2`) || cluster.rejoin(node, `${node}2`),
  exclude: ({ cluster }, node, number) =>
    cluster.deploy({ constraints: number === 0 ? [`node.id!=${node}`] : [] }),
  move: (oracle, _, number) => {
    if (number === 0) oracle.allowMoves();
    return oracle.cluster.deploy({ moves: number === 0 });
  },
};

test('any history → a replica leaves its volume only if a user asked, with a note and an event', async () => {
  const step = fc.tuple(
    fc.constantFrom(...Object.keys(acts)),
    fc.constantFrom('a', 'b', 'c'),
    fc.nat(3),
    fc.nat(6),
  );
  const sources = fc.constantFrom(['db'], ['db-{{.Task.Slot}}'], ['db', 'db-{{.Task.Slot}}']);
  const history = fc.array(step, { minLength: 10, maxLength: 25 });
  await fc.assert(
    fc.property(sources, fc.constantFrom(0, 1, 5), history, async (sources, limit, steps) => {
      const cluster = await DataCluster.start(limit);
      const oracle = new Oracle(cluster);
      try {
        await cluster.deploy({ sources, replicas: 2 });
        await cluster.run(4);
        for (const [name, node, number, ticks] of steps) {
          await acts[name]?.(oracle, node, number);
          await cluster.run(ticks);
          oracle.check();
        }
      } finally {
        await cluster.stop();
      }
    }),
    { seed: 1, numRuns: runs(400, 15) },
  );
});
