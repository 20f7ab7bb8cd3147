/**
 * An operator boots a copy of a worker's disk on another machine. The clone is not among the hosts of
 * the cluster, so all other features hold as if it were not there.
 */
import type { Random } from '#lib/random';
import { NodeRole, NodeStatusState } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import { paths } from '../daemon.ts';
import { Events } from '../events.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { SimHost } from '../host.ts';
import { infoOf, taskContainersOf } from '../support/membership/host-facts.ts';
import { insist, linger } from '../support/membership/patience.ts';
import { leaveSwarm, managerHosts } from '../support/membership/rejoin.ts';

/** The addresses of clones lie behind those of the hosts. */
const firstNumber = 101;
/** After the longer time, a clone without a network has started the containers again. */
const offlineMs = [0, 0, 25_000];
const staysMs = [0, 4_000, 12_000];

interface Clone {
  readonly host: SimHost;
  readonly nodeId: string;
  /** Whether the operator has switched it off before it was told. */
  isOff: boolean;
}

function isTold({ disk }: SimHost): boolean {
  return disk.memory.has(paths.cloneMark);
}

function copyOf(original: SimHost, number: number): SimHost {
  const host = new SimHost(number, { ...original.deps, events: new Events(), program: () => ({}) });
  const { memory } = original.disk;
  for (const path of memory.paths().filter((each) => each.startsWith(`${paths.dataRoot}/`))) {
    host.disk.memory.place(path, memory.contentOf(path));
  }
  host.runtime.imageFacts = original.runtime.imageFacts;
  host.runtime.containerFacts = original.runtime.containerFacts;
  host.runtime.powerOff();
  return host;
}

function runningTask(host: SimHost): string | undefined {
  return taskContainersOf(host).find(({ state }) => state === 'running')?.name;
}

class Cloner {
  readonly #cluster: SimCluster;
  readonly #clones: Clone[] = [];

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', () => this.#judge());
    cluster.on('write', (host, path) => {
      if (path.startsWith(paths.cloneMark)) cluster.fail('no node is taken for a clone', host.name);
    });
  }

  #judge(): void {
    const cluster = this.#cluster;
    for (const clone of this.#clones) {
      const { host, nodeId } = clone;
      const status = cluster.view.node.get(nodeId)?.status;
      if (status?.addr === host.address) {
        cluster.fail('a clone does not get the session of its node', host.name);
      }
      if (clone.isOff || (status !== undefined && status.state !== NodeStatusState.DOWN)) continue;
      if (isTold(host)) {
        if (host.daemon !== undefined) cluster.count('clones whose node is down');
        continue;
      }
      // Nothing tells it from the node at a new address now, so it would rightly take its place.
      clone.isOff = true;
      cluster.world.links.dark.add(host.address);
    }
  }

  async run(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const workers = cluster.hosts.filter(({ nodeId, daemon }) => {
      const isReady = cluster.view.node.get(nodeId)?.status?.state === NodeStatusState.READY;
      const isWorker = daemon?.swarm?.node?.material.role === NodeRole.WORKER;
      return isReady && isWorker && daemon.swarm?.membership().state === 'active';
    });
    if (workers.length === 0) return;
    const original = pick(random, workers);
    const host = copyOf(original, firstNumber + this.#clones.length);
    const clone = { host, nodeId: original.nodeId, isOff: false };
    this.#clones.push(clone);
    cluster.tell(`FAULT ${host.name} boots as a clone of ${original.name}`);
    host.start();
    cluster.world.links.dark.add(host.address);
    await cluster.sleep(pick(random, offlineMs));
    if (runningTask(host) !== undefined) cluster.count('clones that ran tasks without managers');
    if (!clone.isOff) cluster.world.links.dark.delete(host.address);
    await insist(cluster, 'a clone is told', () =>
      isTold(host) || clone.isOff || this.#isStranded(host) ? undefined : host.name,
    );
    if (isTold(host) && !clone.isOff) await this.#retire(clone, random);
    host.powerCut();
  }

  /** Whether the copy was made amid a change of its identity, or knows none of the managers. */
  #isStranded(host: SimHost): boolean {
    const info = infoOf(host);
    if (info === undefined || info.state === 'pending') return false;
    if (info.state !== 'active') return true;
    return !managerHosts(this.#cluster).some(({ address }) =>
      info.remoteManagers.some(({ addr }) => addr.startsWith(`${address}:`)),
    );
  }

  async #retire({ host, nodeId }: Clone, random: Random): Promise<void> {
    const cluster = this.#cluster;
    cluster.count('clones told');
    cluster.tell(`${host.name} knows that it is a clone`);
    if (random.integer(2) === 0) {
      await host.stop(0);
      host.powerCut();
      host.start();
    }
    await insist(cluster, 'a clone runs no task', () => runningTask(host));
    await insist(cluster, 'a clone and its node say so', () => {
      if (infoOf(host)?.error.includes('swarm leave') !== true) return `info on ${host.name}`;
      const isShown = cluster.view.node.get(nodeId)?.cloneAddrs.includes(host.address) ?? true;
      return isShown || this.#isStranded(host) ? undefined : `the node of ${host.name}`;
    });
    await linger(cluster, pick(random, staysMs));
    const running = runningTask(host);
    if (running !== undefined) cluster.fail('a clone runs no task', running);
    await leaveSwarm(cluster, host);
  }
}

function start(cluster: SimCluster): Behaviour {
  const cloner = new Cloner(cluster);
  return {
    faults: { clone: { everyMs: 30_000, run: (random) => cloner.run(random) } },
    leftover: () => {
      const node = cluster.view.node.all().find(({ cloneAddrs }) => cloneAddrs.length > 0);
      return node && `${node.description?.hostname} has a clone at ${node.cloneAddrs}`;
    },
  };
}

export const feature: Feature = {
  drivenBy: ['no-harm'],
  mustBeSeen: ['clones told'],
  start,
};
