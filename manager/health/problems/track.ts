/**
 * Decides when symptoms become problems, and when problems end. Pure. A problem begins when its
 * symptom has lasted, and never before the problem that it follows from. At its deadline, both begin.
 * It follows from nothing that began after it.
 * It ends when its symptom has been gone for a while, or at once if it reports a stored result.
 */

import { deepEqual } from '#model/base/equal';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import type { Problem } from '#proto/gen/swarm';
import { returnsWithinMs, type Symptom, usualPatienceMs } from './symptom.ts';

export const goneMs = 8_000;
/** A new leader has not heard from all nodes yet, so what it does not see may still be there. */
export const newLeaderMs = 30_000;
/** A cause may have a figure that keeps changing, and each change is a write on all managers. */
export const rewordMs = 30_000;
/** Bounds the state. More problems than this have a common cause, which comes first. */
export const problemsMax = 2_000;
const youngMs = 100_000;
/** The effects of a lost node or a failed service may be seen this much earlier than that fault. */
const noticedWithinMs = 30_000;

const never = Number.NEGATIVE_INFINITY;

/** Times are on the monotonic clock. */
interface Sighting {
  /** Undefined while the symptom has only been undecided. */
  readonly firstMs: number | undefined;
  /** When it has lasted long enough, with this patience. */
  readonly dueMs: number;
  readonly patienceMs: number;
  /** The earliest deadline since it last had none. */
  readonly overdueMs: number;
  readonly lastMs: number;
  readonly wordedMs: number;
  /** The last symptom that it followed from while that was no problem yet, such as planned work. */
  readonly excuse: { readonly id: string; readonly atMs: number } | undefined;
}

/** What a leader remembers between rounds, by id. */
export type Sightings = ReadonlyMap<string, Sighting>;

export interface Moment {
  readonly monotonicMs: number;
  readonly nowMs: number;
  /** How long this manager has been the leader. */
  readonly leadsForMs: number;
}

export interface Tracked {
  readonly open: readonly Problem[];
  readonly sightings: Sightings;
}

/** Whether a former leader has listed the problem, and this one may not have seen it return yet. */
export function isInherited(
  { since }: Problem,
  { nowMs, leadsForMs }: Omit<Moment, 'monotonicMs'>,
): boolean {
  return leadsForMs < returnsWithinMs && nowMs - msOfTimestamp(since) > leadsForMs;
}

/** Whether its cause may still come to light: a node needs about a minute to find a silent tunnel. */
export function isYoung({ since }: Problem, nowMs: number): boolean {
  return nowMs - msOfTimestamp(since) < youngMs;
}

type Dated = Pick<Problem, 'objectType' | 'kind' | 'since'>;

/** Whether a fault began after its supposed effect. The faults of nodes are found only by slow checks. */
export function isLater(root: Dated, effect: Dated): boolean {
  const isFoundSlowly = ({ objectType, kind }: Dated): boolean =>
    objectType === 'node' && kind !== 'node-down';
  const slackMs = [root, effect].some(isFoundSlowly) ? youngMs : noticedWithinMs;
  return msOfTimestamp(root.since) - msOfTimestamp(effect.since) > slackMs;
}

/** The time of planned work does not count against the shorter patience with what follows it. */
function dueMsOf(before: Sighting | undefined, { patienceMs }: Symptom, atMs: number): number {
  if (before?.firstMs === undefined) return atMs + patienceMs;
  if (patienceMs > before.patienceMs) return Math.max(before.dueMs, before.firstMs + patienceMs);
  return Math.min(before.dueMs, atMs + patienceMs);
}

/** Of several symptoms with one id, such as two disks of a node, the worst counts. */
function worstById(symptoms: readonly Symptom[]): Map<string, Symptom> {
  const severityOf = (one: Symptom): number => one.problem?.severity ?? -1;
  const byId = new Map<string, Symptom>();
  for (const one of symptoms) {
    const other = byId.get(one.id);
    if (other === undefined || severityOf(one) > severityOf(other)) byId.set(one.id, one);
  }
  return byId;
}

function sight(
  before: Sightings,
  symptoms: Iterable<Symptom>,
  atMs: number,
): Map<string, Sighting> {
  const sightings = new Map([...before].filter(([, { lastMs }]) => atMs - lastMs < goneMs));
  for (const one of symptoms) {
    const { id, problem, patienceMs, deadlineMs, lingersMs = 0 } = one;
    const last = before.get(id);
    const { firstMs = atMs, overdueMs = Infinity, lastMs = atMs, wordedMs = never } = last ?? {};
    sightings.set(id, {
      firstMs: problem && firstMs,
      dueMs: dueMsOf(last, one, atMs),
      patienceMs,
      overdueMs: deadlineMs === undefined ? Infinity : Math.min(overdueMs, atMs + deadlineMs),
      lastMs: Math.max(lastMs, atMs + lingersMs),
      wordedMs,
      excuse: last?.excuse,
    });
  }
  return sightings;
}

/**
 * Whether the problem reports the stored result of a followed stack or of a rebuild. Such a result
 * does not flap, and a delay would contradict what the command has just printed.
 */
function isResult({ objectType, kind }: Problem): boolean {
  return objectType === 'stack' || kind === 'rebuild';
}

function isReworded(stored: Problem, next: Problem): boolean {
  const { cause, remedy, command } = stored;
  return !isResult(stored) && deepEqual(stored, { ...next, cause, remedy, command });
}

