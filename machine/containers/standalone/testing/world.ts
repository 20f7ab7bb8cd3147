/** A node with standalone containers, whose daemon can crash at any time. */

import assert from 'node:assert/strict';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { isShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { NodeConditions } from '../../../conditions/node-conditions.ts';
import { openGate } from '../../../images/signatures/testing/open-gate.ts';
import { fakeBridges } from '../../../network/bridge/testing/fake-bridges.ts';
import { FakeRuntime } from '../../../runtime/testing/fake.ts';
import type { FakeProgram } from '../../../runtime/testing/fake-container.ts';
import { LocalVolumes } from '../../../volumes/volumes.ts';
import { Standalone } from '../standalone.ts';
import type { StandaloneRequest } from '../types.ts';
import { FakeNode, plainRequest } from './records.ts';

/** Rounds until a test gives up; far more than any operation needs. */
const roundsMax = 20_000;

/** A node whose daemon can crash at any time; disk, runtime and network stay. */
export class World {
  readonly imageGate = openGate;
  readonly defaultUserns = { isPrivate: false };
  readonly clock = new FakeClock();
  readonly memory = new MemoryDisk();
  readonly disk = this.memory.mount();
  readonly node = new FakeNode();
  readonly bridges = fakeBridges({ isUp: (id) => this.standalone.presence.isUp(id) });
  readonly conditions = new NodeConditions({ log: nullLogger });
  readonly runtime: FakeRuntime;
  program: FakeProgram = {};
  standalone!: Standalone;

  constructor() {
    this.runtime = new FakeRuntime({ program: () => this.program }, this);
    this.runtime.addImage('busybox');
  }

  async boot(isOnline = true): Promise<void> {
    const readMounts = async (): Promise<string> => '';
    const volumes = new LocalVolumes({ directory: '/data/volumes' }, { ...this, readMounts });
    this.standalone = await Standalone.open(
      {
        dataRoot: '/data',
        netnsDirectory: '/run/netns',
        namespacePrefix: 'shoal-',
        nodeHostname: () => 'n1',
      },
      {
        ...this,
        random: seededRandom(1),
        log: nullLogger,
        volumes,
        networks: this.node,
      },
    );
    if (isOnline) await this.node.announce(this.node.networking);
  }

  /** Starts another run of the daemon. The kernel keeps its state. */
  async crash(isOnline = true): Promise<void> {
    await this.standalone.stop();
    this.node.network.crash();
    this.node.network.attached.clear();
    await this.boot(isOnline);
  }

  create(changes: Partial<StandaloneRequest> = {}): Promise<string> {
    return this.standalone.create(plainRequest(changes));
  }

  async run(changes: Partial<StandaloneRequest> = {}): Promise<string> {
    const id = await this.create(changes);
    await this.standalone.start(id);
    return id;
  }

  async stateOf(id: string): Promise<string> {
    return (await this.runtime.containers.inspect(id))?.state ?? 'gone';
  }

  /** Lets time pass until the condition is true. */
  async until(what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
    for (let round = 0; round < roundsMax; round++) {
      if (await isTrue()) return;
      await settle();
      await this.clock.advanceAsync(50);
    }
    assert.fail(`never happened: ${what}`);
  }
}

export async function inWorld(story: (world: World) => Promise<void>): Promise<void> {
  const world = new World();
  try {
    await world.boot();
    await story(world);
  } finally {
    await world.standalone.stop();
  }
}

export async function refusal(work: Promise<unknown>): Promise<string> {
  try {
    await work;
  } catch (error) {
    assert.ok(isShoalError(error), String(error));
    return `${error.code}: ${error.message}`;
  }
  return 'accepted';
}
