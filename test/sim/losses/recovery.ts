/**
 * The ledger asks to be recovered without a command, and its node fails in one of several ways.
 * `Ledger` checks the rows of each copy throughout.
 */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { problemRecords } from '#model/problems/open';
import { settings } from '#model/settings/table';
import { nodeOutages, trackedVolumes } from '#model/volumes/tracked';
import { Annotations, ClusterSpec, UpdateClusterRequest } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster/cluster.ts';
import { checkPeriodMs } from '../cluster/feature.ts';
import { formSwarm } from '../cluster/form.ts';
import type { SimHost } from '../cluster/host.ts';
import { Ledger, ledgerName, ledgerVolumes } from '../cluster/support/ledger/ledger.ts';
import { onOperation } from '../cluster/support/ledger/operations.ts';
import { disturb, type Way } from '../cluster/support/link-faults.ts';
import { runningContainers } from '../cluster/support/services.ts';
import { pick } from '../world/world.ts';
import {
  ask,
  createOverlay,
  createSecret,
  createService,
  createTarget,
  eachMinute,
  minuteMs,
  recoverAfterMs,
  recoverLabels,
  until,
  volume,
} from './steps.ts';

/** Longer than any recovery takes to begin and to end. */
const longMs = recoverAfterMs + 45_000;

interface Outage {
  readonly isRecovered: boolean;
  /** What the replica's problem must say in the end. */
  readonly cause?: RegExp;
  /** The story starts all hosts afterwards. */
  run(cluster: SimCluster, owner: SimHost): Promise<unknown>;
}

function cutPower(cluster: SimCluster, hosts: readonly SimHost[], forMs: number): Promise<void> {
  for (const host of hosts) host.powerCut();
  return cluster.fault('power cut', hosts, forMs);
}

function cutOff(cluster: SimCluster, host: SimHost, others: readonly SimHost[]): Promise<void> {
  const ways = others
    .filter((other) => other !== host)
    .flatMap((other): Way[] => [
      [host, other],
      [other, host],
    ]);
  return disturb(cluster, { kind: 'partition', ways, delayMs: Infinity }, longMs, host.name);
}

function managersBeside({ hosts }: SimCluster, owner: SimHost): SimHost[] {
  return hosts.slice(0, 3).filter((host) => host !== owner);
}

const outages: Readonly<Record<string, Outage>> = {
  'a power cut': { isRecovered: true, run: (cluster, owner) => cutPower(cluster, [owner], longMs) },
  'a partition': {
    isRecovered: true,
    run: (cluster, owner) => cutOff(cluster, owner, cluster.hosts),
  },
  'a new leader': {
    isRecovered: true,
    run: async (cluster, owner) => {
      await cutPower(cluster, [owner], recoverAfterMs - 10_000);
      const leader = must(cluster.leader, 'the swarm has a leader');
      leader.kill();
      leader.start();
      await cluster.fault('kill', [leader], longMs);
    },
  },
  'two short outages': {
    isRecovered: false,
    cause: /once the node has been silent for 2 minutes/,
    run: async (cluster, owner) => {
      await cutPower(cluster, [owner], 90_000);
      owner.start();
      await cluster.sleep(20_000);
      await cutPower(cluster, [owner], 90_000);
    },
  },
  'a killed daemon': {
    isRecovered: false,
    cause: /the machine answers/,
    run: (cluster, owner) => {
      owner.kill();
      return cluster.fault('kill', [owner], longMs);
    },
  },
  'a killed daemon that the leader cannot probe': {
    isRecovered: false,
    cause: /the machine answers node/,
    run: async (cluster, owner) => {
      owner.kill();
      await cluster.fault('kill', [owner], 10_000);
      await cutOff(cluster, owner, [must(cluster.leader, 'the swarm has a leader')]);
    },
  },
  'a lost quorum': {
    isRecovered: false,
    run: (cluster, owner) => cutPower(cluster, managersBeside(cluster, owner).slice(0, 2), longMs),
  },
  'two lost nodes': {
    isRecovered: false,
    cause: /2 nodes are down/,
    run: (cluster, owner) => {
      const other = cluster.hosts.findLast((host) => host !== owner);
      return cutPower(cluster, [owner, must(other, 'there is another node')], longMs);
    },
  },
  'an old backup': {
    isRecovered: false,
    cause: /loss-max allows 2 minutes/,
    run: async (cluster, owner) => {
      const mend = cluster.on('effect', (_host, what) => {
        if (what === 'restic.upload')
          throw new ShoalError('failed_precondition', 'the target is full');
      });
      await cluster.fault('full target', [owner], 130_000);
      const over = cutPower(cluster, [owner], longMs);
      mend();
      await over;
    },
  },
};

