/**
 * Each node holds idle connections to each task: by virtual addresses, published ports and directly.
 * An open connection lasts as long as its task, and is reset when that is gone. One through a
 * balancer is also reset when another task becomes the primary.
 */
import type { Random } from '#lib/random';
import type { ModelConnection } from '#machine/network/kernel/testing/model-connections';
import type { ModelNamespace } from '#machine/network/kernel/testing/model-namespace';
import { type ReadTx, slotKey } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { NodeStatusState, type Task, TaskState } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { gatewayNamespace } from '../host-kernel.ts';
import { nodeChangesSince } from '../support/members.ts';
import {
  backendsOn,
  frontsOf,
  type Guest,
  guestsOf,
  hasEnded,
  isServing,
  isSuperseded,
  memberHosts,
  placesOf,
  portsOf,
} from '../support/networks.ts';
import { hasUsableCertificates } from '../support/silences.ts';

/** For missed probes, the table and the write. */
const resetMs = 7_000;
/** After a fault, for an election and for the longest pause before a node connects again. */
const recoveryMs = 30_000;
/** The manual: connections wait about a minute for a lost node. */
const patienceMs = 60_000;
/** Faults of containers and their runtime. They delay no table. */
const harmless = /^(crash|unhealthy|hang)$|container|runtime|pulls|proxy/;

interface Held extends ModelConnection {
  readonly host: SimHost;
  readonly namespace: string;
  readonly sandbox: ModelNamespace;
  readonly server: Guest;
  readonly taskId: string;
  readonly openedAtMs: number;
  /** When it was last seen with a reason not to be reset yet. */
  excusedAtMs: number;
}

function isDown(view: ReadTx, { nodeId }: Task): boolean {
  return view.node.get(nodeId)?.status?.state === NodeStatusState.DOWN;
}

function successorsOf(view: ReadTx, task: Task): readonly Task[] {
  if (task.slot === 0 || task.desiredState <= TaskState.RUNNING) return [];
  return view.task
    .where('slot', slotKey(task.serviceId, task.slot))
    .filter((it) => it.nodeId !== task.nodeId && it.status?.state === TaskState.RUNNING);
}

