/**
 * A database whose members elect a primary. Each node sends its clients to at most one member, and
 * never to one that has not claimed the role. An undisputed primary keeps the address through every
 * change of the leader and restart of a daemon. A primary that is slow, times out or is on a node
 * that is down loses it to a promoted member, but not to one that has claimed the role since its start.
 */
import type { Random } from '#lib/random';
import type { FakeProgram } from '#machine/runtime/testing/fake-container';
import { durationOfMs } from '#model/base/time';
import {
  Annotations,
  CreateNetworkRequest,
  Driver,
  EndpointSpec,
  HealthConfig,
  type Network,
  NetworkAttachmentConfig,
  NetworkSpec,
  PortConfig,
  RemoveNetworkRequest,
  type Service,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { isSick } from '../support/containers.ts';
import { backendsOn, frontsOf, guestsOf, hasEnded, isServing } from '../support/networks.ts';
import {
  deploy,
  findService,
  remove,
  runningContainers,
  specOf,
  taskIdOf,
  tasksOf,
} from '../support/services.ts';
import { isUpdating } from '../support/settled.ts';

const name = 'elected';
const check = 'is-primary';
const electionMs = 2_000;
/** By then, an answer has reached the leader, or the stream that carried it has ended. */
const reportedMs = 10_000;
/** Just below the timeout of a check. */
const slowMs = 9_000;
const timedOutMs = 11_000;
/** The database demotes a member that has started in the wrong role after this time. */
const demotionMs = 16_000;
/** A result lapses, or a promotion reaches the store, within this time. */
const promptMs = 4_000;

/** Tasks are named by their ids. */
class Database {
  readonly #cluster: SimCluster;
  primary: string | undefined;
  /** It claims the role, too. */
  rival: string | undefined;
  /** What each member has last told its node. */
  readonly answers = new Map<string, boolean>();
  readonly claimants = new Set<string>();
  /** Its checks take long while it claims the role. */
  slow: string | undefined;
  /** Whether those checks time out. */
  timesOut = false;
  timedOutAtMs = Number.NEGATIVE_INFINITY;
  /** Whether the next member starts as a former primary does. */
  expectsFormer = false;
  /** It has claimed the role since its start. */
  former: string | undefined;
  /** Since when each member has given its present answer. */
  readonly #answeredAtMs = new Map<string, number>();
  #ledAtMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.publish(name, (request) => this.#program(taskIdOf(request)));
    cluster.on('container', (_host, { kind }, request) => {
      if (kind !== 'start') return;
      this.#answeredAtMs.delete(taskIdOf(request));
      if (taskIdOf(request) === this.primary) this.primary = undefined;
    });
  }

  #program(id: string): FakeProgram {
    return {
      exec: (command) => {
        if (!command.includes(check)) return { code: 0, output: '' };
        if (this.expectsFormer && !this.answers.has(id)) this.former ??= id;
        const claims = [this.primary, this.rival, this.former].includes(id);
        if (claims !== this.answers.get(id) || !this.#answeredAtMs.has(id))
          this.#answeredAtMs.set(id, this.#cluster.nowMs);
        this.answers.set(id, claims);
        if (claims) this.claimants.add(id);
        if (!claims || id !== this.slow) return { code: claims ? 0 : 1, output: '' };
        if (!this.timesOut) return { code: 0, output: '', afterMs: slowMs };
        this.timedOutAtMs = this.#cluster.nowMs + timedOutMs;
        return { code: 1, output: '', afterMs: timedOutMs };
      },
    };
  }

  get members(): string[] {
    const cluster = this.#cluster;
    return runningContainers(cluster, name)
      .filter(({ host, container }) => !isSick(host, container.id))
      .map(({ taskId }) => taskId)
      .filter((id) => isServing(cluster.view.task.get(id)));
  }

  /** Whether the member has given only this answer for that long. */
  hasAnswered(id: string, claims: boolean, forMs: number): boolean {
    const { nowMs } = this.#cluster;
    return this.answers.get(id) === claims && nowMs - (this.#answeredAtMs.get(id) ?? nowMs) > forMs;
  }

  anyMember(random: Random): string | undefined {
    const { members } = this;
    return members.length === 0 ? undefined : pick(random, members);
  }

  elect(): void {
    const { members } = this;
    const { nowMs } = this.#cluster;
    if (members.includes(this.primary ?? '')) this.#ledAtMs = nowMs;
    else if (nowMs - this.#ledAtMs >= electionMs) this.primary = members[0];
  }
}

class Judge {
  readonly #cluster: SimCluster;
  readonly #database: Database;
  /** The backends, with their fronts, of the members that have claimed the role. */
  readonly #claimed = new Set<string>();
  #disputedAtMs = 0;
  #leader: SimHost | undefined;

  constructor(cluster: SimCluster, database: Database) {
    this.#cluster = cluster;
    this.#database = database;
    cluster.on('commit', ({ changes }) => {
      for (const { table, object, previous } of changes) {
        if (table === 'service' && previous?.primary) this.#judgeChange(previous, object);
      }
    });
  }

  /** Whether the stored primary runs, and has been the only claimant for a while. */
  isUndisputed({ id: serviceId, primary }: Service): boolean {
    const { nowMs } = this.#cluster;
    const { answers, members, primary: elected = '' } = this.#database;
    const claims = tasksOf(this.#cluster, serviceId).filter(
      (task) => !hasEnded(task) && answers.get(task.id),
    );
    const isAlone = claims.length === 1 && claims[0]?.id === elected && members.includes(elected);
    if (!isAlone || primary?.taskId !== elected || primary.isVacant) this.#disputedAtMs = nowMs;
    return nowMs - Math.max(this.#disputedAtMs, this.#database.timedOutAtMs) > reportedMs;
  }

  #judgeChange(before: Service, { primary }: Service): void {
    const isOther = primary?.taskId !== before.primary?.taskId;
    if (isOther) this.#cluster.count('changes of a primary');
    if ((isOther || primary?.isVacant) && this.isUndisputed(before))
      this.#cluster.fail('an undisputed primary keeps the address', JSON.stringify(primary));
    const { former } = this.#database;
    if (former === undefined || !this.#isTruePrimary(before)) return;
    if (primary?.rivalIds.includes(former)) this.#cluster.count('returns of a former primary');
    if (isOther && primary?.taskId === former)
      this.#cluster.fail('a former primary does not displace the true one', former);
  }

  /** Whether the stored primary is the elected one, and has not denied that. */
  #isTruePrimary({ primary }: Service): boolean {
    const database = this.#database;
    if (primary === undefined || primary.taskId !== database.primary) return false;
    if (primary.isVacant && !database.timesOut) return false;
    return (
      database.members.includes(primary.taskId) &&
      database.hasAnswered(primary.taskId, true, reportedMs)
    );
  }

  check(service: Service): void {
    const cluster = this.#cluster;
    const leader = cluster.leader ?? this.#leader;
    if (this.isUndisputed(service) && leader !== this.#leader)
      cluster.count('changes of the leader beside a primary');
    this.#leader = leader;
    const guests = guestsOf(cluster);
    const claimants = guests.filter(({ request }) =>
      this.#database.claimants.has(taskIdOf(request)),
    );
    for (const front of frontsOf(service)) {
      for (const guest of claimants) this.#claimed.add(`${front.key} ${front.backendOf(guest)}`);
      for (const host of cluster.hosts) {
        const [backend, ...more] = backendsOn(host, front);
        const facts = `${host.name} sends ${front.key} to ${[backend, ...more]}`;
        if (more.length > 0) cluster.fail('a node routes to at most one primary', facts);
        if (backend === undefined || this.#claimed.has(`${front.key} ${backend}`)) continue;
        if (guests.some((guest) => front.backendOf(guest) === backend))
          cluster.fail('no client is sent to a replica', facts);
      }
    }
  }
}

function ownNetwork({ view }: SimCluster): Network | undefined {
  return view.network.all().find(({ spec }) => spec?.annotations?.name === name);
}

async function createNetwork(cluster: SimCluster, random: Random): Promise<void> {
  const annotations = Annotations.create({ name });
  const spec = NetworkSpec.create({
    annotations,
    driverConfig: Driver.create({ name: 'overlay' }),
  });
  await cluster.control(random, `create network ${name}`, (control) =>
    control.createNetwork(CreateNetworkRequest.create({ spec })),
  );
}

async function deployDatabase(cluster: SimCluster, random: Random): Promise<void> {
  if (ownNetwork(cluster) === undefined) await createNetwork(cluster, random);
  const second = durationOfMs(1_000);
  const healthcheck = HealthConfig.create({
    test: ['CMD', 'ok'],
    interval: second,
    timeout: second,
  });
  const ports = [PortConfig.create({ publishedPort: 5432, targetPort: 5432 })];
  const spec = specOf(name, {
    image: `${name}:${1 + random.integer(3)}`,
    replicas: 2 + random.integer(2),
    container: { healthcheck, labels: { 'shoal.primary-cmd': check } },
    task: { networks: [NetworkAttachmentConfig.create({ target: name })] },
    service: { endpoint: EndpointSpec.create({ ports }) },
  });
  await deploy(cluster, random, spec);
}

async function tearDown(cluster: SimCluster): Promise<void> {
  const { random } = cluster.world;
  await remove(cluster, random, name);
  const network = ownNetwork(cluster);
  if (network === undefined || network.pendingDelete) return;
  const request = RemoveNetworkRequest.create({ networkId: network.id });
  await cluster.control(random, `remove network ${name}`, (it) => it.removeNetwork(request));
}

async function killLeader(cluster: SimCluster, judge: Judge): Promise<void> {
  const { leader, nowMs } = cluster;
  const service = findService(cluster, name);
  if (leader?.daemon === undefined || !service || !judge.isUndisputed(service)) return;
  if (cluster.faultsSince(nowMs - reportedMs).some(({ kind }) => kind === 'kill')) return;
  const over = cluster.fault('kill', [leader], electionMs);
  leader.kill();
  await over;
  leader.start();
}

/** Replaces a replica by a member that starts as a primary, while the true one is slow. */
async function returnFormer(cluster: SimCluster, database: Database): Promise<void> {
  const victim = runningContainers(cluster, name).find(({ taskId }) => taskId !== database.primary);
  if (victim === undefined || database.slow !== undefined) return;
  if (!database.hasAnswered(database.primary ?? '', true, reportedMs)) return;
  database.slow = database.primary;
  database.timesOut = cluster.world.random.integer(2) === 0;
  database.expectsFormer = true;
  void cluster.fault('container crash', [victim.host], 0, { detail: ' (returns as a primary)' });
  victim.host.runtime.end(victim.container.id, 1);
  await cluster.sleep(demotionMs);
  database.slow = undefined;
  database.timesOut = false;
  database.former = undefined;
  database.expectsFormer = false;
}

/** After all faults, the primary hangs, and a replica is promoted before the check has timed out. */
async function hangPrimary(cluster: SimCluster, database: Database): Promise<void> {
  const { leader, nowMs } = cluster;
  const hung = database.primary;
  await cluster.sleep(reportedMs);
  database.slow = hung;
  await cluster.sleep(promptMs);
  const heir = database.members.find((id) =>
    database.hasAnswered(id, false, cluster.nowMs - nowMs),
  );
  database.primary = heir ?? database.primary;
  cluster.tell(`${name}: ${hung} hangs, and ${database.primary} becomes the primary`);
  await cluster.sleep(promptMs);
  database.slow = undefined;
  const isQuiet = cluster.faultsSince(nowMs).length === 0 && cluster.leader === leader;
  if (!isQuiet || heir === undefined || !database.members.includes(heir)) return;
  cluster.count('promotions beside a hung primary');
  const stored = findService(cluster, name)?.primary;
  if (stored?.taskId !== heir)
    cluster.fail('a promoted member replaces a hung primary', JSON.stringify(stored));
}

function start(cluster: SimCluster): Behaviour {
  const database = new Database(cluster);
  const judge = new Judge(cluster, database);
  const switchOver = (random: Random): void => {
    database.primary = database.anyMember(random);
    cluster.tell(`${name}: ${database.primary} becomes the primary`);
  };
  const claimTwice = async (random: Random): Promise<void> => {
    database.rival = database.anyMember(random);
    cluster.tell(`${name}: ${database.rival} claims to be the primary, too`);
    await cluster.sleep(pick(random, [2_000, 8_000]));
    database.rival = undefined;
  };
  let hang: 'due' | 'begun' | 'over' = 'due';
  /** Waits until the nodes have reconnected, because a promotion is prompt only then. */
  const untilHung = (): string | undefined => {
    if (hang === 'due' && cluster.faultsSince(cluster.nowMs - reportedMs).length === 0) {
      hang = 'begun';
      void hangPrimary(cluster, database).then(() => {
        hang = 'over';
      });
    }
    return hang === 'over' ? undefined : `the primary of ${name} has yet to hang`;
  };
  return {
    setUp: (random) => deployDatabase(cluster, random),
    operations: {
      'update a primary': { everyMs: 30_000, run: (random) => deployDatabase(cluster, random) },
      'switch over': { everyMs: 20_000, isAlways: true, run: switchOver },
      'second claim': { everyMs: 30_000, run: claimTwice },
    },
    faults: {
      'former primary': { everyMs: 4_000, run: () => returnFormer(cluster, database) },
      'lost leader beside a primary': { everyMs: 2_000, run: () => killLeader(cluster, judge) },
    },
    check: () => {
      const service = findService(cluster, name);
      if (service === undefined) return;
      database.elect();
      judge.check(service);
    },
    unsettled: () => {
      const service = findService(cluster, name);
      if (service === undefined || database.members.length === 0) return undefined;
      if (isUpdating(service)) return `${name} is being updated`;
      const { taskId, isVacant, rivalIds } = service.primary ?? {};
      if (taskId === database.primary && !isVacant && rivalIds?.length === 0) return untilHung();
      return `${name} has elected ${database.primary}, not ${JSON.stringify(service.primary)}`;
    },
    tearDown: () => tearDown(cluster),
    leftover: () => (findService(cluster, name) ?? ownNetwork(cluster)) && `${name} is stored`,
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: [
    'changes of a primary',
    'changes of the leader beside a primary',
    'returns of a former primary',
    'promotions beside a hung primary',
  ],
  start,
};
