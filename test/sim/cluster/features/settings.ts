/** Users change the settings of the swarm, to extreme values and to ones that must be refused. */
import { isDeepStrictEqual } from 'node:util';
import type { Random } from '#lib/random';
import { durationOfMs, msOfDuration } from '#model/base/time';
import {
  type ClusterSpec,
  DispatcherConfig,
  OrchestrationConfig,
  RaftConfig,
  TaskState,
  UpdateClusterRequest,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import { streamOf } from '../plan.ts';
import { nameOf } from '../support/services.ts';

interface Setting {
  readonly name: string;
  readonly values: readonly number[];
  isValid(value: number, spec: ClusterSpec): boolean;
  read(spec: ClusterSpec): number | undefined;
  write(value: number, spec: ClusterSpec): Partial<ClusterSpec>;
}

const uint32Max = 2 ** 32 - 1;

const historyLimit: Setting = {
  name: 'the task history limit',
  values: [0, 0, 1, 1, 2, 5, -1, Number.MAX_SAFE_INTEGER],
  isValid: () => true,
  read: ({ orchestration }) => orchestration?.taskHistoryRetentionLimit,
  write: (value) => ({
    orchestration: OrchestrationConfig.create({ taskHistoryRetentionLimit: value }),
  }),
};

const heartbeat: Setting = {
  name: 'the heartbeat period in ms',
  values: [1_000, 1_000, 1_001, 2_000, 2_000, 5_000, 5_000, 60_000, 999, 60_001],
  isValid: (value) => value >= 1_000 && value <= 60_000,
  read: ({ dispatcher }) => dispatcher?.heartbeatPeriod && msOfDuration(dispatcher.heartbeatPeriod),
  write: (value) => ({
    dispatcher: DispatcherConfig.create({ heartbeatPeriod: durationOfMs(value) }),
  }),
};

function raftSetting(name: keyof RaftConfig, isValid: Setting['isValid']): Setting {
  return {
    name,
    values: [0, 1, 2, 10, uint32Max],
    isValid,
    read: ({ raft }) => raft?.[name],
    write: (value, { raft }) => ({ raft: RaftConfig.create({ ...raft, [name]: value }) }),
  };
}

/** The managers store these and choose their own values, so no value may disturb them. */
const raftSettings = [
  raftSetting('snapshotInterval', (value) => value >= 1),
  raftSetting('keepOldSnapshots', () => true),
  raftSetting('logEntriesForSlowFollowers', () => true),
  raftSetting('electionTick', (value, { raft }) => value > (raft?.heartbeatTick ?? 0)),
  raftSetting(
    'heartbeatTick',
    (value, { raft }) => value >= 1 && value < (raft?.electionTick ?? 0),
  ),
];

async function change(cluster: SimCluster, random: Random, setting: Setting): Promise<void> {
  const [stored] = cluster.view.cluster.all();
  if (stored?.spec === undefined) return;
  const value = pick(random, setting.values);
  const isValid = setting.isValid(value, stored.spec);
  const spec = { ...stored.spec, ...setting.write(value, stored.spec) };
  const request = { clusterId: stored.id, clusterVersion: stored.meta?.version, spec };
  const what = `set ${setting.name} to ${value}`;
  const { value: answer, error } = await cluster.control(random, what, (control) =>
    control.updateCluster(UpdateClusterRequest.create(request)),
  );
  const isRefused = error?.code === 'invalid_argument';
  if (error !== undefined && !isRefused) return;
  cluster.count(isRefused ? 'settings refused' : 'settings changed');
  const shown = answer?.cluster?.spec && setting.read(answer.cluster.spec);
  if (isDeepStrictEqual(shown, isValid ? value : undefined)) return;
  cluster.fail('exactly the valid settings are stored', `${what}: ${error?.message ?? shown}`);
}

/** A slot keeps its newest task, and those that count its restarts or belong to an update. */
function surplusHistory({ view }: SimCluster): string | undefined {
  const limit = view.cluster.all()[0]?.spec?.orchestration?.taskHistoryRetentionLimit ?? -1;
  if (limit < 0) return undefined;
  for (const service of view.service.all()) {
    const { spec, updateStatus } = service;
    const isCounting = (spec?.task?.restart?.maxAttempts ?? 0) > 0;
    if (spec?.replicated === undefined || isCounting || updateStatus !== undefined) continue;
    const tasks = view.task.where('service', service.id);
    for (const { slot, status, meta } of tasks) {
      const mates = tasks.filter((task) => task.slot === slot);
      const count = mates.length;
      const born = meta?.createdVersion ?? 0;
      // A slot that is added in a release gets two tasks in one commit. Either can count as newer.
      const younger = mates.filter((task) => (task.meta?.createdVersion ?? 0) >= born).length - 1;
      const kept = Math.max(1, limit);
      // After abandoned start-first attempts, the running task is older than all that are kept.
      const allowed = younger >= kept ? kept + 1 : kept;
      // A task that waits for its restart keeps its predecessor.
      if (status?.state !== TaskState.RUNNING || count <= allowed) continue;
      return `${nameOf(service)}.${slot} has ${count} tasks, with a history limit of ${limit}`;
    }
  }
  return undefined;
}

/** Most runs have managers that make snapshots often and keep few entries for slow followers. */
function shortenLogs(cluster: SimCluster): void {
  const random = streamOf(cluster.world.seed, 'snapshots');
  if (random.integer(3) === 0) return;
  const limits = { snapshotEntries: pick(random, [10, 60]), keepEntries: pick(random, [0, 5]) };
  for (const host of cluster.hosts) host.raftLimits = limits;
  cluster.on('log', (_host, _level, message) => {
    if (message === 'raft snapshot received and loaded')
      cluster.count('snapshots sent to managers');
  });
}

function start(cluster: SimCluster): Behaviour {
  shortenLogs(cluster);
  const action = (everyMs: number, settings: readonly Setting[]): Action => ({
    everyMs,
    run: (random) => change(cluster, random, pick(random, settings)),
  });
  return {
    operations: {
      'set history limit': action(20_000, [historyLimit]),
      'set heartbeat': action(25_000, [heartbeat]),
      'set raft': action(20_000, raftSettings),
    },
    unsettled: () => surplusHistory(cluster),
  };
}

export const feature: Feature = {
  mustBeSeen: ['settings changed', 'settings refused', 'snapshots sent to managers'],
  start,
};
