import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { type Logger, nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { ignoreRejection } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { Presence } from '../../containers/standalone/presence.ts';
import type { Standalone } from '../../containers/standalone/standalone.ts';
import { onNetworks, plainRecord } from '../../containers/standalone/testing/records.ts';
import type { StandaloneRecord } from '../../containers/standalone/types.ts';
import { FakeRuntime } from '../../runtime/testing/fake.ts';
import type { RunCommand } from '../command.ts';
import { linkName } from '../names.ts';
import { LocalNetworks } from './local-networks.ts';

type Networking = Parameters<Standalone['online']>[0];
const roundsMax = 100;
const place = {
  taskId: '',
  kind: 'own',
  networks: [],
  isInternal: false,
  isBridged: true,
} as const;

/** A kernel that accepts every command and reports nothing. It counts the commands. */
class World {
  readonly clock = new FakeClock();
  readonly runtime = new FakeRuntime({}, this);
  commands = 0;
  readonly errors: string[] = [];
  /** While set, every program fails with this output. */
  complaint = '';
  /** What an earlier run left in the kernel: routes of the gateway namespace, rules of the node. */
  leftRoutes: readonly object[] = [];
  leftRules = 'table ip any {\n}\n';
  /** The standalone containers. */
  records: readonly StandaloneRecord[] = [];
  networking: Networking | undefined;
  readonly networks: LocalNetworks;

  /** Advances the clock, because the resolver cannot listen without a real namespace. */
  async attach(id: string) {
    let isOver = false;
    const attaching = this.networking?.network.attach(id, place).finally(() => {
      isOver = true;
    });
    const done = attaching && ignoreRejection(attaching);
    while (!isOver) await this.clock.advanceAsync(100);
    return done;
  }

  get isOnline(): boolean {
    return this.networking !== undefined;
  }

  constructor(folder: string) {
    const runCommand: RunCommand = async (_program, args) => {
      this.commands++;
      if (this.complaint !== '') return { code: 1, stdout: '', stderr: this.complaint };
      const routes = args.includes('-netns') ? this.leftRoutes : [];
      const stdout = args.includes('list') ? this.leftRules : `[]\n[]\n${JSON.stringify(routes)}\n`;
      return { code: 0, stdout, stderr: '' };
    };
    const log: Logger = { ...nullLogger, error: (message) => void this.errors.push(message) };
    const options = { dataRoot: folder, execRoot: folder, netnsDirectory: folder };
    this.networks = new LocalNetworks(
      { ...options, namespacePrefix: 'shoal-' },
      {
        clock: this.clock,
        runtime: this.runtime,
        random: seededRandom(1),
        log,
        standalone: {
          online: (networking) => {
            this.networking = networking;
          },
          offline: async () => {
            this.networking = undefined;
          },
          presence: new Presence(
            (id) => this.records.find((record) => record.id === id),
            () => this.records,
          ),
        },
        runCommand,
        startDetached: () => assert.fail('nothing is encrypted here'),
        readProcNet: async () => '',
        readResolvConf: () => '',
      },
    );
  }
}

async function inWorld(story: (world: World, folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-local-'));
  const world = new World(folder);
  try {
    await story(world, folder);
  } finally {
    await world.networks.close();
    await rm(folder, { recursive: true, force: true });
  }
}

describe('networks of a node outside a swarm', () => {
  test('no container → the kernel is unchanged until the first one, which gets an address', () =>
    inWorld(async (world) => {
      await world.networks.open();
      assert.equal(world.commands, 0);
      assert.equal(world.networking?.isMember, false);
      const attachment = await world.attach('a'.repeat(64));
      assert.match(attachment?.address.v4 ?? '', /^172\.17\./);
      assert.equal(world.networks.networkStatus('a'.repeat(64))?.kind, 'own');
    }));

  test('an earlier run left a network → it is taken over at once', () =>
    inWorld(async (world, folder) => {
      await mkdir(join(folder, 'shoal-gw'));
      await world.networks.open();
      assert.ok(world.commands > 0);
    }));

  test('a container waits for the next swarm → its published ports are free for others', () =>
    inWorld(async (world, folder) => {
      const waiting = plainRecord({
        phase: 'up',
        hasStarted: true,
        restart: { name: 'always', retriesMax: 0 },
        place: onNetworks('net'),
      });
      world.records = [waiting];
      world.leftRoutes = [{ dst: '172.17.0.5', dev: linkName(waiting.id) }];
      world.leftRules =
        'table ip shoal {\n\tmap tcp_ports {\n\t\telements = { 8080 : 172.17.0.5 . 80 }\n\t}\n}\n';
      await mkdir(join(folder, 'shoal-gw'));
      await world.networks.open();
      const hasLeft = () => world.networking?.network.has(waiting.id) === false;
      for (let round = 0; round < roundsMax && !hasLeft(); round++)
        await world.clock.advanceAsync(100);
      await world.attach('web');
      const port = { protocol: 'tcp', publishedPort: 8080, targetPort: 80 } as const;
      assert.deepEqual(await world.networking?.network.publish('web', 'web', [port]), [port]);
    }));

  test('the node joins a swarm → attaching fails until it leaves again', () =>
    inWorld(async (world) => {
      await world.networks.open();
      const before = world.networking;
      await world.networks.close();
      assert.ok(!world.isOnline);
      await assert.rejects(async () => before?.network.attach('b', place), { code: 'unavailable' });
      await world.networks.open();
      assert.ok(await world.attach('b'));
    }));

  test('the kernel refuses networks → every container fails, and the log has one error', () =>
    inWorld(async (world) => {
      await world.networks.open();
      world.complaint = 'Operation not permitted';
      for (const id of ['a', 'b']) await assert.rejects(async () => world.attach(id));
      assert.match(
        world.networks.warnings.join(),
        /have no networks on this node: .*not permitted/,
      );
      assert.equal(world.errors.length, 1);
      world.complaint = '';
      assert.ok(await world.attach('c'));
      assert.deepEqual(world.networks.warnings, []);
    }));

  test('a network of a swarm → not found, with Docker’s text', () =>
    inWorld(async (world) => {
      await world.networks.open();
      const requested = {
        target: 'net',
        aliases: [],
        addresses: [],
        containerId: 'a',
        containerName: 'a',
      };
      await assert.rejects(
        async () => world.networking?.attach(requested),
        /^ShoalError: network net not found/,
      );
    }));
});
