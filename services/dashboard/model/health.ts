/** Sums up a service or a node in a word and a colour. */
import { abortCause, isBlueGreen } from '#services/service-spec/release-text';
import type { NodeRow, ServiceRow, TaskRow } from '../overview.ts';
import type { Cluster } from './cluster.ts';
import { isPresent, isUp, isWanted, phaseOf } from './tasks.ts';

export type Tone = 'good' | 'busy' | 'warn' | 'bad' | 'idle';

export interface Health {
  readonly label: string;
  readonly tone: Tone;
}

interface Counts {
  readonly desired: number;
  /** Includes the outdated tasks. */
  readonly running: number;
  readonly outdated: number;
  readonly starting: number;
  readonly completed: number;
  /** The error of a task that has failed or cannot start; empty if there is none. */
  readonly error: string;
}

export interface ServiceHealth extends Health, Counts {}

const rollouts: ReadonlyMap<string, Health> = new Map([
  ['updating', { label: 'Updating', tone: 'busy' }],
  ['paused', { label: 'Update paused', tone: 'bad' }],
  ['rollback_started', { label: 'Rolling back', tone: 'busy' }],
  ['rollback_paused', { label: 'Rollback paused', tone: 'bad' }],
]);

export function isJob({ Mode }: ServiceRow): boolean {
  return Mode.endsWith('-job');
}

export function hasRollout({ UpdateState }: ServiceRow): boolean {
  return rollouts.has(UpdateState);
}

/** Says why the last update was rolled back, if an aborted release is the reason. */
export function rollbackText({ Release }: ServiceRow): string {
  if (Release?.State !== 'aborted' || !Release.IsLastChange)
    return 'The last update was rolled back.';
  return `The release of revision ${Release.Revision} was aborted${abortCause(Release.Message)}.`;
}

export function isFine({ tone }: Health): boolean {
  return tone === 'good' || tone === 'idle';
}

function countsOf(cluster: Cluster, service: ServiceRow, all: readonly TaskRow[]): Counts {
  const tasks = isJob(service) ? all.filter((task) => !task.Outdated) : all;
  // By slot: during a start-first update, a slot has two running tasks.
  const up = new Set<number | string>();
  const current = new Set<number | string>();
  let starting = 0;
  const nodes = new Set<string>();
  const completed = new Set<number | string>();
  let error = '';
  for (const task of tasks) {
    const phase = phaseOf(cluster, task);
    const slot = service.Replicas === null ? task.NodeID : task.Slot;
    if (isUp(phase)) up.add(slot);
    if (phase === 'running') current.add(slot);
    if (phase === 'starting') starting++;
    const isFailure = phase === 'failed' && isPresent(cluster, task);
    if (isFailure) error = task.Error ?? task.State;
    else if (phase === 'starting') error ||= task.Error ?? '';
    if (service.Replicas === null && (isFailure || isWanted(task))) nodes.add(task.NodeID);
    if (task.State === 'complete') completed.add(slot);
  }
  const desired = service.RunsInDocker ? 0 : (service.Replicas ?? nodes.size);
  return {
    desired,
    running: up.size,
    outdated: up.size - current.size,
    starting,
    completed: completed.size,
    error,
  };
}

function judgeJob(
  { Schedule }: ServiceRow,
  { desired, running, starting, completed, error }: Counts,
): Health {
  const isActive = running + starting > 0;
  if (error !== '' && completed < desired)
    return { label: isActive ? 'Delayed' : 'Failed', tone: isActive ? 'warn' : 'bad' };
  if (isActive) return { label: 'Running', tone: 'busy' };
  if (Schedule !== '') return { label: 'Scheduled', tone: 'idle' };
  return completed >= desired
    ? { label: 'Complete', tone: 'good' }
    : { label: 'Waiting', tone: 'warn' };
}

function judge(service: ServiceRow, counts: Counts): Health {
  if (service.RunsInDocker) return { label: 'In Docker', tone: 'idle' };
  if (isJob(service)) return judgeJob(service, counts);
  const { desired, running, starting, error } = counts;
  const { Release } = service;
  if (Release?.State === 'holding') {
    return { label: isBlueGreen(Release) ? 'Preview' : `Canary ${Release.Percent}%`, tone: 'busy' };
  }
  const rollout = rollouts.get(service.UpdateState);
  if (rollout !== undefined) return rollout;
  if (desired === 0) return { label: 'No tasks', tone: 'idle' };
  if (running >= desired) return { label: 'Healthy', tone: 'good' };
  if (error === '' && starting > 0) return { label: 'Starting', tone: 'busy' };
  return running === 0 ? { label: 'Down', tone: 'bad' } : { label: 'Degraded', tone: 'warn' };
}

interface Judged {
  readonly tasks: readonly TaskRow[];
  readonly nodes: readonly NodeRow[];
  readonly health: ServiceHealth;
}

/** Several parts of a page ask about every service for each frame. */
const judged = new WeakMap<ServiceRow, Judged>();

export function serviceHealth(cluster: Cluster, service: ServiceRow): ServiceHealth {
  const tasks = cluster.tasksByService.get(service.ID);
  const nodes = cluster.list('node');
  const known = judged.get(service);
  if (known?.tasks === tasks && known.nodes === nodes) return known.health;
  const counts = countsOf(cluster, service, tasks);
  const health = { ...counts, ...judge(service, counts) };
  judged.set(service, { tasks, nodes, health });
  return health;
}

/** `disk full: /var/lib/shoal` becomes `Disk full`. */
function conditionLabel(summary: string): string {
  const [words = ''] = summary.split(':', 1);
  return words.charAt(0).toUpperCase() + words.slice(1);
}

export function nodeHealth({ managers }: Cluster, node: NodeRow): Health {
  const { ID, State, Availability, Conditions: [condition] = [] } = node;
  if (State === 'down') return { label: 'Down', tone: 'bad' };
  if (managers.Unreachable.includes(ID)) return { label: 'Unreachable', tone: 'bad' };
  if (State !== 'ready') return { label: 'Not connected', tone: 'warn' };
  if (Availability !== 'active') {
    const label = Availability === 'drain' ? 'Drained' : 'Paused';
    return { label, tone: condition === undefined ? 'idle' : 'warn' };
  }
  if (condition !== undefined) return { label: conditionLabel(condition), tone: 'warn' };
  return { label: 'Ready', tone: 'good' };
}

const worstFirst: readonly Tone[] = ['bad', 'warn', 'busy', 'good', 'idle'];

export function compareHealth(a: Health, b: Health): number {
  return worstFirst.indexOf(a.tone) - worstFirst.indexOf(b.tone);
}
