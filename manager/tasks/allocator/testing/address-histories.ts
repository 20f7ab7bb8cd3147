/** Any history of services, tasks, leaders and restarts: what must hold for the addresses of a network. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { isTerminal, observedState } from '#model/base/task-state';
import { IPAMConfig, TaskState } from '#proto/gen/swarm';
import { addressQuarantineMs } from '../limits.ts';
import { type AllocatorBench, lan, withBench } from './allocator-bench.ts';

interface Step {
  readonly kind: 'service' | 'tasks' | 'end' | 'reap' | 'remove' | 'wait' | 'leader' | 'restart';
  readonly which: number;
}

const kinds = [
  'service',
  'tasks',
  'tasks',
  'end',
  'end',
  'reap',
  'remove',
  'wait',
  'leader',
  'restart',
] as const;
const step: fc.Arbitrary<Step> = fc.record({ kind: fc.constantFrom(...kinds), which: fc.nat(50) });

/** Tracks the owners of addresses, and checks that released ones stay in quarantine. */
class Model {
  readonly #bench: AllocatorBench;
  #owned = new Map<string, string>();
  readonly #freedAtMs = new Map<string, number>();

  constructor(bench: AllocatorBench) {
    this.#bench = bench;
  }

  forget(): void {
    this.#freedAtMs.clear();
  }

  check(): void {
    const owned = this.#look();
    const nowMs = this.#bench.clock.now();
    for (const [address, owner] of this.#owned) {
      if (owned.get(address) !== owner) this.#freedAtMs.set(address, nowMs);
    }
    for (const [address, owner] of owned) {
      if (this.#owned.get(address) === owner) continue;
      const freedAtMs = this.#freedAtMs.get(address) ?? Number.NEGATIVE_INFINITY;
      // The check runs a few milliseconds after the change.
      assert.ok(nowMs - freedAtMs >= addressQuarantineMs - 100, `${address} was reused too soon`);
    }
    this.#owned = owned;
  }

  #look(): Map<string, string> {
    const owned = new Map<string, string>();
    const { view } = this.#bench.store;
    const nodes = view.node.all().map(({ status }) => status?.addr ?? '');
    const note = (address: string, owner: string): void => {
      assert.ok(!nodes.includes(address.split('/')[0] ?? ''), `${address} belongs to a node`);
      assert.ok(!owned.has(address), `${address} belongs to ${owned.get(address)} and ${owner}`);
      owned.set(address, owner);
    };
    for (const { id, endpoint } of view.service.all()) {
      for (const { addr } of endpoint?.virtualIps ?? []) note(addr, id);
    }
    for (const task of view.task.all()) {
      if (isTerminal(observedState(task))) continue;
      for (const { addresses } of task.networks) for (const addr of addresses) note(addr, task.id);
    }
    return owned;
  }
}

async function applyStep(
  bench: AllocatorBench,
  { kind, which }: Step,
  index: number,
): Promise<void> {
  const { view } = bench.store;
  const pick = <T>(list: readonly T[]): T | undefined => list[which % Math.max(1, list.length)];
  const service = pick(view.service.all());
  const live = view.task.all().filter((task) => !isTerminal(observedState(task)));
  if (kind === 'service') await bench.addService(`s${index}`, { networks: ['a'] });
  if (kind === 'tasks' && service !== undefined) await bench.addTasks(service.id, 1 + (which % 3));
  if (kind === 'end') {
    const task = pick(live);
    if (task !== undefined) await bench.setState(task.id, TaskState.FAILED);
  }
  if (kind === 'reap') {
    const task = pick(view.task.all());
    if (task !== undefined) await bench.remove('task', task.id);
  }
  if (kind === 'remove' && service !== undefined) await bench.remove('service', service.id);
  if (kind === 'wait') await bench.clock.advanceAsync(which * 500);
  if (kind === 'leader') await bench.newLeader();
  if (kind === 'restart') await bench.restart();
}

/** Kinds of networks, and how many addresses each has. */
const networkKinds = [
  ['an overlay', { pools: [IPAMConfig.create({ subnet: '10.9.0.0/28' })] }, 13],
  ['a LAN', { ...lan, pools: [IPAMConfig.create({ subnet: '10.9.0.0/28' })] }, 11],
] as const;

/** Defines the tests; `runs` says how many histories each of them tries. */
export function describeAddressHistories(runs: fc.Parameters<unknown>): void {
  for (const [place, network, size] of networkKinds)
    describe(`addresses: any history on ${place}`, () => {
      it('with new leaders and restarts → no address has two owners or skips quarantine', async () => {
        await fc.assert(
          fc.property(
            fc.array(step, { minLength: 25, maxLength: 60, size: 'max' }),
            async (steps) => {
              await withBench(async (bench) => {
                if (place === 'a LAN') {
                  await bench.addNode('m1', '10.9.0.3');
                  await bench.addNode('w1', '10.9.0.9');
                }
                await bench.addNetwork('a', network);
                await bench.addService('first', { networks: ['a'] });
                const model = new Model(bench);
                for (const [index, each] of steps.entries()) {
                  await applyStep(bench, each, index);
                  // After a restart, only the addresses of tasks still in the store are known.
                  if (each.kind === 'restart') model.forget();
                  model.check();
                }
                await bench.clock.advanceAsync(3 * addressQuarantineMs);
                model.check();
                const owners = bench.store.view.task
                  .all()
                  .filter((task) => observedState(task) === TaskState.PENDING).length;
                const services = bench.store.view.service.all();
                const requested = bench.store.view.task
                  .all()
                  .filter(
                    (task) =>
                      !isTerminal(observedState(task)) &&
                      services.some(({ id }) => id === task.serviceId),
                  );
                const orphans = bench.store.view.task
                  .all()
                  .filter(
                    (task) =>
                      observedState(task) === TaskState.PENDING &&
                      !services.some(({ id }) => id === task.serviceId),
                  );
                const withVip = services.filter(({ endpoint }) => endpoint !== undefined).length;
                const capacity = size - withVip - orphans.length;
                const served = owners - orphans.length;
                const blocked = place !== 'a LAN' && services.length > withVip;
                assert.ok(
                  blocked || served === Math.min(requested.length, capacity),
                  `${served} of ${requested.length}`,
                );
              });
            },
          ),
          runs,
        );
      });
    });
}
