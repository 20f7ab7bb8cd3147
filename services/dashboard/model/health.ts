/**
 * Sums up a service or a node in a word and a colour: its worst listed problem, or else what it is
 * doing. A state alone is never amber or red, and is green only if all tasks run.
 */
import { abortCause, isBlueGreen } from '#services/shared/service-spec/release-text';
import type { NodeRow, ServiceRow, TaskRow } from '../overview.ts';
import type { Cluster } from './cluster.ts';
import { countHealth, type ProblemList, worstHealth } from './problems.ts';
import { finishesSlot, isPresent, isUp, isWanted, phaseOf } from './tasks.ts';
import { counted } from './text.ts';
import type { Health, Tone } from './tone.ts';

interface Counts {
  readonly desired: number;
  /** Includes the outdated tasks. */
  readonly running: number;
  readonly outdated: number;
  readonly starting: number;
  readonly unready: number;
  readonly completed: number;
  /** The error of a task that has failed or cannot start; empty if there is none. */
  readonly error: string;
}

export interface ServiceHealth extends Health, Counts {}

const rollouts: ReadonlyMap<string, Health> = new Map([
  ['updating', { label: 'Updating', tone: 'busy' }],
  ['paused', { label: 'Update paused', tone: 'idle' }],
  ['rollback_started', { label: 'Rolling back', tone: 'busy' }],
  ['rollback_paused', { label: 'Rollback paused', tone: 'idle' }],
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

/** A global service no longer desires a task that has ended, so that does not count. */
function isDone(cluster: Cluster, service: ServiceRow, task: TaskRow): boolean {
  if (isJob(service)) return task.State === 'complete';
  return service.Replicas !== null && finishesSlot(cluster, task);
}

function countsOf(cluster: Cluster, service: ServiceRow, all: readonly TaskRow[]): Counts {
  const tasks = isJob(service) ? all.filter((task) => !task.Outdated) : all;
  // By slot: during a start-first update, a slot has two running tasks.
  const up = new Set<number | string>();
  const current = new Set<number | string>();
  let starting = 0;
  let unready = 0;
  const nodes = new Set<string>();
  const completed = new Set<number | string>();
  let error = '';
  for (const task of tasks) {
    const phase = phaseOf(cluster, task);
    const slot = service.Replicas === null ? task.NodeID : task.Slot;
    if (isUp(phase)) up.add(slot);
    if (phase === 'running') current.add(slot);
    if (phase === 'starting') starting++;
    if (isUp(phase) && task.Unready) unready++;
    const isFailure = phase === 'failed' && isPresent(cluster, task);
    if (isFailure) error = task.Error ?? task.State;
    else if (phase === 'starting') error ||= task.Error ?? '';
    if (service.Replicas === null && (isFailure || isWanted(task))) nodes.add(task.NodeID);
    if (isDone(cluster, service, task)) completed.add(slot);
  }
  const desired = service.RunsInDocker ? 0 : (service.Replicas ?? nodes.size);
  return {
    desired,
    running: up.size,
    outdated: up.size - current.size,
    unready,
    starting,
    completed: completed.size,
    error,
  };
}

function jobState({ Schedule }: ServiceRow, counts: Counts, problems: ProblemList): Health {
  const { desired, running, starting, completed, error } = counts;
  if (running + starting > 0) return { label: running > 0 ? 'Running' : 'Starting', tone: 'busy' };
  if (error !== '' && completed < desired) return { label: 'Not complete', tone: 'idle' };
  if (Schedule !== '') return { label: 'Scheduled', tone: 'idle' };
  return completed >= desired ? problems.sound('Complete') : { label: 'Waiting', tone: 'busy' };
}

function serviceState(service: ServiceRow, counts: Counts, problems: ProblemList): Health {
  if (service.RunsInDocker) return { label: 'In Docker', tone: 'idle' };
  if (isJob(service)) return jobState(service, counts, problems);
  const { desired, running, starting, completed, error } = counts;
  const { Release } = service;
  if (Release?.State === 'holding') {
    return { label: isBlueGreen(Release) ? 'Preview' : `Canary ${Release.Percent}%`, tone: 'busy' };
  }
  const rollout = rollouts.get(service.UpdateState);
  if (rollout !== undefined) return rollout;
  if (desired === 0) return { label: 'No tasks', tone: 'idle' };
  if (counts.unready > 0) return { label: 'Not ready', tone: 'busy' };
  if (running + completed >= desired) return problems.sound(running > 0 ? 'Running' : 'Complete');
  return { label: error === '' && starting > 0 ? 'Starting' : 'Lacks tasks', tone: 'busy' };
}

interface Summed {
  readonly tasks: readonly TaskRow[];
  readonly nodes: readonly NodeRow[];
  readonly problems: ProblemList;
  readonly health: ServiceHealth;
}

/** Several parts of a page ask about every service for each frame. */
const summed = new WeakMap<ServiceRow, Summed>();

export function serviceHealth(cluster: Cluster, service: ServiceRow): ServiceHealth {
  const tasks = cluster.tasksByService.get(service.ID);
  const nodes = cluster.list('node');
  const { problems } = cluster;
  const known = summed.get(service);
  if (known?.tasks === tasks && known.nodes === nodes && known.problems === problems)
    return known.health;
  const counts = countsOf(cluster, service, tasks);
  const listed = worstHealth(problems.ofService(service.ID));
  const health = { ...counts, ...(listed ?? serviceState(service, counts, problems)) };
  summed.set(service, { tasks, nodes, problems, health });
  return health;
}

function isUpdating({ UpdateState, Release }: ServiceRow): boolean {
  return rollouts.get(UpdateState)?.tone === 'busy' || Release?.State === 'holding';
}

/** The services that are being updated or lack tasks. The leader lists neither at first. */
export function unsettledServices(cluster: Cluster): ServiceRow[] {
  return cluster.list('service').filter((service) => {
    const { running, completed, desired } = serviceHealth(cluster, service);
    return !isJob(service) && (isUpdating(service) || running + completed < desired);
  });
}

/** Sums up a swarm without listed problems. */
export function swarmState(cluster: Cluster): Health {
  const unsettled = unsettledServices(cluster);
  if (unsettled.length === 0) return { label: 'All is well', tone: 'good' };
  const updates = unsettled.filter(isUpdating).length;
  const label = updates > 0 ? `${counted(updates, 'update')} under way` : 'Not all replicas run';
  return { label, tone: 'busy' };
}

export function nodeHealth({ managers, problems }: Cluster, node: NodeRow): Health {
  const { ID, State, Availability } = node;
  const listed = worstHealth(problems.ofNode(ID));
  if (listed !== undefined) return listed;
  if (State === 'down') return { label: 'Down', tone: 'idle' };
  if (managers.Unreachable.includes(ID)) return { label: 'Unreachable', tone: 'idle' };
  if (State !== 'ready') return { label: 'Not connected', tone: 'idle' };
  if (Availability === 'active') return problems.sound('Ready');
  return { label: Availability === 'drain' ? 'Drained' : 'Paused', tone: 'idle' };
}

/** The number of its problems, or else what its least settled service does. */
export function stackHealth(cluster: Cluster, name: string): Health {
  const listed = countHealth(cluster.problems.ofStack(name));
  if (listed !== undefined) return listed;
  const services = cluster.list('service').filter(({ Stack }) => Stack === name);
  const all = services.map((each) => serviceHealth(cluster, each)).sort(compareHealth);
  const [first] = all;
  if (first === undefined || first.tone === 'good') return cluster.problems.sound('No problems');
  const count = all.filter(({ label }) => label === first.label).length;
  return { label: `${first.label}: ${count} of ${all.length}`, tone: first.tone };
}

const worstFirst: readonly Tone[] = ['bad', 'warn', 'busy', 'good', 'idle'];

export function compareHealth(a: Health, b: Health): number {
  return worstFirst.indexOf(a.tone) - worstFirst.indexOf(b.tone);
}
