/**
 * The operator of the nodes. It does one thing at a time to a host, takes one host at a time out of
 * the swarm, and never gives up the majority or the last manager.
 */
import type { Random } from '#lib/random';
import { NodeRole } from '#proto/gen/swarm';
import { pick } from '../../../world/world.ts';
import type { SimCluster } from '../../cluster.ts';
import { joinTokenOf } from '../../form.ts';
import type { SimHost } from '../../host.ts';
import { type NodeChangeKind, nodeChanges } from '../members.ts';
import { infoOf } from './host-facts.ts';
import { changeNode, removeNode, type Target, taskLeftOn } from './node-commands.ts';
import { tryOldCertificate } from './old-certificate.ts';
import { insist, linger } from './patience.ts';
import {
  checkLeft,
  joinAgain,
  joinThrough,
  leaveSwarm,
  managerHosts,
  removeUnseen,
} from './rejoin.ts';

const staysMs = [0, 1_000, 4_000, 12_000];

interface Subject extends Target {
  readonly host: SimHost;
}

export class Operator {
  readonly #cluster: SimCluster;
  readonly #busy = new Set<SimHost>();
  #roleChanges = 0;
  /** The host that is taken out of the swarm, or the removal of unseen nodes. */
  #out: SimHost | 'tidying' | undefined;
  #firstToken: string | undefined;
  /** The host on which `swarm leave` or `swarm join` is due or runs. */
  commanded: SimHost | undefined;
  /** The host that has left, until its next `swarm join`. */
  left: SimHost | undefined;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', () => {
      this.#firstToken ||= joinTokenOf(cluster, 'worker');
    });
  }

  unsettled(): string | undefined {
    const [host] = this.#busy;
    return host && `the operator works on ${host.name}`;
  }

  setAside(
    random: Random,
    verb: 'drain' | 'empty' | 'keep' | 'pause',
    hosts = this.#cluster.hosts,
  ): Promise<void> {
    const cluster = this.#cluster;
    const kind = verb === 'pause' ? verb : 'drain';
    return this.#withOneOf(random, hosts, (subject) =>
      this.#recorded(kind, subject, async () => {
        await changeNode(cluster, random, verb, subject);
        if (kind === 'drain' && random.integer(3) > 0) {
          await insist(cluster, 'a drained node has no tasks', () =>
            this.#isStranded(subject.host)
              ? undefined
              : taskLeftOn(cluster, subject.host, subject.nodeId),
          );
          cluster.count('nodes drained');
        }
        await linger(cluster, pick(random, staysMs));
        await changeNode(cluster, random, 'activate', subject);
      }),
    );
  }

  async changeRole(random: Random, verb: 'promote' | 'demote'): Promise<void> {
    const cluster = this.#cluster;
    // A manager that leaves by force counts on the others.
    if (this.#out !== undefined) return;
    const managers = managerHosts(cluster);
    const hosts = cluster.hosts.filter((host) => managers.includes(host) === (verb === 'demote'));
    this.#roleChanges++;
    await this.#withOneOf(random, hosts, async (subject) => {
      if (verb === 'demote') await this.#demote(random, subject);
      else await changeNode(cluster, random, verb, subject);
    });
    this.#roleChanges--;
  }

  async takeOut(
    random: Random,
    kind: 'leave' | 'remove',
    hosts = this.#cluster.hosts,
  ): Promise<void> {
    if (this.#out !== undefined || this.#roleChanges > 0) return;
    await this.#withOneOf(random, hosts, async (subject) => {
      this.#out = subject.host;
      const mayStayManager = kind === 'leave' && this.#hasSpareManager() && random.integer(3) > 0;
      if (mayStayManager || (await this.#demote(random, subject))) {
        await this.#recorded(kind, subject, () => this.#replace(random, kind, subject));
      }
      this.#out = undefined;
    });
  }

  /** After the faults: does what the manual advises for stranded nodes and failed joins. */
  async tidy(random: Random): Promise<void> {
    const cluster = this.#cluster;
    if (this.#out !== undefined) return;
    this.#out = 'tidying';
    const stranded = cluster.hosts.filter((host) => this.#isStranded(host));
    await this.#withOneOf(random, stranded, (subject) => {
      cluster.count('nodes that know no manager');
      return this.#recorded('leave', subject, () => this.#replace(random, 'leave', subject));
    });
    if (cluster.hosts.every(({ nodeId }) => nodeId !== '')) await removeUnseen(cluster, random);
    this.#out = undefined;
  }

  /** Whether all managers that the host knows were replaced while it was away. */
  #isStranded(host: SimHost): boolean {
    const info = infoOf(host);
    if (info === undefined || info.error === '' || info.nodeId === '') return false;
    const voters = this.#cluster.leader?.daemon?.manager?.raft.status().members ?? [];
    if (voters.length === 0 || voters.some(({ nodeId }) => nodeId === info.nodeId)) return false;
    return !info.remoteManagers.some(({ addr }) => voters.some(({ address }) => address === addr));
  }

  async #withOneOf(
    random: Random,
    hosts: readonly SimHost[],
    work: (subject: Subject) => Promise<void>,
  ): Promise<void> {
    const { leader, view } = this.#cluster;
    const free = view.node.all().flatMap(({ id }): Subject[] => {
      const host = this.#cluster.hostOf(id);
      const isFree = host !== undefined && hosts.includes(host) && !this.#busy.has(host);
      return isFree ? [{ host, nodeId: id, name: host.name }] : [];
    });
    if (free.length === 0) return;
    free.sort((a, b) => a.name.localeCompare(b.name));
    const liked = free.filter(({ host }) => host === leader || host.daemon === undefined);
    const subject = pick(random, liked.length > 0 && random.integer(3) === 0 ? liked : free);
    this.#busy.add(subject.host);
    await work(subject);
    this.#busy.delete(subject.host);
  }

  async #recorded(kind: NodeChangeKind, subject: Subject, work: () => Promise<void>) {
    const cluster = this.#cluster;
    const { host, nodeId } = subject;
    const change = { kind, host, nodeId, fromMs: cluster.nowMs, untilMs: Number.POSITIVE_INFINITY };
    nodeChanges(cluster).push(change);
    await work();
    change.untilMs = cluster.nowMs;
  }

  /** Whether two voters remain if one goes without a word, and no demotion is under way. */
  #hasSpareManager(): boolean {
    const { leader, view } = this.#cluster;
    const members = leader?.daemon?.manager?.raft.status().members ?? [];
    const stays = ({ nodeId, learner }: (typeof members)[number]): boolean =>
      !learner &&
      view.node.get(nodeId)?.spec?.desiredRole === NodeRole.MANAGER &&
      this.#cluster.hostOf(nodeId)?.daemon?.swarm?.membership().error === '';
    return members.length >= 3 && members.every(stays);
  }

  /** Returns whether the node is shown as a worker. */
  async #demote(random: Random, subject: Subject): Promise<boolean> {
    const cluster = this.#cluster;
    const { host, nodeId } = subject;
    const material = host.daemon?.swarm?.node?.material;
    const isLeader = cluster.leader === host;
    if (!(await changeNode(cluster, random, 'demote', subject))) return false;
    await insist(cluster, 'a demotion ends', () =>
      cluster.view.node.get(nodeId)?.role === NodeRole.MANAGER ? host.name : undefined,
    );
    if (isLeader) cluster.count('leaders demoted');
    if (material?.role === NodeRole.MANAGER) {
      await tryOldCertificate(cluster, host, material, 'demotion');
    }
    return true;
  }

  async #replace(random: Random, kind: 'leave' | 'remove', subject: Subject): Promise<void> {
    const cluster = this.#cluster;
    const { host } = subject;
    if (kind === 'remove') await this.#removeByForce(random, subject);
    else if (host.daemon?.manager !== undefined) cluster.count('managers that leave');
    this.commanded = host;
    await leaveSwarm(cluster, host);
    this.left = host;
    await linger(cluster, pick(random, staysMs));
    await removeNode(cluster, random, subject, random.integer(2) === 0);
    checkLeft(cluster, host);
    this.left = undefined;
    const token = this.#firstToken ?? '';
    if (token !== joinTokenOf(cluster, 'worker')) {
      await joinThrough(cluster, random, host, token, 'with a former token');
      cluster.count('joins with a former token');
      if (host.nodeId !== '') cluster.fail('a former token is refused', `${host.name} has joined`);
    }
    await joinAgain(cluster, random, host, pick(random, ['manager', 'worker'] as const));
    this.commanded = undefined;
    if (cluster.hosts.every(({ nodeId }) => nodeId !== '')) await removeUnseen(cluster, random);
  }

  async #removeByForce(random: Random, subject: Subject): Promise<void> {
    const cluster = this.#cluster;
    const { host } = subject;
    await removeNode(cluster, random, subject, true);
    if (host.daemon === undefined) cluster.count('nodes removed while away');
    const material = host.daemon?.swarm?.node?.material;
    if (material !== undefined) await tryOldCertificate(cluster, host, material, 'removal');
    await insist(cluster, 'a removed node says so', () => {
      const info = infoOf(host);
      const isTold =
        (info?.state === 'error' || info?.controlAvailable) && info.error.includes('leave');
      return isTold || this.#isStranded(host) ? undefined : `${host.name}: ${info?.error}`;
    });
    await linger(cluster, pick(random, staysMs));
  }
}

const operators = new WeakMap<SimCluster, Operator>();

/** All features share one operator, so that none undoes what another waits for. */
export function operatorOf(cluster: SimCluster): Operator {
  const operator = operators.get(cluster) ?? new Operator(cluster);
  operators.set(cluster, operator);
  return operator;
}
