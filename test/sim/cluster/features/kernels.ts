/**
 * Other programs delete kernel objects, and calls to the kernel fail. Containers must have their
 * interfaces, what was deleted must return in time, and at the end the kernels must be empty.
 */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { observedState } from '#model/base/task-state';
import { parseDifferences } from '#model/network/verification';
import type { NodeVerification } from '#proto/gen/shoal';
import { TaskState } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { gatewayNamespace } from '../host-kernel.ts';
import { interfacesOf, type Need, type NeedKind, needsOf } from '../support/kernel-needs.ts';
import { nodeChangesSince } from '../support/members.ts';
import {
  balancersOn,
  type Guest,
  guestOf,
  guestsOf,
  memberHosts,
  type Place,
  tables,
} from '../support/networks.ts';

/** The manual's "at once" and "within 30 s", with time for the comparison and the repair. */
const repairMs = { atOnce: 3_000, soon: 36_000 };
/** A deletion this close to a write of the daemon may pass for part of it. */
const ownWriteMs = 1_000;
/** The daemon finds some faults only every ten minutes. Users run `network verify` before that. */
const patiencesMs = [500, 3_000, 10_000];
/** This outlasts the 30 s for which a daemon that starts waits for its agent. */
const longFailureMs = 50_000;
const failuresMs = [50, 300, 1_000, 3_000, 10_000, longFailureMs];
const pollMs = 500;
const essentialKinds: readonly NeedKind[] = ['namespace', 'table', 'tunnel'];

/** Whether the kernel tells the daemon of the deletion. */
function isNotified({ kind, namespace }: Need): boolean {
  if (namespace?.includes('-c-') || kind === 'neighbour' || kind === 'tunnel entry') return false;
  return kind !== 'element' || namespace === undefined;
}

