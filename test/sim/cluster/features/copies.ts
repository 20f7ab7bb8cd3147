/**
 * Copies of a stack that are made, deployed to, removed and left to expire, beside stacks, secrets and
 * volumes with similar names. Nothing of another stack is ever removed or written, a copy ends only
 * for a reason, and nothing of it remains. Drills end, never overlap, and run only in copies.
 */
import type { Random } from '#lib/random';
import { isBeingRemoved, stackCopies } from '#manager/model/stack-copies';
import type { Change, ReadTx } from '#manager/state/store/types';
import { stackLabel } from '#model/access/roles';
import { msOfTimestamp } from '#model/base/time';
import { copyLabel } from '#model/copies/names';
import { isBetweenRuns } from '#model/schedule/status';
import { openOperations, volumeOperations } from '#model/volumes/operations';
import {
  AdvanceStackCopyRequest,
  AdvanceStackCopyRequestStep,
  Annotations,
  CopyStackRequest,
  CreateSecretRequest,
  Mount,
  MountType,
  NetworkAttachmentConfig,
  NetworkSpec,
  StackCopyPhase as Phase,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  RunBackupRequest,
  SecretSpec,
  type StackCopy,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import { CopyOwners, source } from '../support/copy-owners.ts';
import { addBackupTarget } from '../support/ledger/ledger-user.ts';
import { linger } from '../support/membership/patience.ts';
import {
  deploy,
  findService,
  nameOf,
  remove,
  runningContainers,
  servicesNamed,
  specOf,
} from '../support/services.ts';
import { outagesMs } from '../support/victims.ts';

/** Each may be a copy, or an ordinary stack. `pr-1_x_db` fits two of them. */
const stacks = ['pr-1', 'pr-1', 'pr-1', 'pr-1_x', 'pr-10'];
const lifetimesMs = [8_000, 15_000, 3_600_000];
const image = `${source}:1`;
const drillName = `${source}_check`;
/** Two leaders' clocks differ by up to this without a fault. */
const skewMsMax = 4_000;
const patienceMs = 10_000;

const labelsOf = (stack: string) => (stack === '' ? {} : { [stackLabel]: stack });
const mountOf = (source: string): Mount =>
  Mount.create({ type: MountType.VOLUME, source, target: '/data' });

class Copies {
  readonly owners: CopyOwners;
  readonly #cluster: SimCluster;
  /** By stack: the earliest end that a user has asked for. */
  readonly #endsMs = new Map<string, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.owners = new CopyOwners(cluster);
    cluster.on('commit', ({ changes }, view) => {
      for (const change of changes) this.#judge(change, view);
    });
  }

  get #all(): readonly StackCopy[] {
    return stackCopies.all(this.#cluster.view);
  }

  #judge(change: Change, view: ReadTx): void {
    const cluster = this.#cluster;
    if (change.table === 'task' && change.object.serviceAnnotations?.name === drillName)
      cluster.fail('a drill runs only in a copy', `${drillName} has a task`);
    if (change.table === 'task' && change.object.copyId !== '') {
      const { nodeId, isIsolated, id } = change.object;
      if (nodeId !== '' && !isIsolated) cluster.fail('the tasks of a copy are closed', id);
    }
    if (change.table !== 'resource' || change.object.kind !== stackCopies.kind) return;
    const copy = stackCopies.of(change.object);
    const before = change.previous && stackCopies.of(change.previous);
    const drills = stackCopies.all(view).filter(({ drillJobId }) => drillJobId !== '');
    if (drills.length > 1)
      cluster.fail('two drills never overlap', drills.map(({ stack }) => stack).join(' and '));
    if (before === undefined || isBeingRemoved(before) || !isBeingRemoved(copy)) return;
    const reason = this.#reasonToEnd(before, view);
    cluster.tell(`  the copy ${copy.stack} ends: ${reason}`);
    if (reason === undefined) cluster.fail('a copy ends only for a reason', copy.stack);
    cluster.count(`copies that ended because ${reason}`);
  }

  #reasonToEnd({ id, stack, phase, operationIds, drillJobId }: StackCopy, view: ReadTx) {
    const cluster = this.#cluster;
    if (this.owners.asked.has(id)) return 'a user removed them';
    if (drillJobId !== '') return 'their drill was over';
    if (phase === Phase.CLONING) return 'their request failed';
    if (operationIds.some((one) => volumeOperations.get(view, one)?.error))
      return 'their restore failed';
    if (cluster.nowMs + skewMsMax >= (this.#endsMs.get(stack) ?? 0)) return 'they had expired';
    return cluster.faults.some(({ kind }) => kind === 'clock') ? 'a clock jumped' : undefined;
  }

  async setUp(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const labels = labelsOf(source);
    await addBackupTarget(cluster, random);
    const annotations = Annotations.create({ name: `${source}_default`, labels });
    await cluster.control(random, `create ${annotations.name}`, (control) =>
      control.createNetwork({ spec: NetworkSpec.create({ annotations }) }),
    );
    const task = { networks: [NetworkAttachmentConfig.create({ target: annotations.name })] };
    const container = { mounts: [mountOf(`${source}_data`)] };
    await deploy(cluster, random, specOf(`${source}_db`, { image, labels, container, task }));
    await linger(cluster, patienceMs, () => runningContainers(cluster, `${source}_db`).length > 0);
    await cluster.sleep(2_000);
    await cluster.control(random, `back up ${source}_data`, (control) =>
      control.runBackup(RunBackupRequest.create({ volumeName: `${source}_data` })),
    );
    await linger(cluster, patienceMs, () => openOperations(cluster.view).length === 0);
    await this.copy(random, 'pr-1');
  }

  async copy(random: Random, stack = pick(random, stacks)): Promise<void> {
    const cluster = this.#cluster;
    const lifetimeMs = pick(random, lifetimesMs);
    const earlierMs = this.#all.some((one) => one.stack === stack) && this.#endsMs.get(stack);
    this.#endsMs.set(stack, Math.min(earlierMs || Infinity, cluster.nowMs + lifetimeMs));
    await cluster.control(random, `copy ${source} to ${stack} for ${lifetimeMs} ms`, (control) =>
      control.copyStack(CopyStackRequest.create({ source, stack, lifetimeMs })),
    );
  }

  async removeCopy(random: Random, copy = this.#all[random.integer(2)]): Promise<void> {
    if (copy === undefined) return;
    const { stack, id } = copy;
    const step = AdvanceStackCopyRequestStep.REMOVE;
    this.owners.asked.add(id);
    await this.#cluster.control(random, `remove the copy ${stack}`, (control) =>
      control.advanceStackCopy(AdvanceStackCopyRequest.create({ stack, id, step })),
    );
  }

  /** Creates or removes a service, in a copy or beside it. Its volume may be that of another. */
  async deploy(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const stack = pick(random, [...stacks, '']);
    const prefix = `${stack || 'pr-1'}_${pick(random, ['', 'x_'])}`;
    const copy = stackCopies.get(cluster.view, stack);
    const name = `${prefix}${pick(random, ['db', 'web'])}`;
    if (findService(cluster, name) !== undefined) return this.#removeService(random, name);
    // An ordinary stack would take the name for the rest of the run.
    if (copy === undefined && stack === 'pr-1') return;
    const spec = specOf(name, {
      image,
      labels: { ...labelsOf(stack), ...(copy && { [copyLabel]: copy.id }) },
      container: { mounts: [mountOf(`${prefix}${pick(random, ['data', 'files'])}`)] },
      task: { restart: RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE }) },
    });
    const detail = `${spec.task?.container?.mounts[0]?.source} in stack "${stack}"`;
    const { value } = await deploy(cluster, random, spec, detail);
    if (value !== undefined) cluster.count(`services created ${copy ? 'in' : 'beside'} a copy`);
  }

  #removeService(random: Random, name: string): Promise<void> {
    this.owners.asked.add(findService(this.#cluster, name)?.id ?? '');
    return remove(this.#cluster, random, name);
  }

  async createSecret(random: Random): Promise<void> {
    const stack = pick(random, ['', 'pr-1_x', this.#all[0]?.stack ?? '']);
    const name = `${stack || 'pr-1'}_key${random.integer(3)}`;
    const annotations = Annotations.create({ name, labels: labelsOf(stack) });
    const spec = SecretSpec.create({ annotations, data: Buffer.from(name) });
    await this.#cluster.control(random, `create ${name} in stack "${stack}"`, (control) =>
      control.createSecret(CreateSecretRequest.create({ spec })),
    );
  }

  /** It may take the name that a restore is about to use. */
  async createVolume(random: Random): Promise<void> {
    const host = pick(random, this.#cluster.hosts);
    const name = `${pick(random, stacks)}_${pick(random, ['data', 'files'])}`;
    const request = { name, labels: { by: 'hand' }, options: {}, ownerTaskId: '' };
    await this.#cluster.attempt(`create ${name} on ${host.name}`, () =>
      host.call(async () => {
        const volume = await host.daemon?.machine?.volumes.create(request);
        if (volume?.labels.by === 'hand') this.owners.keep(host, name);
      }),
    );
  }

  /** As `service run-now`. A drill that is under way is replaced. */
  async drill(random: Random): Promise<void> {
    const cluster = this.#cluster;
    for (const forceUpdate of findService(cluster, drillName) ? [random.integer(1_000)] : [0, 1]) {
      this.owners.asked.add(findService(cluster, drillName)?.id ?? '');
      const spec = specOf(drillName, {
        image,
        labels: { ...labelsOf(source), 'shoal.drill': '@daily' },
        task: { forceUpdate },
        service: { replicatedJob: ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 }) },
      });
      await deploy(cluster, random, spec);
    }
  }

  /** A copy is removed while the node with its volume is away, or the leader dies amid its work. */
  async strike(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const [copy] = this.#all;
    const holder = random.integer(2) === 0 && cluster.hostOf(copy?.volumes[0]?.toNodeId ?? '-');
    const work = pick(random, [0, 1]) ? this.removeCopy(random, copy) : this.copy(random);
    await cluster.sleep(holder ? 0 : random.fraction() * pick(random, [30, 1_000]));
    const host = holder || cluster.leader;
    if (host?.daemon !== undefined && !cluster.isCalm) {
      if (holder && copy) cluster.count('losses of a node with a volume of a copy');
      const over = cluster.fault('power cut', [host], pick(random, outagesMs));
      host.powerCut();
      await over;
      host.start();
    }
    await work;
  }

  unsettled(): string | undefined {
    const cluster = this.#cluster;
    const job = findService(cluster, drillName);
    if (job !== undefined && !isBetweenRuns(job)) return 'the drill has not ended';
    const nowMs = cluster.leader?.daemon?.process.clock.now() ?? 0;
    for (const { stack, phase, expiresAt, drillJobId } of this.#all) {
      if (phase !== Phase.STARTING) return `the copy ${stack} is in phase ${phase}`;
      if (drillJobId !== '' || msOfTimestamp(expiresAt) < nowMs) return `${stack} should be gone`;
    }
    return this.owners.remains();
  }

  get #services(): string[] {
    const all = [`${source}_`, 'pr-'].flatMap((prefix) => servicesNamed(this.#cluster, prefix));
    return all.filter(({ copyId }) => copyId === '').map(nameOf);
  }

  async tearDown(): Promise<void> {
    const { random } = this.#cluster.world;
    for (const copy of this.#all) await this.removeCopy(random, copy);
    for (const name of this.#services) await this.#removeService(random, name);
  }

  leftover(): string | undefined {
    const [name] = [...this.#services, ...this.#all.map(({ stack }) => stack)];
    return name === undefined ? this.owners.remains() : `${name} exists`;
  }
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(source);
  const copies = new Copies(cluster);
  const every = (seconds: number, run: Action['run']): Action => ({
    everyMs: seconds * 1_000,
    run,
  });
  return {
    setUp: (random) => copies.setUp(random),
    operations: {
      'copy a stack': { ...every(6, (random) => copies.copy(random)), isAlways: true },
      'remove a copy': every(15, (random) => copies.removeCopy(random)),
      'deploy in or beside a copy': every(3, (random) => copies.deploy(random)),
      'create a secret beside a copy': every(20, (random) => copies.createSecret(random)),
      'create a volume beside a copy': every(20, (random) => copies.createVolume(random)),
      'run a drill': every(8, (random) => copies.drill(random)),
    },
    faults: { 'power cut amid a copy': every(20, (random) => copies.strike(random)) },
    check: () => copies.owners.check(),
    unsettled: () => copies.unsettled(),
    tearDown: () => copies.tearDown(),
    leftover: () => copies.leftover(),
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  drivenBy: ['clocks'],
  mustBeSeen: [
    'copies that started with the rows of a backup',
    'copies that ended because they had expired',
    'copies that ended because their drill was over',
    'services created in a copy',
    'services created beside a copy',
    'losses of a node with a volume of a copy',
  ],
  start,
};
