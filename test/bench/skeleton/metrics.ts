/**
 * The metrics of the suite and their goals. The quoted values are for runs without Docker: dockerd
 * 20.10.24, five nodes as namespaces on a 2-core machine, kernel 6.18, ext4, medians of 3 to 7
 * repetitions, polled every 50 ms. Ratios to them also compare two machines.
 */
import {
  aheadOf,
  type Goal,
  ratioAtLeast,
  ratioAtMost,
  valueAtLeast,
  valueAtMost,
} from '../../measure/goal.ts';
import type { Metric } from '../../measure/report.ts';

const starting: readonly Metric[] = [
  {
    id: 'assigned',
    what: 'create → assigned, idle',
    unit: 'ms',
    goal: ratioAtMost(0.15),
    quotedPeer: 80,
  },
  {
    id: 'run1',
    what: 'create → running, 1 replica',
    unit: 's',
    goal: ratioAtMost(0.3),
    quotedPeer: 0.5,
  },
  { id: 'run10', what: 'create → running, 10', unit: 's', quotedPeer: 1.43 },
  {
    id: 'run100',
    what: 'create → running, 100',
    unit: 's',
    goal: ratioAtMost(0.4),
    quotedPeer: 11.2,
  },
  {
    id: 'cpu100',
    what: '  CPU per container, all nodes',
    unit: 'ms',
    goal: ratioAtMost(0.4),
    quotedPeer: 183,
  },
  {
    id: 'oneNode',
    what: 'containers started on one node',
    unit: '/s',
    quotedPeer: 9,
  },
  { id: 'ofBare', what: '  against containerd alone', unit: '×', goal: valueAtLeast(0.85) },
  { id: 'bareRate', what: 'containerd alone: starts', unit: '/s', isControl: true },
  { id: 'bareRemovals', what: '  removals', unit: '/s', isControl: true },
  { id: 'bareCpu', what: '  CPU per start', unit: 'ms', isControl: true },
  { id: 'bareRun1', what: '  a single start', unit: 's', isControl: true },
  { id: 'restart', what: 'daemon start → active, 20 tasks', unit: 's' },
];

const stopping: readonly Metric[] = [
  { id: 'remove1', what: 'remove → gone, 1 replica', unit: 's' },
  {
    id: 'remove1Stubborn',
    what: '  TERM ignored, grace 1 s',
    unit: 's',
    quotedPeer: 2.72,
  },
  { id: 'remove100', what: 'remove → gone, 100', unit: 's', goal: ratioAtMost(0.3) },
  {
    id: 'update20',
    what: 'update 20, 5 at once, stop-first',
    unit: 's',
    goal: ratioAtMost(0.2),
    quotedPeer: 8.5,
  },
  { id: 'updateCpu', what: '  CPU per replica', unit: 'ms' },
];

const writing: readonly Metric[] = [
  {
    id: 'creates1',
    what: 'services created, 1 client',
    unit: '/s',
    goal: ratioAtLeast(2),
    quotedPeer: 328,
  },
  {
    id: 'creates64',
    what: 'services created, 64 clients',
    unit: '/s',
    goal: ratioAtLeast(10),
    quotedPeer: 401,
  },
];

const failing: readonly Metric[] = [
  {
    id: 'leaderKilled',
    what: 'leader killed → next write',
    unit: 's',
    goal: valueAtMost(0.3),
    quotedPeer: 12.5,
  },
  {
    id: 'leaderCut',
    what: 'leader cut off → next write',
    unit: 's',
    goal: valueAtMost(0.8),
    quotedPeer: 20,
  },
  {
    id: 'workerKilled',
    what: 'worker killed → tasks elsewhere',
    unit: 's',
    // No goal: the leader waits 15 s for a daemon whose machine is up.
    quotedPeer: 13.9,
  },
  {
    id: 'powerCut',
    what: 'worker’s power cut → elsewhere',
    unit: 's',
    // No goal but to stay as it is, which `--against` checks.
    quotedPeer: 14.9,
  },
];

const idle: readonly Metric[] = [
  { id: 'cpuIdle', what: 'CPU per node, idle', unit: 'ms/s', goal: ratioAtMost(0.7) },
  { id: 'cpuIdleWorker', what: '  workers only', unit: 'ms/s' },
  { id: 'cpuIdle100', what: '  with 100 tasks', unit: 'ms/s', goal: ratioAtMost(0.8) },
  { id: 'cpuIdleServices', what: '  with 1,000 services', unit: 'ms/s' },
  { id: 'status1000', what: 'shoal status, 1,000 services', unit: 's', goal: valueAtMost(0.5) },
  { id: 'statusCpu', what: '  CPU of the command and all managers', unit: 'ms' },
  {
    id: 'memoryIdle',
    what: 'memory, largest manager, idle',
    unit: 'MB',
    quotedPeer: 133,
  },
  { id: 'memoryIdlePrivate', what: '  private', unit: 'MB', goal: ratioAtMost(1) },
  { id: 'memory100', what: '  with 100 tasks', unit: 'MB', quotedPeer: 163 },
  { id: 'memory100Private', what: '    private', unit: 'MB' },
  {
    id: 'node100Memory',
    what: 'whole node, 100 containers: private',
    unit: 'MB',
    goal: ratioAtMost(0.45),
  },
  { id: 'node100Cpu', what: '  CPU', unit: 'ms/s', goal: ratioAtMost(0.45) },
  {
    id: 'node20Memory',
    what: 'whole node, 20 services: private',
    unit: 'MB',
    goal: ratioAtMost(1),
  },
  { id: 'node20Cpu', what: '  CPU', unit: 'ms/s', goal: ratioAtMost(0.8) },
];

export const metrics: readonly Metric[] = [
  ...starting,
  ...stopping,
  ...writing,
  ...failing,
  ...idle,
];

export const nomadGoals: Readonly<Record<string, Goal>> = {
  creates1: aheadOf('Nomad'),
  creates64: aheadOf('Nomad'),
};