class Kernels {
  readonly #cluster: SimCluster;
  /** The hosts on which a deletion has not been repaired yet. */
  readonly #damaged = new Set<SimHost>();
  /** When each daemon last wrote to its kernel, and last added a namespace. */
  readonly #writtenAtMs = new Map<SimHost, number>();
  readonly #grownAtMs = new Map<SimHost, number>();
  #checks = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('effect', (host, what, [, operations]) => {
      if (what !== 'kernel.apply' || !Array.isArray(operations)) return;
      this.#writtenAtMs.set(host, cluster.nowMs);
      if (operations.some(({ kind }) => kind === 'add-namespace'))
        this.#grownAtMs.set(host, cluster.nowMs);
    });
    cluster.on('container', (host, { kind }, request) => {
      const guest = kind === 'start' ? guestOf(cluster, host, request) : undefined;
      if (guest !== undefined) this.#requireInterfaces(guest);
    });
  }

  check(): void {
    if (this.#checks++ % 8 !== 0) return;
    // `network connect` of a running container returns only when its attachment runs.
    const isDue = ({ task }: Place): boolean =>
      task.spec?.attachment === undefined || observedState(task) >= TaskState.RUNNING;
    for (const guest of guestsOf(this.#cluster)) {
      this.#requireInterfaces({ ...guest, places: guest.places.filter(isDue) });
    }
  }

  #requireInterfaces(guest: Guest): void {
    const cluster = this.#cluster;
    const { host, request } = guest;
    const missing = interfacesOf(cluster, guest).find((need) => !need.isMet());
    if (missing === undefined || this.#damaged.has(host)) return;
    // Containers whose tasks were stopping, or not running yet, at a deletion are not waited for.
    const faults = cluster.faultsSince(cluster.nowMs - repairMs.soon, host);
    if (faults.some(({ kind }) => kind === 'deleted kernel object')) return;
    const facts = `${request.name} on ${host.name} lacks the ${missing.text}`;
    cluster.fail('a running container has its interfaces', facts);
  }

  #needsOf(host: SimHost, nodeId: string): Need[] {
    return needsOf(this.#cluster, host, nodeId, guestsOf(this.#cluster));
  }

  /** `choose` gets what the host needs and has, and returns what to delete. */
  async damage(random: Random, choose: (needs: Need[]) => Need[]): Promise<void> {
    const cluster = this.#cluster;
    const host = pick(random, cluster.hosts);
    const { nodeId, kernel } = host;
    const present = this.#needsOf(host, nodeId).filter((need) => need.isMet());
    if (present.length === 0 || this.#damaged.has(host)) return;
    const victims = choose(present);
    const [first] = victims;
    if (first === undefined) return;
    this.#damaged.add(host);
    const detail = `: ${victims.map(({ text }) => text).join(', ')}`;
    void cluster.fault('deleted kernel object', [host], 0, { detail });
    cluster.count(`deleted: ${first.kind}`);
    for (const victim of victims) await victim.remove();
    const deleted = present.filter((need) => !need.isMet());
    let lost = deleted;
    const missing = (): Need | undefined => {
      const needed = new Set(this.#needsOf(host, nodeId).map(({ text }) => text));
      lost = lost.filter((need) => needed.has(need.text) && !need.isMet());
      return host.kernel === kernel ? lost[0] : undefined;
    };
    if (isNotified(first)) await this.#awaitRepair(host, first, missing);
    else await this.#verify(host, random, missing);
    // A container whose node is down runs on, and its task may be wanted again. It may have left
    // a network since, or have got a new link with another address from a restarted daemon.
    const isOfGuest = (need: Need): boolean =>
      !need.isMet() &&
      guestsOf(cluster)
        .filter(({ namespace }) => namespace === need.namespace)
        .some((guest) => interfacesOf(cluster, guest).some(({ text }) => text === need.text));
    while (host.kernel === kernel && deleted.some(isOfGuest)) {
      lost = deleted.filter(isOfGuest);
      if (isNotified(first)) await this.#awaitRepair(host, first, missing);
      else await this.#verify(host, random, missing);
      // No time has passed if the container lacks an object that its node does not need just now.
      await cluster.sleep(pollMs);
    }
    this.#damaged.delete(host);
  }

  /** When the last other fault ended that could keep the host's daemon from repairing. */
  #disturbedAtMs(host: SimHost, sinceMs: number): number | undefined {
    const cluster = this.#cluster;
    const others = [
      ...cluster.faultsSince(sinceMs, host).filter(({ kind }) => kind !== 'deleted kernel object'),
      ...nodeChangesSince(cluster, sinceMs, host),
    ];
    return others.length === 0 ? undefined : Math.max(...others.map(({ untilMs }) => untilMs));
  }

  async #awaitRepair(host: SimHost, victim: Need, missing: () => Need | undefined): Promise<void> {
    const cluster = this.#cluster;
    const deletedAtMs = cluster.nowMs;
    const isRecent = (times: Map<SimHost, number>): boolean =>
      (times.get(host) ?? 0) > deletedAtMs - ownWriteMs;
    await cluster.sleep(pollMs / 2);
    // A new namespace is watched a moment after its creation.
    const mayBeOwn = essentialKinds.includes(victim.kind) ? this.#grownAtMs : this.#writtenAtMs;
    const isUrgent = victim.kind !== 'element' && !isRecent(mayBeOwn);
    for (let need = missing(); need !== undefined; need = missing()) {
      // A daemon that has just started, or whose repairs have just failed, takes its time.
      const disturbedAtMs = this.#disturbedAtMs(host, deletedAtMs - repairMs.soon);
      const isQuick = isUrgent && disturbedAtMs === undefined && !isBalancer(need);
      const dueMs = isQuick
        ? deletedAtMs + repairMs.atOnce
        : Math.max(deletedAtMs, disturbedAtMs ?? 0) + repairMs.soon;
      if (cluster.nowMs > dueMs && !(isBalancer(need) && this.#isTroubled(deletedAtMs))) {
        const seconds = ((cluster.nowMs - deletedAtMs) / 1_000).toFixed(1);
        const facts = `${host.name} lacks the ${need.text} after ${seconds} s`;
        cluster.fail('deleted kernel objects return in time', facts);
      }
      await cluster.sleep(pollMs);
    }
    cluster.count('deleted objects that returned by themselves');
  }

  /** Whether a fault anywhere may have taken all backends out of a balancer. */
  #isTroubled(sinceMs: number): boolean {
    return this.#cluster.faultsSince(sinceMs - repairMs.soon).length > 1;
  }

  async #verify(host: SimHost, random: Random, missing: () => Need | undefined): Promise<void> {
    const cluster = this.#cluster;
    const deletedAtMs = cluster.nowMs;
    for (;;) {
      // An object may return meanwhile, and then go with its node, which may join again.
      const untilMs = cluster.nowMs + pick(random, patiencesMs);
      while (cluster.nowMs < untilMs && missing() !== undefined) await cluster.sleep(pollMs);
      if (missing() === undefined) return;
      const { value = [] } = await cluster.attempt('network verify', () =>
        (cluster.leader ?? host).call(async ({ node }) => {
          return (await node?.leader.verifications('', new AbortController().signal))?.nodes;
        }),
      );
      const reports = value.filter(({ nodeId }) => nodeId === host.nodeId);
      if (reports.length === 0 || !reports.every(isHealthy)) continue;
      const need = missing();
      if (need === undefined) cluster.count('deleted objects that network verify restored');
      else if (!(isBalancer(need) && this.#isTroubled(deletedAtMs)))
        cluster.fail('network verify tells the truth', `${host.name} lacks the ${need.text}`);
    }
  }

  /** Some calls fail before they have an effect, and some after a part of it. */
  async failCalls(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const host = pick(random, cluster.hosts);
    const { kernel } = host;
    const oneIn = pick(random, [1, 3, 10]);
    const failSome = (): void => {
      if (random.integer(oneIn) !== 0) return;
      cluster.count('kernel calls that failed');
      throw new ShoalError('unavailable', 'Cannot allocate memory');
    };
    const stop = cluster.on('effect', (at, what) => {
      if (at === host && what.startsWith('kernel.')) failSome();
    });
    // A deletion by another program must not fail.
    kernel.onApplied = () => void (this.#damaged.has(host) || failSome());
    const durationMs = pick(random, failuresMs);
    const options = { detail: `, one in ${oneIn}`, isFixed: durationMs === longFailureMs };
    await cluster.fault('failing kernel calls', [host], durationMs, options);
    stop();
    kernel.onApplied = () => undefined;
  }

  unsettled(): string | undefined {
    const guests = guestsOf(this.#cluster);
    for (const host of memberHosts(this.#cluster)) {
      const need = needsOf(this.#cluster, host, host.nodeId, guests).find((it) => !it.isMet());
      if (need !== undefined) return `${host.name} lacks the ${need.text}`;
    }
    return undefined;
  }
}

/** Such an element exists only while the node knows a backend that answers. */
function isBalancer({ kind, namespace }: Need): boolean {
  return kind === 'element' && namespace !== undefined;
}

/** Whether the user sees `ok` or `repaired`. */
function isHealthy(report: NodeVerification): boolean {
  const { current, differences, appliedVersion, tableVersion, silentNodes } = report;
  const { remaining } = parseDifferences(differences);
  return current && remaining.length + silentNodes.length === 0 && appliedVersion === tableVersion;
}

function leftoversOn(host: SimHost): string[] {
  const { namespaces } = host.kernel;
  const [node, gateway] = [namespaces.get(undefined), namespaces.get(gatewayNamespace)];
  const sets = [
    ...['mesh_ports', 'tcp_ports', 'udp_ports'].map((set) => node?.elementsIn(tables.node, set)),
    gateway?.elementsIn(tables.mesh, 'task_ports'),
    gateway?.elementsIn(tables.gateway, 'closed'),
  ];
  const names = [...namespaces.keys()].filter((name) => name && name !== gatewayNamespace);
  const links = [...(gateway?.state.links.keys() ?? [])].filter((name) => name.startsWith('v-'));
  return [
    ...names.map((name) => `the namespace ${name}`),
    ...links.map((name) => `the link ${name}`),
    ...sets.flatMap((set) => [...(set?.keys() ?? [])]).map((key) => `the element ${key}`),
    ...balancersOn(host).map(({ key }) => `a balancer for ${key}`),
    ...[...(gateway?.table(tables.mesh)?.targets.keys() ?? [])].map((name) => `the chain ${name}`),
    ...host.names.snapshot().clients.map(([address]) => `the DNS client ${address}`),
  ];
}

function start(cluster: SimCluster): Behaviour {
  const kernels = new Kernels(cluster);
  const deleteOne = (random: Random): Promise<void> =>
    kernels.damage(random, (needs) => {
      const kind = pick(random, [...new Set(needs.map((need) => need.kind))]);
      const ofKind = needs.filter((need) => need.kind === kind);
      return [pick(random, ofKind)];
    });
  const flushRuleset = (random: Random): Promise<void> =>
    kernels.damage(random, (needs) =>
      needs.filter(({ kind, namespace }) => kind === 'table' && namespace === undefined),
    );
  return {
    faults: {
      'deleted kernel object': { everyMs: 4_000, run: deleteOne },
      'flushed ruleset': { everyMs: 10_000, run: flushRuleset },
      'failing kernel calls': { everyMs: 10_000, run: (random) => kernels.failCalls(random) },
    },
    check: () => kernels.check(),
    unsettled: () => kernels.unsettled(),
    leftover: () =>
      cluster.hosts.flatMap((host) => leftoversOn(host).map((it) => `${host.name} has ${it}`))[0],
  };
}

export const feature: Feature = {
  drivenBy: ['networks'],
  mustBeSeen: [
    ...['namespace', 'table', 'tunnel', 'link', 'address', 'route'].map((it) => `deleted: ${it}`),
    ...['neighbour', 'tunnel entry', 'element'].map((kind) => `deleted: ${kind}`),
    'deleted objects that returned by themselves',
    'deleted objects that network verify restored',
    'kernel calls that failed',
  ],
  start,
};
