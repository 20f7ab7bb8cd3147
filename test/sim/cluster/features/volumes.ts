/**
 * Volumes, and databases that keep their data in them. Users update the databases, scale them to 0
 * and back, and remove them and their volumes. They replace the node that has the data, and faults
 * hit it.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import {
  Mount,
  MountType,
  Placement,
  ReplicatedService,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  TaskState,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { answerWaits, setTier, tierConstraint } from '../support/data-waits.ts';
import { damageFile, refuseWrites, restartDaemon } from '../support/disks.ts';
import { mayLimitHistory } from '../support/history.ts';
import { operatorOf } from '../support/membership/operator.ts';
import { awayLabel, databasePrefix, ReplicaData } from '../support/replica-data.ts';
import {
  deploy,
  findService,
  type HostedContainer,
  nameOf,
  remove,
  removeAll,
  runningContainers,
  serviceNameOf,
  servicesNamed,
  specOf,
  tasksOf,
  update,
} from '../support/services.ts';
import { folderOf, type HostedVolume, recordOf, VolumeUser } from '../support/volumes.ts';

interface Database {
  readonly name: string;
  readonly source: string;
  readonly replicasMax: number;
}

const databases: readonly Database[] = [
  { name: 'db-single', source: 'db-data', replicasMax: 1 },
  { name: 'db-slots', source: 'db-slot{{.Task.Slot}}', replicasMax: 2 },
  { name: 'db-shared', source: 'db-common', replicasMax: 2 },
];
/** No service mounts the last two. */
const volumeNames = ['db-data', 'db-slot1', 'db-slot2', 'db-common', 'db-spare1', 'db-spare2'];
const outagesMs = [1_000, 6_000, 20_000];
const repairPeriodMs = 2_000;
const staleLeaderMs = 3_000;

function databaseOf({ container }: HostedContainer): Database | undefined {
  return databases.find(({ name }) => name === serviceNameOf(container));
}

