/**
 * Keeps the stored list of problems. Every few seconds it judges what has changed or was not sound,
 * so an idle swarm costs next to nothing, and a busy one at most a fixed share of the leader's time.
 * A change of a followed stack or a rebuild starts a round at once, because a user may wait for it.
 */

import { explain } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { slices } from '#lib/slices';
import { hint } from '#manager/health/explain/finding';
import { Timeline } from '#manager/model/timeline';
import type { Voter } from '#manager/model/voters';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import type { Change, ReadTx } from '#manager/state/store/types';
import type { EdgeObservations } from '#manager/traffic/edge/route-status';
import { deepEqual } from '#model/base/equal';
import { followedStacks } from '#model/git/followed';
import { problemRecords } from '#model/problems/open';
import { rebuilds } from '#model/rebuild/record';
import { runsInCopies } from '#model/schedule/status';
import { type Problem, ProblemSeverity } from '#proto/gen/swarm';
import { judgeAlerts } from './alerts.ts';
import { judgeBackups } from './backups.ts';
import { judgeRoots } from './certificates.ts';
import { judgeDrill, judgeRemovals, withCopiesMarked } from './copies.ts';
import { judgeDrains } from './drains.ts';
import { judgeFloating } from './floating.ts';
import { judgeFollowedStacks } from './git.ts';
import { NodeLosses } from './losses.ts';
import { judgeNodes, type NodeFacts } from './nodes.ts';
import { type FindAgent, PortJudge } from './ports.ts';
import { ReapedTasks } from './reaped.ts';
import { judgeRebuild } from './rebuild.ts';
import { withFaultsAsRoots } from './roots.ts';
import { judgeRoutes } from './routes.ts';
import { judgeService } from './services.ts';
import {
  ids,
  minuteMs,
  ofService,
  type ProblemObject,
  type Symptom,
  symptom,
  theSwarm,
  undecided,
} from './symptom.ts';
import { type Sightings, track } from './track.ts';
import { judgeUnasked } from './unasked.ts';
import { judgeUsers } from './users.ts';

export const roundMs = 3_000;
/** The loop rests this many times as long as it has worked, but no longer than `restMsMax`. */
const restFactor = 10;
const restMsMax = 15_000;
/** Time alone can change the verdict on a service that is not sound, or on backups. */
const unsoundAgainMs = 9_000;
const backupsAgainMs = minuteMs;
/** In case a change was missed. */
const allAgainMs = 10 * minuteMs;
/** Judging these takes about a millisecond. */
const servicesPerTurn = 20;
/** The texts of a problem take at most about 20 KiB, and a log entry holds 1.5 MiB. */
const problemsPerTransaction = 50;
const awaitedKinds: readonly string[] = [followedStacks.kind, rebuilds.kind];

export interface ProblemKeeperDeps extends LeaderLoopDeps {
  readonly edge: EdgeObservations;
  readonly agentOf: FindAgent;
  readonly voters: () => readonly Voter[];
}

interface Judged {
  readonly symptoms: readonly Symptom[];
  /** On the monotonic clock. */
  readonly atMs: number;
}

/** What one judge looks at. */
interface Subject {
  readonly id: string;
  readonly what: string;
  readonly object?: ProblemObject;
  owns(problem: Problem): boolean;
}

function subject(id: string, ...objectTypes: readonly string[]): Subject {
  return { id, what: `the ${id}`, owns: ({ objectType }) => objectTypes.includes(objectType) };
}

const nodes = subject('nodes', 'node', 'swarm');
const routes = subject('routes', 'route');
const backups = subject('backups', 'volume', 'backup-target');

export class ProblemKeeper extends ReconcileLoop {
  readonly #deps: ProblemKeeperDeps;
  readonly #startedMs: number;
  readonly #timeline: Timeline;
  readonly #losses: NodeLosses;
  readonly #ports = new PortJudge();
  readonly #reaped = new ReapedTasks();
  /** By the id of the service. Sound services have no entry. */
  readonly #unsound = new Map<string, Judged>();
  readonly #changed = new Set<string>();
  #allAtMs = Number.NEGATIVE_INFINITY;
  #backupsAtMs = Number.NEGATIVE_INFINITY;
  #ofBackups: readonly Symptom[] = [];
  #sightings: Sightings = new Map();