class Connections {
  readonly #cluster: SimCluster;
  /** By their descriptions. */
  readonly #held = new Map<string, Held>();
  /** Tasks that the managers have given up at some time. A node may learn that much later. */
  readonly #givenUp = new Set<string>();
  /** When each task last had no published port. Its removal closes a port's connections. */
  readonly #unpublishedAtMs = new Map<string, number>();
  /** When each task was last a replica beside a primary. */
  readonly #supersededAtMs = new Map<string, number>();
  #leader: SimHost | undefined;
  #electedAtMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', (_, view) => {
      for (const task of view.task.all()) {
        if (isServing(task) && portsOf(task.endpoint, 'INGRESS').length === 0)
          this.#unpublishedAtMs.set(task.id, cluster.nowMs);
        if (isSuperseded(view, task)) this.#supersededAtMs.set(task.id, cluster.nowMs);
        if (view.service.get(task.serviceId)?.primary?.unheardId === task.id && isDown(view, task))
          this.#givenUp.add(task.id);
        if (task.desiredState <= TaskState.RUNNING || !isDown(view, task)) continue;
        if (!task.isLost || successorsOf(view, task).length > 0) this.#givenUp.add(task.id);
      }
    });
  }

  check(): void {
    const cluster = this.#cluster;
    if (cluster.leader !== this.#leader && cluster.faults.length > 0)
      this.#electedAtMs = cluster.nowMs;
    this.#leader = cluster.leader;
    const guests = guestsOf(cluster);
    for (const [name, held] of this.#held) {
      if (this.#judge(name, held, guests) === 'open') continue;
      held.sandbox.connections.delete(held);
      this.#held.delete(name);
    }
    for (const guest of guests) this.#connectTo(guest);
  }

  #connectTo(server: Guest): void {
    const cluster = this.#cluster;
    const { task } = server;
    const service = cluster.view.service.get(task?.serviceId ?? '');
    if (task === undefined || service === undefined || !isServing(task)) return;
    for (const host of memberHosts(cluster)) {
      for (const { namespace, key, backendOf } of frontsOf(service)) {
        const backend = backendOf(server) ?? '';
        const [address = ''] = backend.split(' ');
        if (!backendsOn(host, { namespace, key }).includes(backend)) continue;
        for (const dialled of [key, address])
          this.#hold({ host, namespace, server, taskId: task.id, address, dialled });
      }
    }
  }

  #hold(path: Omit<Held, 'sandbox' | 'state' | 'openedAtMs' | 'excusedAtMs'>): void {
    const { host, namespace, dialled, server, address } = path;
    const name = `from ${host.name} by ${dialled} to ${server.request.name} at ${address}`;
    // With old tables, the host may mean an earlier owner of the address.
    if (this.#held.has(name) || !this.#isInformed(host)) return;
    const sandbox = host.kernel.namespace(namespace);
    const { nowMs } = this.#cluster;
    const held: Held = { ...path, sandbox, state: 'open', openedAtMs: nowMs, excusedAtMs: nowMs };
    sandbox.connections.add(held);
    this.#held.set(name, held);
  }

  #judge(name: string, held: Held, guests: readonly Guest[]): 'open' | 'over' {
    const cluster = this.#cluster;
    const { host, sandbox, server } = held;
    if (host.kernel.namespaces.get(held.namespace) !== sandbox) return 'over';
    const task = cluster.view.task.get(held.taskId);
    const runs = guests.some(
      (it) => it.request.id === server.request.id && it.gatewayAddress === server.gatewayAddress,
    );
    if (runs && task !== undefined && !this.#mayEnd(held, task)) {
      if (!sandbox.carries(held)) cluster.fail('a connection lasts as long as its task', name);
      if (!isServing(task)) cluster.count('connections to retired tasks that still run');
    }
    if (held.state === 'reset') {
      cluster.count('connections reset');
      return 'over';
    }
    const isMisled = task && held.dialled !== held.address && isSuperseded(cluster.view, task);
    const isGone =
      task === undefined || isMisled || hasEnded(task) || this.#isReplaced(server, task);
    // The edge ends its own connections to a task's gateway address.
    if (isGone && held.dialled === server.gatewayAddress) return 'over';
    // A host that misses changes may see only the next owner of the address.
    if (isGone && (!this.#isInformed(host) || this.#hasOtherOwner(held))) return 'over';
    if (!isGone) held.excusedAtMs = cluster.nowMs;
    if (cluster.nowMs - held.excusedAtMs > resetMs)
      cluster.fail('a connection is reset when its task is gone', name);
    return 'open';
  }

  #mayEnd({ host, server, namespace, address, dialled, openedAtMs }: Held, task: Task): boolean {
    const cluster = this.#cluster;
    if (hasEnded(task) || this.#givenUp.has(task.id)) return true;
    const supersededAtMs = this.#supersededAtMs.get(task.id) ?? -Infinity;
    if (dialled !== address && supersededAtMs >= openedAtMs - resetMs) return true;
    const isByPort = namespace === gatewayNamespace && dialled !== address;
    const unpublishedAtMs = this.#unpublishedAtMs.get(task.id) ?? -Infinity;
    if (isByPort && unpublishedAtMs >= openedAtMs - resetMs) return true;
    return [host, server.host].some(
      (each) =>
        nodeChangesSince(cluster, 0, each).some(({ kind }) => /remove|leave/.test(kind)) ||
        this.#mayBeLongSilent(each),
    );
  }

  /** Whether the host had a fault a minute ago, or was still recovering from one. */
  #mayBeLongSilent(host: SimHost): boolean {
    const thenMs = this.#cluster.nowMs - patienceMs;
    return this.#cluster
      .faultsSince(thenMs - recoveryMs, host)
      .some(({ kind, fromMs }) => !harmless.test(kind) && fromMs <= thenMs);
  }

  /** During a release, the other task of a slot is not a replacement. */
  #isReplaced({ host }: Guest, task: Task): boolean {
    const { view, world } = this.#cluster;
    return (
      world.links.dark.has(host.address) &&
      isDown(view, task) &&
      view.service.get(task.serviceId)?.release === undefined &&
      successorsOf(view, task).some((it) => isServing(it) && compareCreation(task, it) < 0)
    );
  }

  #hasOtherOwner({ address, taskId }: Held): boolean {
    const others = this.#cluster.view.task.all().filter((it) => it.id !== taskId && !hasEnded(it));
    return others.flatMap(placesOf).some((place) => place.address === address);
  }

  /** Whether nothing keeps the newest tables from the host's kernel. */
  #isInformed(host: SimHost): boolean {
    const cluster = this.#cluster;
    const sinceMs = cluster.nowMs - recoveryMs;
    if (this.#leader === undefined || this.#electedAtMs > Math.max(0, sinceMs)) return false;
    return [host, this.#leader].every(
      (each) =>
        cluster.faultsSince(sinceMs, each).every(({ kind }) => harmless.test(kind)) &&
        nodeChangesSince(cluster, sinceMs, each).length === 0 &&
        hasUsableCertificates(cluster, each),
    );
  }
}

/** Cuts the power of a backend's host until its task is replaced and the resets are due. */
async function loseBackend(cluster: SimCluster, random: Random): Promise<void> {
  // Other faults would excuse a missing reset.
  const recent = cluster.faultsSince(cluster.nowMs - recoveryMs);
  if (!recent.every(({ kind }) => harmless.test(kind))) return;
  const backends = guestsOf(cluster).filter(
    ({ host, task, places }) => isServing(task) && places.length > 0 && host !== cluster.leader,
  );
  if (backends.length === 0 || cluster.isCalm) return;
  const { host } = pick(random, backends);
  if (host.daemon === undefined) return;
  const over = cluster.fault('power cut', [host], 3 * resetMs);
  host.powerCut();
  await over;
  host.start();
}

function start(cluster: SimCluster): Behaviour {
  const connections = new Connections(cluster);
  let checks = 0;
  return {
    faults: { 'lost backend': { everyMs: 3_000, run: (random) => loseBackend(cluster, random) } },
    check: () => {
      if (checks++ % 2 === 0) connections.check();
    },
  };
}

export const feature: Feature = {
  drivenBy: ['networks'],
  mustBeSeen: ['connections to retired tasks that still run', 'connections reset'],
  start,
};
