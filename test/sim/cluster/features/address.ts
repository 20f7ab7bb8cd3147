/**
 * An address that a provider routes. The provider obeys each run of the user's job when that ends,
 * also one on a node that the leader has lost.
 */
import type { Random } from '#lib/random';
import type { ContainerRequest } from '#machine/runtime/types';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { isLeavingEdge } from '#model/edge/edge-settings';
import { addressMoves, floatingOf } from '#model/edge/floating';
import { hostnameOf, isDown } from '#model/node/basics';
import { isUnattended } from '#model/service/one-off';
import { type Task, TaskState, UpdateClusterRequest } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { disturb, type Way } from '../support/link-faults.ts';
import { deploy, findService, removeAll, specOf, taskIdOf } from '../support/services.ts';

const job = 'move-ip';
const address = '203.0.113.7';

function targetIn(env: readonly string[] = []): string | undefined {
  return env.find((entry) => entry.startsWith('SHOAL_NODE='))?.split('=')[1];
}

class Provider {
  /** The hostname to which it routes the address. */
  routedTo: string | undefined;
  readonly #cluster: SimCluster;
  readonly #started = new Set<string>();
  /** The last stored state of the newest run. */
  #last: Task | undefined;
  /** Whether a run was given up with an unknown result, which justifies one repetition. */
  #mayRepeat = false;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.publish(job, (_request, { random }) => ({
      exitAfterMs: pick(random, [100, 1_500, 6_000]),
      ...(!cluster.isCalm && random.integer(5) === 0 && { code: 1 }),
    }));
    cluster.on('commit', (commit, view) => this.#onCommit(commit, view));
    cluster.on('container', (_host, event, request) => {
      const target = targetIn(request.env);
      if (target === undefined) return;
      if (event.kind === 'start') this.#onStart(request);
      if (event.kind === 'exit' && event.exit.code === 0) this.routedTo = target;
    });
  }

  #onStart(request: ContainerRequest): void {
    const id = taskIdOf(request);
    if (this.#started.has(id)) this.#cluster.fail('a run of the address job starts once', id);
    this.#started.add(id);
  }

  #onCommit({ changes }: Commit, view: ReadTx): void {
    for (const { table, kind, object } of changes) {
      if (table !== 'task' || !isUnattended(object)) continue;
      if (kind === 'create') this.#judge(object, view);
      if (kind === 'create' || object.id === this.#last?.id) this.#last = object;
      const isGivenUp =
        object.desiredState === TaskState.REMOVE && !isTerminal(observedState(object));
      this.#mayRepeat ||= isGivenUp;
    }
  }

  #judge(run: Task, view: ReadTx): void {
    const [cluster, last] = [this.#cluster, this.#last];
    if (last === undefined) return;
    const [from, to] = [last, run].map(({ spec }) => targetIn(spec?.container?.env));
    const state = observedState(last);
    const runner = view.node.get(last.nodeId);
    if (!isTerminal(state) && state >= TaskState.ASSIGNED && runner && !isDown(runner)) {
      cluster.fail('one address job runs at a time', `${last.id} has not ended`);
    }
    if (state !== TaskState.COMPLETE || last.desiredState !== TaskState.REMOVE) {
      cluster.count('address jobs repeated');
      return;
    }
    cluster.count('addresses moved');
    const formers = view.node.all().filter((node) => hostnameOf(node) === from);
    const isSound =
      formers.length === 1 &&
      formers.every(
        (node) =>
          !isDown(node) &&
          !isLeavingEdge(node) &&
          !node.description?.floating?.isUnfit &&
          !node.fitness?.handicap,
      ) &&
      (formers[0]?.meta?.createdVersion ?? 0) < (last.meta?.createdVersion ?? 0);
    const isReaddressed =
      from === to && `${last.spec?.container?.env}` !== `${run.spec?.container?.env}`;
    if (!isSound || isReaddressed || this.#mayRepeat) return;
    cluster.fail('the address job runs only for a reason', `from ${from} to ${to}`);
  }
}

async function configure(cluster: SimCluster, random: Random, isOn: boolean): Promise<void> {
  const [stored] = cluster.view.cluster.all();
  if (stored?.spec?.annotations === undefined) return;
  const labels = {
    ...stored.spec.annotations.labels,
    'shoal.edge.address': isOn ? address : '',
    'shoal.edge.address-job': isOn ? job : '',
  };
  const spec = { ...stored.spec, annotations: { ...stored.spec.annotations, labels } };
  const request = { clusterId: stored.id, clusterVersion: stored.meta?.version, spec };
  await cluster.control(random, `${isOn ? 'set' : 'remove'} the floating address`, (control) =>
    control.updateCluster(UpdateClusterRequest.create(request)),
  );
}

async function cutOff(
  cluster: SimCluster,
  random: Random,
  host: SimHost | undefined,
): Promise<void> {
  if (host === undefined) return;
  const others = cluster.hosts.filter((other) => other !== host);
  const ways = others.flatMap((other): Way[] => [
    [host, other],
    [other, host],
  ]);
  const what = { kind: 'partition', ways, delayMs: Number.POSITIVE_INFINITY };
  await disturb(cluster, what, pick(random, [9_000, 20_000]), `${host.name} | all others`);
}

function start(cluster: SimCluster): Behaviour {
  const provider = new Provider(cluster);
  const holder = (): SimHost | undefined =>
    cluster.hosts.find(({ name }) => name === provider.routedTo);
  const hasAddress = (host: SimHost | undefined): boolean =>
    host?.floating.applied.addresses.length === 1;
  return {
    setUp: async (random) => {
      await deploy(cluster, random, specOf(job, { image: `${job}:1`, replicas: 0 }));
      await configure(cluster, random, true);
    },
    faults: {
      'cut off the holder': { everyMs: 20_000, run: (random) => cutOff(cluster, random, holder()) },
    },
    unsettled: () => {
      const shown = floatingOf(cluster.view)?.holders.map(hostnameOf).join();
      if (shown === undefined) return undefined;
      if (shown !== provider.routedTo)
        return `the address leads to ${provider.routedTo}, not to ${shown}`;
      return hasAddress(holder()) ? undefined : `${shown} lacks the address`;
    },
    tearDown: async () => {
      if (floatingOf(cluster.view) !== undefined)
        await configure(cluster, cluster.world.random, false);
      await removeAll(cluster, job);
    },
    leftover: () => {
      if (findService(cluster, job) || addressMoves.all(cluster.view).length > 0)
        return `${job} is stored`;
      return cluster.hosts.filter(hasAddress).map(({ name }) => `${name} has the address`)[0];
    },
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: ['addresses moved', 'address jobs repeated'],
  start,
};
