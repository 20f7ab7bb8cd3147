/** Planned work behind a route. The real orchestrators stop and start the tasks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { stackLabel } from '#model/access/roles';
import { isRunning, observedState } from '#model/base/task-state';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  ContainerSpec,
  ContainerStatus,
  Mount,
  MountType,
  NetworkAttachment,
  NodeDescription,
  NodeSpecAvailability,
  type Task,
  TaskState,
  UpdateConfig,
  UpdateConfigFailureAction,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { holdOf } from '../holds/holds.ts';
import { TestCluster } from '../testing/test-cluster.ts';

interface Program {
  readonly needs?: string;
  readonly labels?: Record<string, string>;
  readonly ports?: string[];
  /** The service that connects to it. */
  readonly client?: string;
  readonly volume?: 'named' | 'anonymous';
  /** What requests notice of its replacement. */
  readonly effect: 'none' | 'overlap' | 'hold';
}

const ports = ['8000'];
const programs: Record<string, Program> = {
  nginx: {
    needs: 'web,shop,worker,cron,admin,foreign',
    labels: { 'shoal.route': 'a.test' },
    effect: 'overlap',
  },
  web: { needs: 'migrate:completed,cache,kafka', ports, client: 'nginx', effect: 'overlap' },
  shop: { needs: 'db', ports, client: 'nginx', volume: 'named', effect: 'hold' },
  migrate: { needs: 'db:healthy', effect: 'none' },
  db: { ports, client: 'web', volume: 'named', effect: 'hold' },
  cache: { needs: 'queue', ports, client: 'web', volume: 'anonymous', effect: 'hold' },
  kafka: { needs: 'queue', ports: ['9092'], client: 'web', effect: 'hold' },
  queue: { needs: 'init:completed', ports, client: 'web', effect: 'hold' },
  init: { effect: 'none' },
  cron: { needs: 'db', ports, client: 'admin', effect: 'hold' },
  worker: { needs: 'cache', effect: 'none' },
  beat: { needs: 'cache', ports, effect: 'none' },
  admin: { needs: 'db', ports, labels: { 'shoal.hold-routes': 'false' }, effect: 'none' },
  foreign: { ports, labels: { [stackLabel]: 'other' }, effect: 'none' },
};
const oneShots = ['migrate', 'init'];
const names = Object.keys(programs).filter((name) => !oneShots.includes(name));
const programOf = (name: string): Program => must(programs[name], 'it is listed');
const addressOf = (name: string): string => `10.0.0.${names.indexOf(name)}`;

function annotationsOf(name: string, needs = programOf(name).needs): Annotations {
  const labels = { ...programOf(name).labels, ...(needs && { 'shoal.depends-on': needs }) };
  return Annotations.create({ name, labels });
}

class Stack extends TestCluster {
  /** What has been so after any commit: `hold`, `gap NAME` and `overlap NAME`. */
  readonly seen = new Set<string>();

  static async deployed(): Promise<Stack> {
    const stack = new Stack();
    await stack.addNodes('n1', 'n2');
    await stack.store.update((tx) => {
      for (const node of tx.node.all()) {
        tx.update('node', { ...node, description: NodeDescription.create({ level: ownLevel }) });
      }
    });
    stack.behave = ({ serviceId, spec }) => {
      if (spec?.container?.image === 'bad') return 'fails';
      return oneShots.includes(serviceId) ? 'completes' : 'healthy';
    };
    const failureAction = UpdateConfigFailureAction.ROLLBACK;
    const update = UpdateConfig.create({ isOrderOpen: true, failureAction });
    // The route comes last, as in a deployment.
    for (const [name, { volume }] of Object.entries(programs).reverse()) {
      const mounts =
        volume === 'named' ? [Mount.create({ type: MountType.VOLUME, source: name })] : [];
      const mode = oneShots.includes(name)
        ? { replicatedJob: { maxConcurrent: 1, totalCompletions: 1 } }
        : { replicated: { replicas: 1 }, update };
      const task = { container: ContainerSpec.create({ image: 'good', mounts }) };
      await stack.createService(name, {
        spec: { annotations: annotationsOf(name), ...mode },
        task,
      });
      await stack.run(500);
    }
    await stack.settle();
    stack.store.watch(() => stack.#observe());
    return stack;
  }

  #observe(): void {
    const isHeld = holdOf(this.store.view, this.service('nginx')) !== undefined;
    if (isHeld) this.seen.add('hold');
    for (const name of names) {
      const states = this.tasks(name).map(observedState);
      const started = states.filter(
        (one) => one === TaskState.STARTING || one === TaskState.RUNNING,
      );
      if (started.length > 1) this.seen.add(`overlap ${name}`);
      if (this.running(name).length === 0 && !isHeld) this.seen.add(`gap ${name}`);
    }
  }