export const outageNames: readonly string[] = Object.keys(outages);

async function setUp(cluster: SimCluster): Promise<void> {
  const { random } = cluster.world;
  cluster.publish('app');
  await formSwarm(cluster, 3);
  await createTarget(cluster);
  await createSecret(cluster, 'receiver', 'https://alerts.example/hook');
  const { id, meta, spec: before } = must(cluster.view.cluster.all()[0], 'there is a cluster');
  const labels = { ...before?.annotations?.labels, [settings.alertSecret.name]: 'receiver' };
  const spec = ClusterSpec.create({
    ...before,
    annotations: Annotations.create({ ...before?.annotations, labels }),
  });
  const request = UpdateClusterRequest.create({
    clusterId: id,
    clusterVersion: meta?.version,
    spec,
  });
  await ask(cluster, 'set up alerts', (it) => it.updateCluster(request));
  const task = { networks: [await createOverlay(cluster)] };
  await createService(cluster, 'client', { replicas: 'global', task });
  const mounts = ledgerVolumes
    .slice(0, pick(random, [1, 2]))
    .map((name) => ({ ...volume(name, eachMinute), target: `/${name}` }));
  await createService(cluster, ledgerName, { labels: recoverLabels, container: { mounts }, task });
  await until(cluster, 'a backup is made', 2 * minuteMs, () =>
    trackedVolumes.all(cluster.view).some(({ lastBackup }) => lastBackup),
  );
  await cluster.sleep(random.fraction() * minuteMs);
}

async function removeOldCopies(cluster: SimCluster, owner: SimHost): Promise<void> {
  const names = (): string[] =>
    problemRecords
      .all(cluster.view)
      .filter(({ kind }) => kind === 'writes-lost')
      .map(({ command }) => command.split(' ').at(-1) ?? '');
  await until(
    cluster,
    'a problem names each old copy',
    minuteMs,
    () => names().length > 0 && !names().includes(''),
  );
  for (const name of names())
    await owner.call(() => owner.daemon?.machine?.volumes.remove(name, []));
  await until(cluster, 'the problem ends with the copy', minuteMs, () => names().length === 0);
}

/** `number` chooses the outage. */
export async function tellRecovery(cluster: SimCluster, number: number): Promise<void> {
  const { world } = cluster;
  const [name, outage] = must(
    Object.entries(outages)[number % outageNames.length],
    'it is in range',
  );
  const ledger = new Ledger(cluster);
  const checkOften = (): void => {
    ledger.check();
    world.scheduler.after(checkPeriodMs, checkOften);
  };
  checkOften();
  let alerts = 0;
  cluster.on('alert', (body) => {
    if (body.includes('was recovered from its backup of')) alerts++;
  });
  onOperation(cluster, ({ isRecovery }, before) => {
    if (!isRecovery || before !== undefined) return;
    world.must(outage.isRecovered, `only a lost machine is recovered: it was ${name}`);
    const waitedMs = cluster.nowMs - (cluster.faults.at(-1)?.fromMs ?? 0);
    world.must(waitedMs >= recoverAfterMs, `each leader waits before a recovery: ${waitedMs} ms`);
  });
  await setUp(cluster);
  const owner = must(ledger.owner, 'the ledger runs');
  cluster.count(`outage: ${name}`);
  await outage.run(cluster, owner);
  const hasMoved = runningContainers(cluster, ledgerName).some(({ host }) => host !== owner);
  const causes = problemRecords
    .all(cluster.view)
    .map(({ cause }) => cause)
    .join(' | ');
  world.must(hasMoved === outage.isRecovered, `a lost replica returns by itself: ${causes}`);
  world.must(
    outage.cause?.test(causes) !== false,
    `the problem says why a replica waits: ${causes}`,
  );
  for (const host of cluster.hosts) host.start();
  await cluster.sleep(40_000);
  const running = runningContainers(cluster, ledgerName).length;
  world.must(
    running === 1 && !ledger.unsettled(),
    `one task runs in the end: ${ledger.unsettled() ?? running}`,
  );
  world.must(nodeOutages.all(cluster.view).length === 0, 'the record of an outage ends with it');
  world.must(
    alerts === Number(outage.isRecovered),
    `one alert states the loss: there are ${alerts}`,
  );
  ledger.isGivenUp = true;
  if (outage.isRecovered) await removeOldCopies(cluster, owner);
}
