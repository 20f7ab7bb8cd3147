/**
 * One lasting fault of a link or of the tunnels, after all other faults. While it lasts, the
 * connections, the address and the lead must go to the nodes that work, and then stay there.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import { defaultHeartbeatMs, heartbeatSettingMs } from '#model/cluster/heartbeat';
import { floatingOf } from '#model/edge/floating';
import { isDown } from '#model/node/basics';
import { faultsOf } from '#model/node/fitness';
import { primaryIdOf } from '#model/probes/primary';
import { EndpointSpec, HealthConfig, type Node, NodeRole, PortConfig } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { disturb, type Way } from '../support/link-faults.ts';
import { nodeChangesSince } from '../support/members.ts';
import { backendsOn, frontsOf, guestsOf, isServing, memberHosts } from '../support/networks.ts';
import {
  deploy,
  findService,
  removeAll,
  runningContainers,
  servicesNamed,
  specOf,
  taskIdOf,
} from '../support/services.ts';

const [prefix, web, db] = ['linked', 'linked-web', 'linked-db'];
const check = 'is-primary';
/** Earlier faults count for 30 s after their end. */
const quietMs = 40_000;
const quietWaitMsMax = 150_000;
/** For the probes, the verdict, a handover, and two runs of the address's job. */
const reactionMs = 35_000;
/** Long enough for a verdict to end if the leader no longer sees its fault. */
const watchedMs = 35_000;
const lookMs = 1_000;

/** What must hold during a fault. All hosts that it does not name must count as fit. */
interface Expectation {
  /** They must not hold the address. */
  readonly lessFit: readonly SimHost[];
  /** Its tasks must get no connections from other hosts. */
  readonly avoided?: SimHost;
  readonly keepsLeader: boolean;
  readonly areAllUp: boolean;
}

interface Trial extends Expectation {
  readonly over: Promise<void>;
}

function nodeOf({ view }: SimCluster, { nodeId }: SimHost): Node | undefined {
  return view.node.get(nodeId);
}

function holderOf(cluster: SimCluster): SimHost | undefined {
  return cluster.hostOf(floatingOf(cluster.view)?.holders[0]?.id ?? '');
}

function cutLink(cluster: SimCluster, random: Random, primary: SimHost): Trial {
  const others = memberHosts(cluster).filter((host) => host !== primary);
  const role = pick(random, [cluster.leader, holderOf(cluster)]);
  const victim = others.find((host) => host === role) ?? pick(random, others);
  const [there, back]: [Way, Way] = [
    [victim, primary],
    [primary, victim],
  ];
  const ways = pick(random, [[there, back], [there], [back]]);
  const kind = ways.length === 1 ? 'one-way cut' : 'partition';
  const what = { kind, ways, delayMs: Number.POSITIVE_INFINITY, isFixed: true };
  const lessFit = [victim, primary];
  const managers = memberHosts(cluster).filter(
    (it) => nodeOf(cluster, it)?.role === NodeRole.MANAGER,
  );
  const detail = ways.map(([from, to]) => `nothing from ${from.name} to ${to.name}`).join(', ');
  return {
    over: disturb(cluster, what, reactionMs + watchedMs, detail),
    lessFit,
    avoided: victim,
    keepsLeader: !lessFit.some((host) => host === cluster.leader),
    areAllUp: managers.some((host) => !lessFit.includes(host)),
  };
}

async function dropTunnels(cluster: SimCluster, hosts: readonly SimHost[]): Promise<void> {
  for (const host of hosts) host.hasLostTunnels = true;
  await cluster.fault('blocked tunnel', hosts, reactionMs + watchedMs, { isFixed: true });
  for (const host of hosts) host.hasLostTunnels = false;
}

function begin(cluster: SimCluster, random: Random, primary: SimHost): Trial {
  const kind = pick(random, ['link', 'link', 'link', 'tunnels', 'tunnels', 'all tunnels']);
  if (kind === 'link') return cutLink(cluster, random, primary);
  const steady = { keepsLeader: true, areAllUp: true };
  if (kind === 'all tunnels')
    return { ...steady, lessFit: [], over: dropTunnels(cluster, cluster.hosts) };
  const victim = pick(random, [holderOf(cluster), cluster.leader, primary]) ?? primary;
  return { ...steady, lessFit: [victim], avoided: victim, over: dropTunnels(cluster, [victim]) };
}

function checkBalancers(cluster: SimCluster, avoided: SimHost | undefined): void {
  const guests = guestsOf(cluster).filter(({ host }) => host === avoided);
  const hosts = memberHosts(cluster).filter((host) => !isDown(nodeOf(cluster, host)));
  for (const front of servicesNamed(cluster, web).flatMap(frontsOf)) {
    for (const host of hosts) {
      const backends = backendsOn(host, front);
      if (backends.length === 0) cluster.fail('avoiding a node empties no service', host.name);
      const isUsed = guests.some((guest) => backends.includes(front.backendOf(guest) ?? ''));
      if (!isUsed || host.hasLostTunnels) continue;
      cluster.fail('connections avoid a less fit node', `${host.name} uses ${avoided?.name}`);
    }
  }
}

function checkProgress(cluster: SimCluster, { lessFit, avoided, areAllUp }: Expectation): void {
  checkBalancers(cluster, avoided);
  for (const host of memberHosts(cluster)) {
    const node = nodeOf(cluster, host);
    if (areAllUp && isDown(node))
      cluster.fail('a manager that reaches all nodes leads', `${host.name} is down`);
    if (!lessFit.includes(host)) continue;
    if (faultsOf(node).length === 0)
      cluster.fail('a node with broken links is less fit', host.name);
    if (host === holderOf(cluster)) cluster.fail('the address leaves a less fit node', host.name);
  }
}

