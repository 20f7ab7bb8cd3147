import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { ShoalError } from '#lib/errors';
import { type Logger, nullLogger } from '#lib/log';
import type { RunCommand } from '#lib/process/command';
import { seededRandom } from '#lib/random';
import { ignoreRejection } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { messagesOf } from '#model/reasons/lacks';
import { Presence } from '../containers/standalone/presence.ts';
import { onNetworks, plainRecord } from '../containers/standalone/testing/records.ts';
import type { StandaloneRecord } from '../containers/standalone/types.ts';
import { FakeRuntime } from '../runtime/testing/fake.ts';
import { requestOf } from '../runtime/testing/runtime-suite.ts';
import type { ContainerNetworks } from './container-networks.ts';
import { ModelKernel } from './kernel/testing/model-kernel.ts';
import { linkName } from './names.ts';
import { Networks } from './networks.ts';
import type { NodeNetworking } from './node-networking.ts';
import { memoryResolver } from './resolver/testing/memory-resolver.ts';
import { renderTable } from './sandbox/nft-table.ts';
import { noTables, type SwarmSource } from './table-source.ts';

type Networking = Omit<NodeNetworking, 'signal'>;
const waitMsMax = 60_000;
const noEnds = { dataPathAddress: '', managers: [] };
const place = {
  taskId: '',
  kind: 'own',
  networks: [],
  isInternal: false,
  isBridged: true,
} as const;

const swarm: SwarmSource = {
  nodeId: 'a',
  tables: noTables,
  attachments: { attach: () => assert.fail(), detach: () => assert.fail() },
  managers: [],
  tasks: () => [],
  hasAllTasks: () => true,
  containerIdOf: (taskId) => taskId,
  inUse: () => ({ containerIds: [], links: [] }),
  health: () => undefined,
};

/** A machine on the model of the kernel. It counts the programs that it runs. */
class World {
  readonly clock = new FakeClock();
  readonly runtime = new FakeRuntime({}, this);
  commands = 0;
  readonly errors: string[] = [];
  readonly kernel = new ModelKernel();
  /** The standalone containers. */
  records: readonly StandaloneRecord[] = [];
  networking: Networking | undefined;
  networks!: Networks;

  /** Advances the clock, because the resolver cannot listen without a real namespace. */
  async attach(id: string) {
    let isOver = false;
    const attaching = this.networking?.network.attach(id, place).finally(() => {
      isOver = true;
    });
    const done = attaching && ignoreRejection(attaching);
    await this.until(() => isOver);
    return done;
  }

  /** The disk is real, so no number of rounds is sure to be enough. */
  async until(isTrue: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(waitMsMax);
    while (!isTrue()) {
      signal.throwIfAborted();
      await this.clock.advanceAsync(100);
    }
  }

  /** Leaves the endpoint of a container that has port 8080, as an earlier run does. */
  async leavePortBehind(id: string): Promise<void> {
    const device = linkName(id);
    await this.leaveBehind('shoal-gw');
    await this.kernel.apply('shoal-gw', [
      { kind: 'add-link', name: device, type: { kind: 'bridge' } },
      { kind: 'replace-route', destination: '172.17.0.5', device },
    ]);
    const elements = new Map([['8080', '172.17.0.5 . 80']]);
    const type = 'inet_service : ipv4_addr . inet_service';
    const maps = new Map([['tcp_ports', { kind: 'map', type, elements } as const]]);
    const table = { family: 'ip', name: 'shoal', maps, targets: new Map(), hooks: new Map() };
    await this.kernel.apply(undefined, [{ kind: 'write-tables', text: renderTable(table) }]);
  }

  leaveBehind(name: string): Promise<void> {
    return this.kernel.apply(undefined, [{ kind: 'add-namespace', name }]);
  }

  get isOnline(): boolean {
    return this.networking !== undefined;
  }

