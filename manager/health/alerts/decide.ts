/**
 * Decides what to tell the receiver. Pure. It compares the open problems with the ledger of what was
 * announced, so a new leader goes on where the last one stopped.
 */

import { deepEqual } from '#model/base/equal';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { isOfKind } from '#model/problems/open';
import {
  type AlertLedger,
  AlertMessage,
  type AlertMute,
  type Problem,
  ProblemSeverity,
} from '#proto/gen/swarm';
import { cut } from './text.ts';

/** A begin waits this long for what follows from it, and for others that can share its message. */
export const collectMs = 30_000;
/** For what may be about to end: its root has just ended, or a new leader has not judged it yet. */
export const recoverMs = 50_000;
/** An end waits, so that a problem that returns at once stays one alert. */
export const endMs = 10_000;
/** The least time between two messages. */
export const gapMs = 15_000;
export const remindMs = 24 * 3_600_000;
/** The ledger must fit into a log entry. Further problems are counted, and wait for a free place. */
export const announcedMax = 500;
const followersMax = 100;
/** In each list of a message, later problems are brief. */
const detailedMax = 25;
const detailedChars = 1_000;
const briefChars = 120;

/** The problem that the receiver cannot be reached. It would arrive only when it is over. */
export const receiverProblemId = 'alerts/receiver';

/** Times are on the monotonic clock. */
interface Wait {
  readonly dueMs: number;
  /** Whether it may go early, with a message that is due. */
  readonly mayJoin: boolean;
}

/** What a leader remembers between rounds. Losing it only delays messages. */
export interface Memory {
  /** By `begin/ID` or `end/ID`. */
  readonly waits: ReadonlyMap<string, Wait>;
  readonly followers: ReadonlySet<string>;
  readonly quietUntilMs: number;
}

export interface Facts {
  /** As `openProblems` sorts them. */
  readonly open: readonly Problem[];
  readonly ledger: AlertLedger;
  readonly mutes: readonly AlertMute[];
  readonly nowMs: number;
  readonly monotonicMs: number;
}

export interface Decision {
  /** The ledger, if it has changed. It has a new pending message if one is due. */
  readonly ledger?: AlertLedger;
  readonly memory: Memory;
  /** When time alone can make a message due, on the monotonic clock. */
  readonly dueMs: number;
}

function covers({ scope, objectId }: AlertMute, { nodeId, serviceId, stack }: Problem): boolean {
  if (objectId !== '') return objectId === nodeId || objectId === serviceId;
  return scope === 'all' || scope === `stack=${stack}`;
}

export function isMuted(problem: Problem, facts: Pick<Facts, 'mutes' | 'nowMs'>): boolean {
  return facts.mutes.some((one) => msOfTimestamp(one.until) > facts.nowMs && covers(one, problem));
}

function brief(problem: Problem): Problem {
  const [objectName, cause] = [cut(problem.objectName, briefChars), cut(problem.cause, briefChars)];
  return { ...problem, objectName, cause, remedy: '', command: '', rootId: '' };
}

function bounded(problems: readonly Problem[]): Problem[] {
  return problems.map((one, index) =>
    index < detailedMax
      ? { ...one, cause: cut(one.cause, detailedChars), remedy: cut(one.remedy, detailedChars) }
      : { ...brief(one), rootId: one.rootId },
  );
}

interface News {
  readonly begun: readonly Problem[];
  readonly ended: readonly Problem[];
  /** Critical, which no message has said: a disk that is full now, or a new follower of a root. */
  readonly worse: readonly Problem[];
  /** Announced, open and not muted. */
  readonly lasting: readonly Problem[];
}

function isCritical({ severity }: Problem): boolean {
  return severity === ProblemSeverity.CRITICAL;
}

/** A fault that pauses is only a warning meanwhile. Its alert keeps its place, and is not sent twice. */
function isCriticalOrPauses(problem: Problem): boolean {
  return isCritical(problem) || problem.isCalm;
}

function newsOf(facts: Facts): News {
  const { open, ledger } = facts;
  const openIds = new Set(open.map(({ id }) => id));
  const told = new Map(ledger.announced.map((problem) => [problem.id, problem]));
  const audible = open.filter((one) => one.id !== receiverProblemId && !isMuted(one, facts));
  const roots = audible.filter(({ rootId }) => !openIds.has(rootId));
  const begun = roots.filter(({ id }) => !told.has(id)).slice(0, announcedMax - told.size);
  const lasting = audible.filter(({ id }) => told.has(id));
  const named = new Set([...begun, ...lasting].map(({ id }) => id));
  const known = new Set(ledger.critical);
  const isWorse = (one: Problem): boolean =>
    isCriticalOrPauses(one) && !known.has(one.id) && (told.has(one.id) || named.has(one.rootId));
  return {
    begun,
    ended: ledger.announced.filter(({ id }) => !openIds.has(id)),
    worse: audible.filter(isWorse).slice(0, announcedMax - known.size),
    lasting,
  };
}

/** Failing requests must be announced within two minutes, so the loss of a root adds no time. */
function urgentWaitMs(
  problem: Problem,
  before: Memory | undefined,
  atMs: number,
): number | undefined {
  if (!isOfKind(problem, 'route-errors', 'route-hangs')) return undefined;
  // A new leader marks these as calm unless it sees failures itself, so they need not wait long.
  if (before === undefined) return gapMs;
  const wait = before.waits.get(`begin/${problem.id}`);
  return wait && wait.dueMs - atMs;
}

