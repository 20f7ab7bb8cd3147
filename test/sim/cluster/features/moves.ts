/**
 * Volumes that move, are backed up, restored and recovered while a database writes to them. Faults
 * hit the source, the target and the leader in each phase of these operations.
 */
import type { Random } from '#lib/random';
import { isOpen, openOperations, verbOf, volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  NodeStatusState,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { answerWaits } from '../support/data-waits.ts';
import { refuseWrites } from '../support/disks.ts';
import { Ledger, ledgerName, ledgerVolumes } from '../support/ledger/ledger.ts';
import { LedgerUser } from '../support/ledger/ledger-user.ts';
import { onOperation, volumesOf } from '../support/ledger/operations.ts';
import { disturb, type Way } from '../support/link-faults.ts';
import { operatorOf } from '../support/membership/operator.ts';
import { linger } from '../support/membership/patience.ts';
import { findService, runningContainers, tasksOf } from '../support/services.ts';
import { describe, isWanted } from '../support/task-log.ts';
import { outagesMs } from '../support/victims.ts';
import { folderOf } from '../support/volumes.ts';

const { COPYING, STOPPING, COMMITTED, ABORTING, UPLOADING, SUCCEEDED } = VolumeOperationPhase;

type Request = 'move' | 'restore' | 'recover' | 'backUp';
type Blow = 'kill' | 'power cut' | 'partition' | 'lonely reboot' | 'pause' | 'full disk';

const aims: readonly (readonly [Request, VolumeOperationPhase])[] = [
  ...[COPYING, STOPPING, STOPPING, COMMITTED, COMMITTED, SUCCEEDED, ABORTING].map(
    (phase) => ['move', phase] as const,
  ),
  ...[COPYING, STOPPING, COMMITTED].map((phase) => ['restore', phase] as const),
  ...[COPYING, COPYING, STOPPING, UPLOADING].map((phase) => ['backUp', phase] as const),
];
const blows: readonly Blow[] = [
  ...(['kill', 'kill', 'power cut', 'power cut', 'partition'] as const),
  ...(['lonely reboot', 'pause', 'full disk'] as const),
];
/** A fault waits so long for its phase, and then for at most so many calls of the nodes, or so long. */
const aim = { phaseMs: 15_000, effects: [1, 10, 40, 120], effectsMs: 1_000 };
/** Long enough for the node to be declared down, and for a recovery. */
const lossesMs = [9_000, 14_000, 25_000];
/** A move is given back after its target has been away for 60 s. */
const givingBackMs = 66_000;
const copyPeriodMs = 40;
const repairPeriodMs = 2_000;

/** A swarm may have no leader, and an operation may name a node that is gone. */
function victimAmong(random: Random, hosts: readonly (SimHost | undefined)[]): SimHost | undefined {
  return hosts[random.integer(hosts.length)];
}

class Moves {
  readonly ledger: Ledger;
  readonly user: LedgerUser;
  readonly #cluster: SimCluster;
  /** Other features expect their volumes to stay where they are. */
  #hasOtherVolumes = false;
  #repairMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.ledger = new Ledger(cluster);
    this.user = new LedgerUser(cluster, this.ledger);
    cluster.on('commit', ({ changes }) => {
      for (const { table, object } of changes) {
        if (table !== 'task' || object.serviceAnnotations?.name === ledgerName) continue;
        this.#hasOtherVolumes ||= volumesOf(object).length > 0;
      }
    });
  }

  /** Makes the request. Resolves when an operation enters the phase; undefined if none does. */
  async #reach(
    random: Random,
    request: Request,
    phase: VolumeOperationPhase,
  ): Promise<VolumeOperation | undefined> {
    const cluster = this.#cluster;
    const earlier = new Set(volumeOperations.all(cluster.view).map(({ id }) => id));
    let stop = (): void => undefined;
    const reached = new Promise<VolumeOperation | undefined>((resolve) => {
      void cluster.sleep(aim.phaseMs).then(() => resolve(undefined));
      stop = onOperation(cluster, (operation) => {
        const isBackup = operation.kind === VolumeOperationKind.BACKUP;
        if (earlier.has(operation.id) || isBackup !== (request === 'backUp')) return;
        if (operation.phase === phase) cluster.world.scheduler.after(0, () => resolve(operation));
        else if (!isOpen(operation)) resolve(undefined);
        else if (phase === ABORTING && operation.phase === STOPPING) {
          void this.#amid(random, operation).then(() => this.user.cancel(random, operation.id));
        }
      });
    });
    void this.user[request](random);
    return reached.finally(stop);
  }

  /** Resolves after some of the next calls that the operation's nodes make. */
  async #amid(random: Random, { fromNodeId, toNodeId }: VolumeOperation): Promise<void> {
    const cluster = this.#cluster;
    const hosts = [cluster.hostOf(fromNodeId), cluster.hostOf(toNodeId)];
    let left = random.integer(pick(random, aim.effects));
    if (left === 0) return;
    let stop = (): void => undefined;
    await new Promise<void>((resolve) => {
      cluster.world.scheduler.after(aim.effectsMs, resolve);
      stop = cluster.on('effect', (host, what) => {
        if (what === 'disk.open' || !hosts.includes(host)) return;
        if (--left === 0) cluster.world.scheduler.after(0, resolve);
      });
    });
    stop();
  }

  async #strike(random: Random, blow: Blow, host: SimHost | undefined, forMs: number) {
    const cluster = this.#cluster;
    if (host?.daemon === undefined || cluster.isCalm) return;
    if (blow === 'full disk') return refuseWrites(cluster, random, host, 'full');
    if (blow === 'partition') return this.#cutOff(host, forMs);
    if (blow === 'lonely reboot') {
      const shortMs = pick(random, [200, forMs / 2]);
      await Promise.all([
        this.#cutOff(host, forMs),
        this.#strike(random, 'power cut', host, shortMs),
      ]);
      return;
    }
    const isFixed = blow === 'pause' || forMs === givingBackMs;
    const over = cluster.fault(blow, [host], forMs, { isFixed });
    if (blow === 'pause') host.daemon.process.freeze(forMs);
    else if (blow === 'kill') host.kill();
    else host.powerCut();
    await over;
    if (blow !== 'pause') host.start();
  }

  #cutOff(host: SimHost, forMs: number): Promise<void> {
    const ways = this.#cluster.hosts
      .filter((other) => other !== host)
      .flatMap((other): Way[] => [
        [host, other],
        [other, host],
      ]);
    const what = { kind: 'partition', ways, delayMs: Number.POSITIVE_INFINITY };
    return disturb(this.#cluster, what, forMs, `${host.name} | all others`);
  }

  async interrupt(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const operation = await this.#reach(random, ...pick(random, aims));
    if (operation === undefined) return;
    await this.#amid(random, operation);
    if (cluster.isCalm) return;
    const [from, to] = [cluster.hostOf(operation.fromNodeId), cluster.hostOf(operation.toNodeId)];
    const host = victimAmong(random, [from, from, to, to, cluster.leader]);
    cluster.count(`faults amid a ${verbOf(operation)}`);
    await this.#strike(random, pick(random, blows), host, pick(random, outagesMs));
  }

  /** The target has said that it has the data, and no task has written to it yet. */
  async cutPowerOfTarget(random: Random): Promise<void> {
    const operation = await this.#reach(random, 'move', pick(random, [COMMITTED, SUCCEEDED]));
    if (operation === undefined) return;
    const target = this.#cluster.hostOf(operation.toNodeId);
    await this.#strike(random, 'power cut', target, pick(random, [200, 1_000]));
  }

  /** The target is lost right after the commit. A user cancels the move, or waits. */
  async loseTarget(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const operation = await this.#reach(random, 'move', COMMITTED);
    if (operation === undefined) return;
    const target = cluster.hostOf(operation.toNodeId);
    if (random.integer(8) === 0) return this.#strike(random, 'power cut', target, givingBackMs);
    await cluster.sleep(pick(random, [0, 0, 15, 30]));
    const over = this.#strike(random, pick(random, ['partition', 'power cut']), target, 12_000);
    await linger(cluster, 10_000, () => this.#isDown(operation.toNodeId));
    await this.user.cancel(random, operation.id);
    await over;
  }

  #isDown(nodeId: string): boolean {
    return this.#cluster.view.node.get(nodeId)?.status?.state === NodeStatusState.DOWN;
  }

  /** A recovery needs a backup, and a manager other than the lost node. */
  async #prepareLoss(random: Random): Promise<void> {
    await this.user.ensureBackup(random);
    if (this.ledger.owner === this.#cluster.leader) await this.#reach(random, 'move', SUCCEEDED);
  }

  /** The owner leaves the swarm, and joins it again. A user recovers the volume meanwhile. */
  async removeOwner(random: Random): Promise<void> {
    const cluster = this.#cluster;
    await this.#prepareLoss(random);
    const host = this.ledger.owner;
    if (host === undefined || cluster.isCalm) return;
    const { nodeId } = host;
    const over = operatorOf(cluster).takeOut(random, pick(random, ['leave', 'remove']), [host]);
    const isRemoved = (): boolean => cluster.view.node.get(nodeId) === undefined;
    await linger(
      cluster,
      aim.phaseMs,
      pick(random, [isRemoved, () => isRemoved() || this.#isDown(nodeId)]),
    );
    await cluster.sleep(pick(random, [0, 300, 2_000]));
    await this.user.recover(random);
    await over;
  }

  /** The owner is lost, or only seems so and writes on. A user recovers the volume meanwhile. */
  async loseOwner(random: Random): Promise<void> {
    const cluster = this.#cluster;
    await this.#prepareLoss(random);
    if (random.integer(4) === 0)
      await this.#reach(random, 'move', pick(random, [STOPPING, COMMITTED]));
    const host = this.ledger.owner;
    if (host === undefined) return;
    const { nodeId } = host;
    const forMs = pick(random, lossesMs);
    const blow = pick<Blow>(random, ['partition', 'partition', 'lonely reboot', 'power cut']);
    const over = this.#strike(random, blow, host, forMs);
    await linger(cluster, forMs, () => this.#isDown(nodeId));
    // A late recovery meets the node that returns.
    await linger(cluster, pick(random, [0, 0, 0, Math.max(0, forMs - 5_000)]));
    const phase = pick(random, [COPYING, STOPPING, COMMITTED, COMMITTED, SUCCEEDED, SUCCEEDED]);
    const operation = await this.#reach(random, 'recover', phase);
    if (operation !== undefined && phase !== SUCCEEDED) {
      await this.#amid(random, operation);
      const target = cluster.hostOf(operation.toNodeId);
      const other = victimAmong(random, [target, target, cluster.leader]);
      await this.#strike(random, pick(random, blows), other, pick(random, [200, forMs]));
    }
    await over;
  }

  async cancel(random: Random): Promise<void> {
    const operation = await this.#reach(random, ...pick(random, aims));
    if (operation === undefined) return;
    await this.#amid(random, operation);
    await this.user.cancel(random, operation.id);
  }

  /** A user keeps trying to write to the old copy while the tasks are stopped, and afterwards. */
  async copyIntoSource(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const operation = await this.#reach(
      random,
      pick(random, ['move', 'move', 'restore']),
      STOPPING,
    );
    const host = operation && !operation.isRecovery && cluster.hostOf(operation.fromNodeId);
    if (!host) return;
    for (let tries = 1; tries <= 30; tries++) {
      await this.user.copyInto(host, operation.fromNodeId);
      await cluster.sleep(random.fraction() * copyPeriodMs * Math.ceil(tries / 10));
    }
  }

  drain(random: Random): Promise<void> {
    const { owner } = this.ledger;
    const verb = this.#hasOtherVolumes || random.integer(3) === 0 ? 'drain' : 'empty';
    return operatorOf(this.#cluster).setAside(random, verb, owner ? [owner] : []);
  }

  /** After the faults, gives up a volume whose owner was removed before it had the data in place. */
  repair(): void {
    const cluster = this.#cluster;
    if (!cluster.isCalm || cluster.nowMs < this.#repairMs) return;
    this.#repairMs = cluster.nowMs + repairPeriodMs;
    void answerWaits(cluster, cluster.world.fork(), ledgerName, (hostname, name) =>
      this.ledger.isStoredOn(hostname, name),
    );
    if (this.#lacksRecoveredData()) void this.user.restoreInPlace(cluster.world.fork());
  }

  /** A recovery was given up for another before its node had the data in place, and that failed too. */
  #lacksRecoveredData(): boolean {
    const cluster = this.#cluster;
    const operations = volumeOperations.all(cluster.view);
    const service = findService(cluster, ledgerName);
    if (service === undefined || operations.some(isOpen)) return false;
    if (runningContainers(cluster, ledgerName).length > 0) return false;
    const givenUp = operations.filter(
      ({ isRecovery, error }) => isRecovery && error.includes('a recovery has begun'),
    );
    return tasksOf(cluster, service.id).some(
      ({ nodeId, status }) =>
        status?.err.includes('run "shoal backup restore') &&
        givenUp.some(({ toNodeId }) => toNodeId === nodeId),
    );
  }

  unsettled(): string | undefined {
    const cluster = this.#cluster;
    const service = findService(cluster, ledgerName);
    if (service === undefined) return undefined;
    const running = runningContainers(cluster, ledgerName).length;
    if (running === 1) return this.unfinished() ?? this.ledger.unsettled() ?? this.#wrongRecord();
    const wanted = tasksOf(cluster, service.id).filter(isWanted).map(describe);
    return this.unfinished() ?? `${ledgerName} runs ${running} containers, with ${wanted.join()}`;
  }

  /** The managers must name the owner that the replica runs on. */
  #wrongRecord(): string | undefined {
    const { owner } = this.ledger;
    const { volumes = [] } = this.#cluster.view.node.get(owner?.nodeId ?? '')?.description ?? {};
    for (const { name, trackedId, generation } of volumes) {
      if (trackedId === '' || !ledgerVolumes.some((each) => each === name)) continue;
      const record = trackedVolumes.get(this.#cluster.view, trackedId);
      if (record?.nodeId === owner?.nodeId && record?.generation === generation) continue;
      return `${name} is on ${owner?.name}, but its record names ${record?.hostname}`;
    }
    return undefined;
  }

  /** An operation that is open, or a note or a copy that one has left on a node. */
  unfinished(): string | undefined {
    const { view, hosts } = this.#cluster;
    const [open] = openOperations(view);
    if (open !== undefined) return `the ${verbOf(open)} ${open.id} has not ended`;
    if (this.ledger.owner === undefined) return undefined;
    for (const { name, disk } of hosts) {
      const path = disk.memory.paths().find((each) => each.startsWith(folderOf('.work/')));
      if (path !== undefined) return `${name} has ${path}`;
    }
    return undefined;
  }
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(ledgerName);
  const moves = new Moves(cluster);
  const { ledger, user } = moves;
  const every = (seconds: number, run: Action['run']): Action => ({
    everyMs: seconds * 1_000,
    run,
  });
  return {
    setUp: (random) => user.setUp(random),
    operations: {
      'deploy the ledger': every(20, (random) => user.deploy(random)),
      'move a volume': every(20, (random) => user.move(random)),
      'back up a volume': every(15, (random) => user.backUp(random)),
      'restore a volume': every(30, (random) => user.restore(random)),
      'remove the owner of a volume': every(40, (random) => moves.removeOwner(random)),
      'cancel a volume operation': every(30, (random) => moves.cancel(random)),
      'write to a volume that moves': every(30, (random) => moves.copyIntoSource(random)),
      'drain the owner of a volume': every(30, (random) => moves.drain(random)),
    },
    faults: {
      'fault amid a volume operation': {
        ...every(15, (random) => moves.interrupt(random)),
        isAlways: true,
      },
      'power cut after a move': every(30, (random) => moves.cutPowerOfTarget(random)),
      'loss of the target of a move': every(20, (random) => moves.loseTarget(random)),
      'loss of the owner of a volume': every(20, (random) => moves.loseOwner(random)),
    },
    check: () => {
      ledger.check();
      moves.repair();
    },
    unsettled: () => moves.unsettled(),
    tearDown: () => {
      ledger.isGivenUp = true;
      return user.tearDown();
    },
    leftover: () => user.leftover() ?? moves.unfinished(),
  };
}

export const feature: Feature = {
  workloadWeight: 3,
  mustBeSeen: [
    'starts with all rows after a move',
    'starts with all rows after a restore',
    'faults amid a move',
    'succeeded: recover',
    'outdated copies set aside',
    'writes refused by a fence',
    'backups of two volumes at one moment',
  ],
  start,
};
