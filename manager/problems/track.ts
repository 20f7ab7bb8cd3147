/**
 * Decides when symptoms become problems, and when problems end. Pure. A problem begins when its
 * symptom has lasted, and never before the problem that it follows from. It ends when its symptom
 * has been gone for a while, so that one that comes and goes is a single problem.
 */
import type { Problem } from '#proto/gen/swarm';
import { deepEqual } from '#proto/model/equal';
import { timestampOfMs } from '#proto/model/time';
import { type Symptom, usualPatienceMs } from './symptom.ts';

export const goneMs = 8_000;
/** A new leader has not heard from all nodes yet, so what it does not see may still be there. */
export const newLeaderMs = 30_000;
/** A cause may have a figure that keeps changing, and each change is a write on all managers. */
export const rewordMs = 30_000;
/** Bounds the state. More problems than this have a common cause, which comes first. */
export const problemsMax = 2_000;

const never = Number.NEGATIVE_INFINITY;

/** Times are on the monotonic clock. */
interface Sighting {
  /** Undefined while the symptom has only been undecided. */
  readonly firstMs: number | undefined;
  /** When it has lasted long enough, with this patience. */
  readonly dueMs: number;
  readonly patienceMs: number;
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
    const { id, problem, patienceMs } = one;
    const { firstMs = atMs, wordedMs = never, excuse } = before.get(id) ?? {};
    const times = { firstMs: problem && firstMs, dueMs: dueMsOf(before.get(id), one, atMs) };
    sightings.set(id, { ...times, patienceMs, lastMs: atMs, wordedMs, excuse });
  }
  return sightings;
}

function isReworded(stored: Problem, next: Problem): boolean {
  const { cause, remedy, command } = stored;
  return deepEqual(stored, { ...next, cause, remedy, command });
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
    const rootId = rootsOf(problem, (id) => open.get(id)).at(-1)?.id ?? '';
    return rootId === problem.rootId ? problem : { ...problem, rootId };
  });
}

export function track(before: Tracked, symptoms: readonly Symptom[], moment: Moment): Tracked {
  const { monotonicMs: atMs, nowMs, leadsForMs } = moment;
  const byId = worstById(symptoms);
  const sightings = sight(before.sightings, byId.values(), atMs);
  const stored = new Map(before.open.map((problem) => [problem.id, problem]));
  const open = new Map([...stored].filter(([id]) => sightings.has(id) || leadsForMs < newLeaderMs));
  const ageOf = (id: string): number => atMs - (sightings.get(id)?.firstMs ?? atMs);
  const hasLasted = ({ id }: Problem): boolean => atMs >= (sightings.get(id)?.dueMs ?? atMs);
  const ripe: Problem[] = [];
  for (const { id, problem } of byId.values()) {
    const sighting = sightings.get(id);
    if (problem === undefined || sighting === undefined) continue;
    const roots = rootsOf(problem, (rootId) => byId.get(rootId)?.problem);
    const excuse = roots.find((root) => !open.has(root.id) && !hasLasted(root));
    if (excuse) sightings.set(id, { ...sighting, excuse: { id: excuse.id, atMs } });
    // What planned work has caused needs a moment to recover after that work.
    const { id: excuseId = '', atMs: excusedMs = never } = sighting.excuse ?? {};
    const isRecovering = !byId.get(excuseId)?.problem && atMs - excusedMs < usualPatienceMs;
    if (hasLasted(problem) && !excuse && !isRecovering) ripe.push(problem);
  }
  ripe.sort((a, b) => Number(a.rootId !== '') - Number(b.rootId !== '') || b.severity - a.severity);
  for (const problem of ripe) {
    const { id } = problem;
    if (!open.has(id) && open.size >= problemsMax) continue;
    const since = stored.get(id)?.since ?? timestampOfMs(Math.floor(nowMs - ageOf(id)));
    open.set(id, { ...problem, since });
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