function checkHolder(cluster: SimCluster, { lessFit }: Expectation, former?: SimHost): void {
  const holder = holderOf(cluster);
  if (former === undefined || holder === former) return;
  if (!lessFit.includes(former)) cluster.fail('the address stays on a fit node', former.name);
  if (holder === undefined) cluster.fail('a fit node takes the address', `${former.name} had it`);
}

function checkOthers(cluster: SimCluster, { lessFit }: Expectation): void {
  for (const host of memberHosts(cluster).filter((it) => !lessFit.includes(it))) {
    const [fault] = faultsOf(nodeOf(cluster, host));
    if (fault) cluster.fail('a fault of others leaves a node fit', `${host.name}: ${fault}`);
  }
}

async function watch(cluster: SimCluster, trial: Trial): Promise<void> {
  const { nowMs: fromMs, leader } = cluster;
  const holder = holderOf(cluster);
  const faultCount = cluster.faults.length;
  let settled: string | undefined;
  for (let forMs = lookMs; forMs < reactionMs + watchedMs; forMs += lookMs) {
    await cluster.sleep(lookMs);
    if (cluster.faults.length > faultCount || nodeChangesSince(cluster, fromMs).length > 0) return;
    checkOthers(cluster, trial);
    if (trial.keepsLeader && cluster.leader !== leader)
      cluster.fail('a leader that hears all nodes stays', `${leader?.name}`);
    if (forMs < reactionMs) continue;
    checkProgress(cluster, trial);
    checkHolder(cluster, trial, holder);
    const roles = `${cluster.leader?.name} leads and ${holderOf(cluster)?.name} holds`;
    settled ??= roles;
    if (roles !== settled) cluster.fail('roles do not flap', `${settled}, then ${roles}`);
  }
  cluster.count('lasting faults of links');
  if (cluster.leader !== leader) cluster.count('handovers for a broken link');
  if (holderOf(cluster) !== holder) cluster.count('addresses that left a less fit node');
}

/** The primary's host, once nothing has happened for a while and all nodes run both services. */
function quietPrimary(cluster: SimCluster): SimHost | undefined {
  const { view, nowMs } = cluster;
  const events = [
    ...cluster.faultsSince(nowMs - quietMs),
    ...nodeChangesSince(cluster, nowMs - quietMs),
  ];
  if (!cluster.isCalm || events.length > 0) return undefined;
  const nodes = view.node.all();
  const managers = nodes.filter(({ role }) => role === NodeRole.MANAGER);
  // Two managers lose their quorum with their link.
  if (nodes.length < 3 || managers.length === 2 || nodes.some((it) => isDown(it) || it.fitness))
    return undefined;
  if (heartbeatSettingMs(view.cluster.all()[0]?.spec) !== defaultHeartbeatMs) return undefined;
  if ([web, db].some((name) => runningContainers(cluster, name).length !== nodes.length))
    return undefined;
  const primaryId = primaryIdOf(findService(cluster, db));
  return runningContainers(cluster, db).find(({ taskId }) => taskId === primaryId)?.host;
}

function start(cluster: SimCluster): Behaviour {
  let primaryId: string | undefined;
  let hasBegun = false;
  cluster.publish(web, () => ({}));
  cluster.publish(db, (request) => ({
    exec: (command) => ({
      code: command.includes(check) && taskIdOf(request) !== primaryId ? 1 : 0,
      output: '',
    }),
  }));
  const elect = (random: Random): undefined => {
    const members = runningContainers(cluster, db)
      .map(({ taskId }) => taskId)
      .filter((id) => isServing(cluster.view.task.get(id)));
    if (members.length > 0 && !members.includes(primaryId ?? '')) primaryId = pick(random, members);
  };
  const run = async (random: Random): Promise<void> => {
    if (hasBegun) return;
    hasBegun = true;
    for (let forMs = 0; forMs < quietWaitMsMax; forMs += lookMs) {
      await cluster.sleep(lookMs);
      elect(random);
      const primary = quietPrimary(cluster);
      if (primary === undefined) continue;
      const trial = begin(cluster, random, primary);
      await Promise.all([watch(cluster, trial), trial.over]);
      return;
    }
  };
  return {
    setUp: async (random) => {
      const service = {
        endpoint: EndpointSpec.create({ ports: [PortConfig.create({ targetPort: 80 })] }),
      };
      // Other features make containers hang, and only a health check replaces such a primary.
      const interval = durationOfMs(3_000);
      const healthcheck = HealthConfig.create({ test: ['CMD', 'ok'], interval, timeout: interval });
      const container = { healthcheck, labels: { 'shoal.primary-cmd': check } };
      await deploy(
        cluster,
        random,
        specOf(web, { image: `${web}:1`, replicas: 'global', service }),
      );
      await deploy(
        cluster,
        random,
        specOf(db, { image: `${db}:1`, replicas: 'global', container }),
      );
    },
    faults: { 'lasting link fault': { everyMs: 3_000, isAlways: true, run } },
    // The database needs a primary after the trial, too, and in a run without one.
    unsettled: () => elect(cluster.world.random),
    tearDown: () => removeAll(cluster, prefix),
    leftover: () => servicesNamed(cluster, prefix)[0] && `a service ${prefix}-* exists`,
  };
}

export const feature: Feature = {
  mustBeSeen: [
    'lasting faults of links',
    'handovers for a broken link',
    'addresses that left a less fit node',
  ],
  workloadWeight: 1,
  companions: ['address'],
  start,
};