  /** The tasks also get addresses, and the agents report the listeners of marked ones. */
  override async step(pick?: (task: Task) => boolean): Promise<void> {
    await super.step(pick);
    await this.store.update((tx) => {
      for (const task of tx.task.all().filter(isRunning)) {
        const { ports, client, volume } = programOf(task.serviceId);
        const addresses = [`${addressOf(task.serviceId)}/24`];
        const networks = [NetworkAttachment.create({ addresses })];
        const hasClient = !client || this.running(client).some((one) => one.networks.length > 0);
        if (task.networks.length === 0) tx.update('task', { ...task, networks });
        else if (ports && task.upstream && task.status && !task.status.container && hasClient) {
          const container = ContainerStatus.create({
            listeners: { names: ports, clients: client ? [addressOf(client)] : [] },
            anonymousPaths: volume === 'anonymous' ? ['/data'] : [],
          });
          tx.update('task', { ...task, status: { ...task.status, container } });
        }
      }
    });
  }

  settle(): Promise<void> {
    return this.run(20_000, 500);
  }
}

function expectedOf(name: string): string[] {
  const { effect } = programOf(name);
  return [{ none: `gap ${name}`, overlap: `overlap ${name}`, hold: 'hold' }[effect]];
}

test('upstreams: any updates and elections → each service starts first, holds the route or does neither', () => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...names), fc.nat(8)), {
    minLength: 1,
    maxLength: 4,
  });
  return fc.assert(
    fc.property(steps, async (history) => {
      const stack = await Stack.deployed();
      for (const [at, [name, electionStep]] of history.entries()) {
        stack.seen.clear();
        await stack.updateService(name, { image: `v${at}` });
        await stack.run(electionStep * 50);
        await stack.restartLeader();
        await stack.settle();
        assert.deepEqual([...stack.seen], expectedOf(name), name);
      }
      await stack.stop();
    }),
    { seed: 1, numRuns: runs(60), examples: [[names.map((name): [string, number] => [name, 2])]] },
  );
});

test('upstreams: both nodes are drained in turn → only the stateless ones overlap, and no request meets a gap', async () => {
  const stack = await Stack.deployed();
  for (const node of ['n1', 'n2']) {
    await stack.setNode(node, { availability: NodeSpecAvailability.DRAIN });
    await stack.settle();
    await stack.setNode(node, { availability: NodeSpecAvailability.ACTIVE });
  }
  const needed = [...stack.seen].filter((one) => !/^gap (worker|beat|admin|foreign)/.test(one));
  assert.deepEqual(needed.sort(), ['hold', 'overlap nginx', 'overlap web']);
  await stack.stop();
});

test('upstreams: the first call is noticed at any step of an update → it completes without a gap', async () => {
  for (let steps = 0; steps < 8; steps++) {
    const stack = await Stack.deployed();
    await stack.updateService('cron', { image: 'next' });
    await stack.run(steps * 50);
    await stack.store.update((tx) => {
      const service = must(tx.service.get('cron'), 'it is deployed');
      const upstream = service.upstream && { ...service.upstream, isCalled: true };
      tx.update('service', { ...service, upstream });
    });
    await stack.settle();
    const images = stack.running('cron').map(({ spec }) => spec?.container?.image);
    assert.deepEqual([images, stack.seen.has('gap cron')], [['next'], false]);
    await stack.stop();
  }
});

test('upstreams: an update → the new task awaits the listeners of the old one, and has a probation', async () => {
  const stack = await Stack.deployed();
  await stack.updateService('web', { image: 'next' });
  await stack.settle();
  const [task] = stack.running('web');
  assert.deepEqual([task?.upstream?.awaitedListeners, task?.probation?.seconds], [ports, 5]);
  await stack.stop();
});

test('upstreams: the route loses its dependencies, or is removed → no service has the status', async () => {
  const changes = [
    (stack: Stack) =>
      stack.updateService('nginx', { spec: { annotations: annotationsOf('nginx', '') } }),
    (stack: Stack) => stack.removeService('nginx'),
  ];
  for (const change of changes) {
    const stack = await Stack.deployed();
    assert.deepEqual(stack.service('db').upstream?.fronts, ['nginx']);
    await change(stack);
    await stack.run(100);
    assert.deepEqual(
      stack.store.view.service.all().filter(({ upstream }) => upstream),
      [],
    );
    await stack.stop();
  }
});