  async open(folder: string): Promise<void> {
    const runCommand: RunCommand = async () => {
      this.commands++;
      return { code: 0, stdout: '', stderr: '' };
    };
    const log: Logger = { ...nullLogger, error: (message) => void this.errors.push(message) };
    const options = { dataRoot: folder, execRoot: folder, netnsDirectory: folder };
    this.networks = await Networks.open(
      { ...options, namespacePrefix: 'shoal-' },
      {
        disk: systemDisk,
        clock: this.clock,
        runtime: this.runtime,
        random: seededRandom(1),
        log,
        presence: () =>
          new Presence({
            get: (id) => this.records.find((record) => record.id === id),
            all: () => this.records,
          }),
        runCommand,
        kernel: this.kernel,
        startDetached: () => assert.fail('nothing is encrypted here'),
        readProcNet: async (name) => (name === 'protocols' ? 'SCTP 1\n' : ''),
        readResolvConf: () => '',
        openProbe: () => assert.fail('there is no other node'),
        placeResolver: memoryResolver(),
      },
    );
    this.networks.watch(async (state) => {
      this.networking = typeof state === 'string' ? undefined : state;
    });
  }
}

async function inWorld(story: (world: World, folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-local-'));
  const world = new World();
  await world.open(folder);
  try {
    await story(world, folder);
  } finally {
    await world.networks.close();
    await rm(folder, { recursive: true, force: true });
  }
}

describe('networks of a machine', () => {
  test('no container → the kernel is unchanged until the first one, which gets an address', () =>
    inWorld(async (world) => {
      await world.networks.leave();
      assert.equal(world.commands, 0);
      assert.equal(world.networking?.swarm, undefined);
      const attachment = await world.attach('a'.repeat(64));
      assert.match(attachment?.address.v4 ?? '', /^172\.17\./);
      assert.equal(world.networks.status('a'.repeat(64))?.kind, 'own');
    }));

  test("addresses of Docker's bridges → the node has them after a reboot, and no container does", () =>
    inWorld(async (world, folder) => {
      await world.networks.keptAddresses.keep(['172.17.0.2']);
      await world.networks.keptAddresses.keep(['172.18.0.1']);
      const rebooted = new World();
      await rebooted.open(folder);
      try {
        const { addresses = [] } = (await rebooted.kernel.read(undefined)) ?? {};
        const kept = addresses.map(({ address }) => address).filter((one) => /^172/.test(one));
        assert.deepEqual(kept, ['172.17.0.2/32', '172.18.0.1/32']);
        await rebooted.networks.leave();
        assert.match((await rebooted.attach('a'.repeat(64)))?.address.v4 ?? '', /^172\.19\./);
      } finally {
        await rebooted.networks.close();
      }
    }));

  test('an earlier run left a network → it is taken over at once', () =>
    inWorld(async (world) => {
      await world.leaveBehind('shoal-gw');
      await world.networks.leave();
      assert.ok(world.commands > 0);
    }));

  test('the kernel fails during a leave → removing the tunnels fails until they are gone', () =>
    inWorld(async (world) => {
      await world.leaveBehind('shoal-n-overlay');
      const { read } = world.kernel;
      world.kernel.read = () => Promise.reject(new ShoalError('unavailable', 'no memory'));
      await world.networks.leave();
      await assert.rejects(world.networks.removeTunnels(), /no memory/);
      world.kernel.read = read;
      await world.networks.removeTunnels();
      assert.deepEqual([...(await world.kernel.listNamespaces('shoal-n-'))], []);
    }));

  test('a container waits for the next swarm → its published ports are free for others', () =>
    inWorld(async (world) => {
      const waiting = plainRecord({
        phase: 'up',
        hasStarted: true,
        restart: { name: 'always', retriesMax: 0 },
        place: onNetworks('net'),
      });
      world.records = [waiting];
      await world.leavePortBehind(waiting.id);
      await world.networks.leave();
      await world.until(() => world.networking?.network.has(waiting.id) === false);
      await world.attach('web');
      const port = { protocol: 'tcp', publishedPort: 8080, targetPort: 80 } as const;
      assert.deepEqual(await world.networking?.network.publish('web', 'web', [port]), [port]);
    }));

  test('the kernel fails while a leftover is removed → it is removed later, and frees its port', () =>
    inWorld(async (world) => {
      const id = 'a'.repeat(64);
      await world.leavePortBehind(id);
      const { containers } = world.runtime;
      const list = containers.list.bind(containers);
      // Each attempt to tidy begins with a list of the containers.
      let attempts = 0;
      containers.list = () => {
        attempts++;
        return list();
      };
      world.kernel.onApplied = ({ kind }) => {
        if (attempts === 1 && kind === 'write-tables') throw new Error('no memory');
      };
      await world.networks.leave();
      await world.until(() => world.networking?.network.has(id) === false);
      await world.attach('web');
      const port = { protocol: 'tcp', publishedPort: 8080, targetPort: 80 } as const;
      assert.deepEqual(await world.networking?.network.publish('web', 'web', [port]), [port]);
      assert.equal(attempts, 2);
    }));

  test('the tables become unknown → attaching fails until there are none again', () =>
    inWorld(async (world) => {
      await world.networks.leave();
      const before = world.networking;
      await world.networks.suspend();
      assert.ok(!world.isOnline);
      await assert.rejects(async () => before?.network.attach('b', place), { code: 'unavailable' });
      await world.networks.leave();
      assert.ok(await world.attach('b'));
    }));

  test('the kernel refuses networks → every container fails, and the log has one error', () =>
    inWorld(async (world) => {
      await world.networks.leave();
      const { read } = world.kernel;
      world.kernel.read = () =>
        Promise.reject(new ShoalError('unavailable', 'Operation not permitted'));
      for (const id of ['a', 'b']) await assert.rejects(async () => world.attach(id));
      assert.match(
        messagesOf(world.networks.warnings).join(),
        /have no networks on this node: .*not permitted/,
      );
      assert.equal(world.errors.length, 1);
      world.kernel.read = read;
      assert.ok(await world.attach('c'));
      assert.deepEqual(world.networks.warnings, []);
    }));

  test('tables unknown, as on a locked manager → the networks of an earlier run are not touched', () =>
    inWorld(async (world) => {
      await world.leaveBehind('shoal-gw');
      await world.leaveBehind('shoal-n-overlay');
      world.kernel.applied.length = 0;
      await world.networks.settle();
      await world.clock.advanceAsync(3_600_000);
      assert.deepEqual([world.commands, world.kernel.applied, world.isOnline], [0, [], false]);
    }));

  test('an ended task has a container that never started → an unused overlay is still removed', () =>
    inWorld(async (world) => {
      const image = world.runtime.addImage('web:1').name;
      await world.runtime.containers.create(requestOf('never-started', image, ['true']));
      await world.leaveBehind('shoal-n-overlay');
      await world.networks.join(swarm, await world.networks.probe(noEnds), async () => undefined);
      await world.clock.advanceAsync(1_000);
      assert.equal(world.kernel.namespaces.has('shoal-n-overlay'), false);
    }));

  test('the task file lacks an attachment → overlays stay until a manager answers', () =>
    inWorld(async (world) => {
      const record = plainRecord({ phase: 'up', hasStarted: true, place: onNetworks('net') });
      world.records = [record];
      await world.leaveBehind('shoal-n-overlay');
      let isComplete = false;
      const source = { ...swarm, hasAllTasks: () => isComplete };
      await world.networks.join(source, await world.networks.probe(noEnds), async () => undefined);
      await world.networking?.network.attach(record.id, { ...place, kind: 'host' });
      await world.clock.advanceAsync(1_000);
      assert.equal(world.kernel.namespaces.has('shoal-n-overlay'), true);
      isComplete = true;
      await world.clock.advanceAsync(1_000);
      assert.equal(world.kernel.namespaces.has('shoal-n-overlay'), false);
    }));

  test('a task ends without ever having attached → its release removes an unused overlay', () =>
    inWorld(async (world) => {
      await world.leaveBehind('shoal-n-overlay');
      const source = { ...swarm, inUse: () => ({ containerIds: ['held'], links: [] }) };
      const joined: ContainerNetworks[] = [];
      const abilities = await world.networks.probe(noEnds);
      await world.networks.join(source, abilities, async (each) => void joined.push(each));
      await world.clock.advanceAsync(1_000);
      assert.equal(joined[0]?.has('held'), true, 'the agent releases only what the networks have');
      await joined[0]?.detach('held');
      assert.equal(joined[0]?.has('held'), false);
      assert.equal(world.kernel.namespaces.has('shoal-n-overlay'), false);
    }));

  test('the machine joins a swarm → containers get its networks only after its tasks have resumed', () =>
    inWorld(async (world) => {
      await world.networks.leave();
      const abilities = await world.networks.probe(noEnds);
      await world.networks.join(swarm, abilities, async () => assert.ok(!world.isOnline));
      assert.equal(world.networking?.swarm, swarm);
      await world.networks.leave();
      assert.deepEqual([world.isOnline, world.networks.swarm], [true, undefined]);
    }));
});