/** The problem's root, the root of that, and so on. Services that wait for one another have none. */
function rootsOf(problem: Problem, find: (id: string) => Problem | undefined): Problem[] {
  const roots: Problem[] = [];
  for (let root = find(problem.rootId); root !== undefined; root = find(root.rootId)) {
    if (roots.includes(root)) return [];
    roots.push(root);
  }
  return roots;
}

/** Replaces each root by the last open problem in its chain. */
function withRoots(open: ReadonlyMap<string, Problem>): Problem[] {
  return [...open.values()].map((problem) => {
    const roots = rootsOf(problem, (id) => open.get(id));
    const root = roots.at(-1);
    // The start of a root may have moved, and small delays add up along a chain.
    const rootId = root === undefined || isLater(root, problem) ? '' : root.id;
    return rootId === problem.rootId ? problem : { ...problem, rootId };
  });
}

/**
 * Gives each problem its start, and takes away a root that began later. If the problem has changed its
 * kind with that root, it is another fault, which has begun with the root.
 */
function dated(
  symptoms: ReadonlyMap<string, Symptom>,
  stored: ReadonlyMap<string, Problem>,
  firstSeenMs: (id: string) => number,
  nowMs: number,
): Map<string, Symptom> {
  const withStart = (problem: Problem): Problem => {
    const { id, since = stored.get(id)?.since } = problem;
    return { ...problem, since: since ?? timestampOfMs(Math.floor(firstSeenMs(id))) };
  };
  const rooted = (problem: Problem, listed: Problem | undefined): Problem => {
    const found = symptoms.get(problem.rootId)?.problem ?? stored.get(problem.rootId);
    const root = found && withStart(found);
    if (root === undefined || !isLater(root, problem)) return problem;
    if (listed !== undefined && listed.kind !== problem.kind)
      return { ...problem, since: root.since };
    return {
      ...problem,
      rootId: listed === undefined || listed.rootId === root.id ? '' : listed.rootId,
    };
  };
  const dating = (one: Symptom): Symptom => {
    const { id, problem } = one;
    if (problem === undefined) return one;
    const listed = stored.get(id);
    const calmSince = problem.isCalm
      ? (listed?.calmSince ?? timestampOfMs(Math.floor(nowMs)))
      : undefined;
    return { ...one, problem: { ...rooted(withStart(problem), listed), calmSince } };
  };
  return new Map([...symptoms].map(([id, one]) => [id, dating(one)]));
}

export function track(before: Tracked, symptoms: readonly Symptom[], moment: Moment): Tracked {
  const { monotonicMs: atMs, nowMs, leadsForMs } = moment;
  const worst = worstById(symptoms);
  const sightings = sight(before.sightings, worst.values(), atMs);
  const stored = new Map(before.open.map((problem) => [problem.id, problem]));
  const firstSeenMs = (id: string): number => nowMs - atMs + (sightings.get(id)?.firstMs ?? atMs);
  const byId = dated(worst, stored, firstSeenMs, nowMs);
  const isGone = ({ id }: Problem): boolean =>
    !byId.has(id) && (sightings.get(id)?.lastMs ?? never) <= atMs;
  const hasEnded = (problem: Problem): boolean => {
    const root = stored.get(problem.rootId) ?? problem;
    return isResult(root) && isGone(root) ? isGone(problem) : !sightings.has(problem.id);
  };
  const mayBeUnseen = (problem: Problem): boolean => leadsForMs < newLeaderMs && !isResult(problem);
  const open = new Map([...stored].filter(([, one]) => !hasEnded(one) || mayBeUnseen(one)));
  const hasLasted = ({ id }: Problem): boolean => atMs >= (sightings.get(id)?.dueMs ?? atMs);
  const ripe: Problem[] = [];
  for (const { id, problem, followsFault } of byId.values()) {
    const sighting = sightings.get(id);
    if (problem === undefined || sighting === undefined) continue;
    const roots = rootsOf(problem, (rootId) => byId.get(rootId)?.problem);
    const excuses = followsFault ? [] : roots;
    const excuse = excuses.find((root) => !open.has(root.id) && !hasLasted(root));
    if (excuse) sightings.set(id, { ...sighting, excuse: { id: excuse.id, atMs } });
    // What planned work has caused needs a moment to recover after that work.
    const { id: excuseId = '', atMs: excusedMs = never } = sighting.excuse ?? {};
    const isRecovering = !byId.get(excuseId)?.problem && atMs - excusedMs < usualPatienceMs;
    // Planned work that begins later, such as a restart, has not caused the problem.
    const listed = stored.get(id);
    const causes = listed === undefined || isYoung(listed, nowMs) ? roots : [];
    if (atMs >= sighting.overdueMs) ripe.push(problem, ...causes);
    else if (hasLasted(problem) && !excuse && !isRecovering) {
      ripe.push(problem, ...(followsFault ? causes : []));
    }
  }
  ripe.sort((a, b) => Number(a.rootId !== '') - Number(b.rootId !== '') || b.severity - a.severity);
  for (const problem of ripe) {
    if (open.has(problem.id) || open.size < problemsMax) open.set(problem.id, problem);
  }
  const next = withRoots(open).map((problem) => {
    const [old, sighting] = [stored.get(problem.id), sightings.get(problem.id)];
    if (sighting === undefined || deepEqual(old, problem)) return problem;
    if (old && isReworded(old, problem) && atMs - sighting.wordedMs < rewordMs) return old;
    sightings.set(problem.id, { ...sighting, wordedMs: atMs });
    return problem;
  });
  return { open: next, sightings };
}