  constructor(deps: ProblemKeeperDeps) {
    super({
      ...deps,
      timing: 'rough',
      round: () => this.#round(),
      subscribe: () =>
        deps.store.watch(({ changes }) => {
          for (const change of changes) this.#note(change);
        }),
    });
    this.#deps = deps;
    this.#timeline = new Timeline(deps.clock);
    this.#startedMs = deps.clock.monotonic();
    this.#losses = new NodeLosses(this.#startedMs);
  }

  /** The advice for which it has asked the nodes. */
  get advice(): readonly Problem[] {
    return this.#ports.advice;
  }

  #note(change: Change): void {
    const { table, kind, object, previous } = change;
    if (table === 'task') {
      const { store, clock } = this.#deps;
      if (kind === 'remove') this.#reaped.add(store.view, object, clock.monotonic());
      this.#changed.add(object.serviceId);
      return;
    }
    if (table === 'service') this.#changed.add(object.id);
    if (table === 'resource' && awaitedKinds.includes(object.kind)) this.wake();
    if (table !== 'resource' || object.kind !== problemRecords.kind) {
      this.#backupsAtMs = Number.NEGATIVE_INFINITY;
    }
    if (table !== 'node') return;
    this.#losses.note(change, this.#deps.clock.monotonic());
    const isSame =
      kind === 'update' &&
      object.status?.state === previous?.status?.state &&
      object.role === previous?.role &&
      object.spec === previous?.spec;
    if (!isSame) this.#allAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * A judge that fails becomes a problem, and the problems that it has found stay. Its error would
   * otherwise end one leader after the other, although no decision depends on it.
   */
  async #ask(
    { id, what, object = theSwarm, owns }: Subject,
    judge: () => Promise<readonly Symptom[]> | readonly Symptom[],
  ): Promise<readonly Symptom[]> {
    try {
      return await judge();
    } catch (error) {
      const failure = symptom(`unjudged/${id}`, object, {
        kind: 'not-judged',
        severity: ProblemSeverity.WARNING,
        cause: `the leader cannot judge ${what}: ${explain(error)}`,
        hints: [hint('Report this as a bug of Shoal')],
      });
      const own = problemRecords.all(this.#deps.store.view).filter(owns);
      return [failure, ...own.map((problem) => undecided(problem.id))];
    }
  }

  async #judgeService(view: ReadTx, id: string): Promise<readonly Symptom[]> {
    const service = view.service.get(id);
    if (service === undefined) {
      this.#ports.forget(id);
      return [];
    }
    if (runsInCopies(service)) return judgeDrill(service, this.#deps.clock.now());
    const [timeline, reaped] = [this.#timeline, this.#reaped.of(id)];
    const leadsForMs = this.#deps.clock.monotonic() - this.#startedMs;
    const owns = (one: Problem): boolean => one.objectType === 'service' && one.serviceId === id;
    const facts = { view, service, nowMs: timeline.now(), timeline, reaped, leadsForMs };
    return this.#ask({ id, what: 'it', object: ofService(service), owns }, async () => [
      ...(await judgeService(facts)),
      ...judgeUnasked(service, this.#deps.clock.now()),
      ...this.#ports.judge(facts, this.#deps.agentOf),
    ]);
  }

  async #judgeServices(view: ReadTx, atMs: number): Promise<Symptom[]> {
    const due = new Set(this.#changed);
    this.#changed.clear();
    const isAllDue = atMs - this.#allAtMs >= allAgainMs;
    if (isAllDue) {
      this.#allAtMs = atMs;
      this.#reaped.forgetOld(atMs);
    }
    for (const { id } of isAllDue ? view.service.all() : []) due.add(id);
    for (const [id, judged] of this.#unsound) if (atMs - judged.atMs >= unsoundAgainMs) due.add(id);
    for await (const part of slices([...due], servicesPerTurn)) {
      for (const id of part) {
        const symptoms = await this.#judgeService(view, id);
        if (symptoms.length === 0) this.#unsound.delete(id);
        else this.#unsound.set(id, { symptoms, atMs });
      }
    }
    return [...this.#unsound.values()].flatMap(({ symptoms }) => symptoms);
  }

  async #round(): Promise<number> {
    const { store, clock, edge, voters } = this.#deps;
    const [monotonicMs, nowMs] = [clock.monotonic(), clock.now()];
    if (monotonicMs - this.#backupsAtMs >= backupsAgainMs) {
      this.#backupsAtMs = monotonicMs;
      this.#ofBackups = await this.#ask(backups, () => judgeBackups(store.view, nowMs));
    }
    // A commit from now on marks its services for the next round.
    const { view } = store;
    const ofServices = await this.#judgeServices(view, monotonicMs);
    const moment = { monotonicMs, nowMs, leadsForMs: monotonicMs - this.#startedMs };
    const unsteadinessOf: NodeFacts['unsteadinessOf'] = (node, calmMs) =>
      this.#losses.unsteadinessOf(node, calmMs, clock.monotonic());
    const upMsOf = (nodeId: string): number => this.#losses.upMsOf(nodeId, monotonicMs);
    const ofNodes = await this.#ask(nodes, () => [
      ...judgeNodes({ view, voters: voters(), nowMs, unsteadinessOf, upMsOf }),
      ...judgeFloating(view),
      ...judgeDrains(view, nowMs),
    ]);
    const failing = new Set(
      [...ofNodes, ...ofServices].flatMap(({ problem }) => problem?.id ?? []),
    );
    const ofRoutes = await this.#ask(routes, () => judgeRoutes({ ...moment, view, edge }, failing));
    const found = [
      ofNodes,
      this.#ofBackups,
      ofServices,
      ofRoutes,
      judgeAlerts(view),
      judgeRebuild(view),
      judgeFollowedStacks(view),
      judgeRemovals(view),
      judgeUsers(view, nowMs),
      judgeRoots(view, nowMs),
    ].flat();
    const symptoms = withFaultsAsRoots(view, withCopiesMarked(view, found), nowMs);
    const stored = problemRecords.all(store.view);
    // After --force-new-cluster, the leader knows at once that no manager is missing.
    const kept = stored.filter(({ id }) => id !== ids.majority || voters().length !== 1);
    const { open, sightings } = track({ open: kept, sightings: this.#sightings }, symptoms, moment);
    this.#sightings = sightings;
    const restMs = Math.min(restMsMax, restFactor * (clock.monotonic() - monotonicMs));
    await this.#save(stored, open);
    return clock.now() + Math.max(roundMs, restMs);
  }

  /** Roots come first, so that no reader finds a problem without its root. */
  async #save(stored: readonly Problem[], open: readonly Problem[]): Promise<void> {
    const { store, log } = this.#deps;
    const before = new Map(stored.map((problem) => [problem.id, problem]));
    const kept = new Set(open.map(({ id }) => id));
    const changed = open.filter((problem) => !deepEqual(problem, before.get(problem.id)));
    const writes = [
      ...changed.sort((a, b) => Number(a.rootId !== '') - Number(b.rootId !== '')),
      ...stored.filter(({ id }) => !kept.has(id)),
    ];
    for await (const part of slices(writes, problemsPerTransaction)) {
      await store.update((tx) => {
        for (const one of part) problemRecords.put(tx, one.id, kept.has(one.id) ? one : undefined);
      });
      for (const { id, kind, objectType, objectName, cause } of part) {
        const fields = { kind, object: `${objectType} ${objectName}`.trim(), cause };
        if (!kept.has(id)) log.info('a problem has ended', fields);
        else if (!before.has(id)) log.info('a problem has begun', fields);
      }
    }
  }
}