function waitsFor(news: News, before: Memory | undefined, atMs: number): Map<string, Wait> {
  const waits = new Map<string, Wait>();
  const add = (key: string, waitMs: number, mayJoin: boolean): void => {
    const last = before?.waits.get(key);
    // A follower that loses its root while it waits gets the time to recover, once.
    const isNew = last === undefined || (last.mayJoin && !mayJoin);
    waits.set(key, isNew ? { dueMs: atMs + waitMs, mayJoin } : last);
  };
  for (const problem of [...news.begun, ...news.worse]) {
    const { id, rootId } = problem;
    const mayRecover = before === undefined || (rootId === '' && before.followers.has(id));
    const usualMs = mayRecover ? recoverMs : collectMs;
    add(`begin/${id}`, urgentWaitMs(problem, before, atMs) ?? usualMs, !mayRecover);
  }
  for (const { id } of news.ended) add(`end/${id}`, endMs, true);
  return waits;
}

function withMessage(facts: Facts, news: News, isReminder: boolean, id: string): AlertLedger {
  const { open, ledger } = facts;
  const now = timestampOfMs(facts.nowMs);
  const roots = new Set(news.begun.map((root) => root.id));
  const followers = open.filter((one) => roots.has(one.rootId) && !isMuted(one, facts));
  const listed = new Set([...news.begun, ...followers.slice(0, followersMax)]);
  const worse = news.worse.filter(({ rootId }) => !roots.has(rootId));
  const again = new Set(worse.flatMap((one) => [one.id, one.rootId]));
  const repeated = news.lasting.filter((one) => isReminder || again.has(one.id));
  const critical = [...news.begun, ...followers, ...worse].filter(isCritical).map((one) => one.id);
  const replaced = new Set([...news.ended, ...repeated].map((problem) => problem.id));
  const kept = ledger.announced.filter((problem) => !replaced.has(problem.id));
  const pending = AlertMessage.create({
    ...{ id, createdAt: now, open: open.length, ended: news.ended },
    begun: bounded(open.filter((problem) => listed.has(problem))),
    lasting: bounded([...new Set([...worse, ...repeated])].slice(0, announcedMax)),
  });
  return {
    ...ledger,
    pending,
    announced: [...kept, ...repeated.map(brief), ...news.begun.map(brief)],
    critical: [...new Set([...ledger.critical, ...critical])].slice(0, announcedMax),
    remindedAt: isReminder || kept.length === 0 ? now : ledger.remindedAt,
  };
}

/**
 * Forgets what is no longer critical, so that it is news when it returns, unless it only pauses. An end
 * may still wait. Also notes when a fault has last shown, for the message about its end.
 */
function refreshed({ open, ledger }: Facts): AlertLedger {
  const byId = new Map([...ledger.announced, ...open].map((problem) => [problem.id, problem]));
  const critical = ledger.critical.filter((id) => {
    const problem = byId.get(id);
    return problem !== undefined && isCriticalOrPauses(problem);
  });
  const announced = ledger.announced.map((one) => ({
    ...one,
    calmSince: byId.get(one.id)?.calmSince,
  }));
  const next = { ...ledger, critical, announced };
  return ledger.pending || deepEqual(next, ledger) ? ledger : next;
}

/** `before` is undefined in the first round of a leader. */
export function decide(given: Facts, before: Memory | undefined, newId: () => string): Decision {
  const facts = { ...given, ledger: refreshed(given) };
  const { open, ledger, nowMs, monotonicMs: atMs } = facts;
  const news = newsOf(facts);
  const waits = waitsFor(news, before, atMs);
  const followers = new Set(open.flatMap(({ id, rootId }) => (rootId === '' ? [] : id)));
  const memory = { waits, followers, quietUntilMs: before?.quietUntilMs ?? atMs };
  // A fault is not announced during a pause, but as soon as it returns.
  const live = new Map(waits);
  for (const { id, isCalm } of open) if (isCalm) live.delete(`begin/${id}`);
  // A follower that outlasts its root has no alert of its own yet, so the end waits for that.
  const known = new Set(ledger.critical);
  const orphans = news.begun.flatMap(({ id }) => (known.has(id) && waits.get(`begin/${id}`)) || []);
  for (const [key, wait] of waits) {
    if (!key.startsWith('end/')) continue;
    live.set(key, { ...wait, dueMs: Math.max(wait.dueMs, ...orphans.map(({ dueMs }) => dueMs)) });
  }
  const remindInMs =
    news.lasting.length === 0 ? Infinity : msOfTimestamp(ledger.remindedAt) + remindMs - nowMs;
  const firstMs = Math.min(atMs + remindInMs, ...[...live.values()].map((wait) => wait.dueMs));
  const dueMs = ledger.pending ? Infinity : Math.max(firstMs, memory.quietUntilMs);
  if (dueMs > atMs) return { memory, dueMs, ...(ledger !== given.ledger && { ledger }) };
  const isDue = ({ id }: Problem): boolean => (live.get(`begin/${id}`)?.dueMs ?? Infinity) <= atMs;
  // A message that only reports ends takes no warning early. The warning may be a last effect of
  // the ended fault, and disappear before it is due.
  const takesWarnings = news.ended.length === 0 || [...news.begun, ...news.worse].some(isDue);
  const mayJoin = (one: Problem): boolean =>
    live.get(`begin/${one.id}`)?.mayJoin === true && (takesWarnings || isCritical(one));
  const goes = (one: Problem): boolean => isDue(one) || mayJoin(one);
  const worse = news.worse.filter(goes);
  const begun = news.begun.filter(
    (one) => goes(one) || worse.some(({ rootId }) => rootId === one.id),
  );
  for (const { id } of [...begun, ...worse]) waits.delete(`begin/${id}`);
  for (const { id } of news.ended) waits.delete(`end/${id}`);
  return {
    ledger: withMessage(facts, { ...news, begun, worse }, remindInMs <= 0, newId()),
    memory: { ...memory, quietUntilMs: atMs + gapMs },
    dueMs: atMs + gapMs,
  };
}