class Databases {
  readonly #cluster: SimCluster;
  readonly data: ReplicaData;
  readonly user: VolumeUser;
  /** The databases of this run. */
  #chosen = databases;
  #repairMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.data = new ReplicaData(cluster);
    this.user = new VolumeUser(cluster, this.data);
  }

  async setUp(random: Random): Promise<void> {
    this.#chosen = [...new Set([pick(random, databases), pick(random, databases)])];
    await mayLimitHistory(this.#cluster, random, 1);
    for (const database of this.#chosen) await this.deploy(random, database);
  }

  async deploy(random: Random, database = pick(random, this.#chosen)): Promise<void> {
    const { name, source, replicasMax } = database;
    const labels = pick<Record<string, string>>(random, [
      ...[{}, {}, {}],
      ...[{ [awayLabel]: 'wait' }, { [awayLabel]: 'move' }],
    ]);
    const excluded = pick(random, this.#cluster.hosts).name;
    const constraints = random.integer(6) === 0 ? [`node.hostname!=${excluded}`] : [];
    const delay = durationOfMs(pick(random, [1, 1, 1_000]));
    const spec = specOf(name, {
      image: `db:${pick(random, [1, 2, 3])}`,
      replicas: 1 + random.integer(replicasMax),
      labels,
      container: { mounts: [Mount.create({ type: MountType.VOLUME, source, target: '/data' })] },
      task: {
        placement: Placement.create({ constraints }),
        restart: RestartPolicy.create({ condition: RestartPolicyRestartCondition.ANY, delay }),
      },
    });
    const away = Object.values(labels).map((value) => `away=${value}`);
    await deploy(this.#cluster, random, spec, [...away, ...constraints].join(', '));
  }

  async #scale(random: Random, name: string, replicas: number): Promise<void> {
    const service = findService(this.#cluster, name);
    if (service?.spec === undefined) return;
    const spec: ServiceSpec = {
      ...service.spec,
      replicated: ReplicatedService.create({ replicas }),
    };
    await update(this.#cluster, random, `scale ${name} to ${replicas}`, service, { spec });
  }

  /** Stops a database by a scale to 0 or a removal, and brings it back after `meanwhile`. */
  async interrupt(
    random: Random,
    meanwhile: () => Promise<void>,
    { name, replicasMax } = pick(random, this.#chosen),
  ): Promise<void> {
    const cluster = this.#cluster;
    const spec = findService(cluster, name)?.spec;
    if (spec === undefined) return;
    const isRemoved = random.integer(3) === 0;
    await (isRemoved ? remove(cluster, random, name) : this.#scale(random, name, 0));
    await cluster.sleep(pick(random, [0, 1_500, 1_500, 4_000]));
    await meanwhile();
    if (isRemoved) await deploy(cluster, random, spec);
    else await this.#scale(random, name, replicasMax);
  }

  /** Prefers the volumes that exist. */
  someVolume(random: Random): HostedVolume {
    const any = { host: pick(random, this.#cluster.hosts), name: pick(random, volumeNames) };
    return pick(random, [any, ...this.volumes()]);
  }

  volumes(): HostedVolume[] {
    return this.#cluster.hosts.flatMap((host) =>
      volumeNames
        .filter((name) => host.disk.memory.has(recordOf(name)))
        .map((name) => ({ host, name })),
    );
  }

  /** Runs `fault` with one of the running databases, if there is one. */
  async aim(random: Random, fault: (target: HostedContainer) => Promise<void>): Promise<void> {
    const running = this.#chosen.flatMap(({ name }) => runningContainers(this.#cluster, name));
    if (running.length > 0) await fault(pick(random, running));
  }

  /** The node leaves and joins again. It loses its label, which another node still has. */
  async replaceNode(random: Random, target: HostedContainer): Promise<void> {
    const cluster = this.#cluster;
    const { host } = target;
    const service = findService(cluster, serviceNameOf(target.container));
    if (service?.spec?.task !== undefined && random.integer(2) === 0) {
      for (const each of cluster.hosts) await setTier(cluster, random, each.nodeId);
      const placement = Placement.create({ constraints: [tierConstraint] });
      const spec = { ...service.spec, task: { ...service.spec.task, placement } };
      await deploy(cluster, random, spec, tierConstraint);
    }
    await operatorOf(cluster).takeOut(random, pick(random, ['leave', 'remove']), [host]);
  }

  /** Reads why replicas wait, and does what the manual says. */
  answerWaits(random: Random): Promise<void> {
    const isKept = (hostname: string, name: string): boolean =>
      this.data.marks.some(({ host, volume }) => host.name === hostname && volume === name);
    return answerWaits(this.#cluster, random, databasePrefix, isKept);
  }

  /** `volume prune --all`, which must keep the data of every service that exists. */
  async prune(random: Random): Promise<void> {
    const { host } = this.someVolume(random);
    const names = this.volumes()
      .filter((one) => one.host === host)
      .map(({ name }) => name);
    const settled = (): string[] => this.data.homesOn(host).filter((name) => names.includes(name));
    const [before, sinceMs] = [settled(), this.#cluster.nowMs - staleLeaderMs];
    const { value } = await this.#cluster.attempt(`prune on ${host.name}`, () =>
      host.call(async (swarm) =>
        swarm.node?.leader.neededVolumes(names, new AbortController().signal),
      ),
    );
    // A leader that is cut off answers for a moment longer, from its older state.
    if (value === undefined || this.#cluster.faultsSince(sinceMs).length > 0) return;
    const lost = settled().find((name) => before.includes(name) && !value.includes(name));
    if (before.length > 0) this.#cluster.count('prunes on a node with data');
    if (lost === undefined) return;
    this.#cluster.fail('no command deletes the only copy unasked', `${lost} on ${host.name}`);
  }

  #crash({ host, container }: HostedContainer): void {
    const now = host.runtime.containerFacts.find(({ id }) => id === container.id);
    if (now?.state !== 'running' || this.#cluster.isCalm) return;
    void this.#cluster.fault('container crash', [host], 0, { detail: `: ${container.name}` });
    host.runtime.end(container.id, 1);
  }

  /** The database crashes before its node has noticed the full disk, or is updated afterwards. */
  async fillDisk(random: Random, target: HostedContainer): Promise<void> {
    const over = refuseWrites(this.#cluster, random, target.host, 'full');
    const delayMs = pick(random, [0, 5_000]);
    await this.#cluster.sleep(delayMs);
    if (delayMs > 0) await this.deploy(random, databaseOf(target));
    else this.#crash(target);
    await over;
  }

  /** The usual maintenance, except that the database is started before its machine. */
  async maintain(random: Random, target: HostedContainer): Promise<void> {
    const cluster = this.#cluster;
    const { host } = target;
    let over: Promise<void> | undefined;
    const switchOff = async (): Promise<void> => {
      if (cluster.isCalm || host.daemon === undefined) return;
      over = cluster.fault('power cut', [host], pick(random, outagesMs)).then(() => host.start());
      host.powerCut();
      await cluster.sleep(pick(random, [0, 5_000]));
    };
    await this.interrupt(random, switchOff, databaseOf(target));
    await over;
  }

  /** Damages the record of the database's volume or of another one on its node. */
  async damageRecord(random: Random, target: HostedContainer): Promise<void> {
    const cluster = this.#cluster;
    const { host } = target;
    await this.user.create({ host, name: 'db-spare1' });
    const own = this.volumes().filter((one) => one.host === host && !this.user.isBusy(one));
    if (own.length === 0 || cluster.isCalm) return;
    const volume = pick(random, own);
    this.user.willBeDamaged(volume);
    damageFile(cluster, random, host, recordOf(volume.name));
    if (random.integer(3) > 0) await restartDaemon(cluster, host, 'restart');
    await cluster.sleep(2_000);
    this.#crash(target);
    await cluster.sleep(2_000);
    await this.user.list(host);
  }

  /** The machine boots without the disk of a volume, which the operator mounts later. */
  async hideVolume(random: Random, { host, taskId }: HostedContainer): Promise<void> {
    const mark = this.data.settledMarkOf(taskId);
    if (mark === undefined || mark.volume === 'db-common') return;
    const volume = { host, name: mark.volume };
    if (this.user.isBusy(volume)) return;
    const { memory } = host.disk;
    const folder = folderOf(mark.volume);
    let over: Promise<void> | undefined;
    await restartDaemon(this.#cluster, host, 'power cut', () => {
      const paths = memory.paths().filter((path) => path.startsWith(`${folder}/`));
      const files = paths.map((path) => ({ path, content: memory.contentOf(path) }));
      this.user.willBeDamaged(volume);
      mark.isHidden = true;
      memory.erase(folder);
      const options = { detail: `: ${mark.volume}` };
      const hidden = this.#cluster.fault(
        'missing volume',
        [host],
        pick(random, outagesMs),
        options,
      );
      over = hidden.then(() => {
        // A replica that may move can have begun a new volume here. The operator keeps that one.
        mark.isGivenUp ||= memory.has(mark.path);
        if (!mark.isGivenUp) for (const { path, content } of files) memory.place(path, content);
        mark.isHidden = false;
      });
    });
    await over;
  }

  /** After the faults, repairs volumes as the manual says. The cluster may not converge before. */
  repair(): void {
    const { isCalm, nowMs } = this.#cluster;
    if (!isCalm || nowMs < this.#repairMs) return;
    this.#repairMs = nowMs + repairPeriodMs;
    for (const volume of this.user.toRepair) void this.user.create(volume);
    void this.answerWaits(this.#cluster.world.fork());
  }

  unsettled(): string | undefined {
    const cluster = this.#cluster;
    const [broken] = this.user.toRepair;
    if (broken) return `volume ${broken.name} on ${broken.host.name} cannot be repaired`;
    for (const service of servicesNamed(cluster, databasePrefix)) {
      const [name, wanted] = [nameOf(service), service.spec?.replicated?.replicas];
      const running = runningContainers(cluster, name).length;
      if (running === wanted) continue;
      const tasks = tasksOf(cluster, service.id).filter(({ status }) => status?.err);
      const next = tasks.find(({ desiredState }) => desiredState <= TaskState.RUNNING) ?? tasks[0];
      return `${name} runs ${running} of ${wanted} containers (${next?.status?.err ?? 'no error'})`;
    }
    return undefined;
  }

  async tearDown(): Promise<void> {
    await removeAll(this.#cluster, databasePrefix);
    for (const volume of this.volumes()) await this.user.remove(volume);
  }

  leftover(): string | undefined {
    const [service] = servicesNamed(this.#cluster, databasePrefix);
    if (service !== undefined) return `service ${nameOf(service)} is stored`;
    const [volume] = this.volumes();
    if (volume !== undefined) return `${volume.host.name} has volume ${volume.name}`;
    const [mark] = this.data.marks;
    return mark && `${mark.host.name} has ${mark.text}`;
  }
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish('db');
  const all = new Databases(cluster);
  const { user, data } = all;
  const aimed = (
    fault: 'fillDisk' | 'maintain' | 'damageRecord' | 'hideVolume' | 'replaceNode',
  ) => ({
    everyMs: 25_000,
    run: (random: Random) => all.aim(random, (target) => all[fault](random, target)),
  });
  const removeSome = (random: Random): Promise<void> => user.remove(all.someVolume(random));
  const createSome = async (random: Random, mayCut: boolean): Promise<void> => {
    const volume = { host: pick(random, cluster.hosts), name: pick(random, volumeNames) };
    // This request would start a replica whose volume is missing on an empty one.
    if (data.marks.some((mark) => mark.isHidden && mark.host === volume.host)) return;
    if ((await user.create(volume)) && mayCut)
      await restartDaemon(cluster, volume.host, 'power cut');
  };
  return {
    setUp: (random) => all.setUp(random),
    operations: {
      'deploy database': { everyMs: 12_000, isAlways: true, run: (random) => all.deploy(random) },
      'stop database': { everyMs: 20_000, run: (random) => all.interrupt(random, async () => {}) },
      'reset database': {
        everyMs: 25_000,
        run: (random) => all.interrupt(random, () => removeSome(random)),
      },
      'replace the node of a database': aimed('replaceNode'),
      'answer a database that waits': { everyMs: 15_000, run: (random) => all.answerWaits(random) },
      'prune volumes': { everyMs: 10_000, isAlways: true, run: (random) => all.prune(random) },
      'create volume': { everyMs: 15_000, run: (random) => createSome(random, false) },
      'remove volume': { everyMs: 15_000, run: removeSome },
    },
    faults: {
      'full disk of a database': aimed('fillDisk'),
      'maintenance of a database': aimed('maintain'),
      'damaged volume': aimed('damageRecord'),
      'missing volume': aimed('hideVolume'),
      'power cut after volume create': {
        everyMs: 25_000,
        run: (random) => createSome(random, true),
      },
    },
    check: () => {
      data.check();
      user.check();
      all.repair();
    },
    unsettled: () => all.unsettled(),
    tearDown: () => all.tearDown(),
    leftover: () => all.leftover(),
  };
}

export const feature: Feature = {
  workloadWeight: 3,
  mustBeSeen: [
    'databases that found their data again',
    'databases without their data: label',
    'databases without their data: abandoned',
    'databases that found their data after a join',
    'prunes on a node with data',
    'databases without their data: volume removed',
    'fault: missing volume',
  ],
  start,
};
