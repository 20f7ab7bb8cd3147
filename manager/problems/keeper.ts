/**
 * Keeps the stored list of problems. Every few seconds it judges what has changed or was not sound,
 * so an idle swarm costs next to nothing, and a busy one at most a fixed share of the leader's time.
 */
import { ReconcileLoop } from '#lib/reconcile-loop';
import { slices } from '#lib/slices';
import type { EdgeObservations } from '#manager/edge/route-status';
import { changesPerTransactionMax, type LeaderLoopDeps } from '#manager/loop/leader-loop';
import type { Change, ReadTx } from '#manager/store/types';
import type { Problem } from '#proto/gen/swarm';
import { deepEqual } from '#proto/model/equal';
import { problemRecords } from '#proto/model/problems';
import { judgeBackups } from './backups.ts';
import { judgeNodes, type Voter } from './nodes.ts';
import { judgeRoutes } from './routes.ts';
import { judgeService } from './services.ts';
import { minuteMs, type Symptom } from './symptom.ts';
import { type Sightings, track } from './track.ts';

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

export interface ProblemKeeperDeps extends LeaderLoopDeps {
  readonly edge: EdgeObservations;
  readonly voters: () => readonly Voter[];
}

interface Judged {
  readonly symptoms: readonly Symptom[];
  /** On the monotonic clock. */
  readonly atMs: number;
}

export class ProblemKeeper extends ReconcileLoop {
  readonly #deps: ProblemKeeperDeps;
  readonly #startedMs: number;
  /** By the id of the service. Sound services have no entry. */
  readonly #unsound = new Map<string, Judged>();
  readonly #changed = new Set<string>();
  #allAtMs = Number.NEGATIVE_INFINITY;
  #backups: Judged | undefined;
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
    this.#startedMs = deps.clock.monotonic();
  }

  #note({ table, object, previous }: Change): void {
    if (table === 'task') {
      this.#changed.add(object.serviceId);
      return;
    }
    if (table === 'service') this.#changed.add(object.id);
    if (table !== 'resource' || object.kind !== problemRecords.kind) this.#backups = undefined;
    if (table !== 'node') return;
    const isSame =
      object.status?.state === previous?.status?.state && object.spec === previous?.spec;
    if (!isSame) this.#allAtMs = Number.NEGATIVE_INFINITY;
  }

  async #judgeServices(view: ReadTx, atMs: number): Promise<Symptom[]> {
    const due = new Set(this.#changed);
    this.#changed.clear();
    const isAllDue = atMs - this.#allAtMs >= allAgainMs;
    if (isAllDue) this.#allAtMs = atMs;
    for (const { id } of isAllDue ? view.service.all() : []) due.add(id);
    for (const [id, judged] of this.#unsound) if (atMs - judged.atMs >= unsoundAgainMs) due.add(id);
    const nowMs = this.#deps.clock.now();
    for await (const part of slices([...due], servicesPerTurn)) {
      for (const id of part) {
        const service = view.service.get(id);
        const symptoms = service ? await judgeService({ view, service, nowMs }) : [];
        if (symptoms.length === 0) this.#unsound.delete(id);
        else this.#unsound.set(id, { symptoms, atMs });
      }
    }
    return [...this.#unsound.values()].flatMap(({ symptoms }) => symptoms);
  }

  async #round(): Promise<number> {
    const { store, clock, edge, voters } = this.#deps;
    const { view } = store;
    const [monotonicMs, nowMs] = [clock.monotonic(), clock.now()];
    if (this.#backups === undefined || monotonicMs - this.#backups.atMs >= backupsAgainMs) {
      this.#backups = { symptoms: judgeBackups(view, nowMs), atMs: monotonicMs };
    }
    const others = [...judgeNodes(view, voters(), nowMs), ...this.#backups.symptoms];
    const ofServices = await this.#judgeServices(view, monotonicMs);
    const failing = new Set(ofServices.flatMap(({ problem }) => problem?.id ?? []));
    const symptoms = [...others, ...ofServices, ...judgeRoutes({ view, nowMs, edge }, failing)];
    const stored = problemRecords.all(store.view);
    const moment = { monotonicMs, nowMs, leadsForMs: monotonicMs - this.#startedMs };
    const { open, sightings } = track(
      { open: stored, sightings: this.#sightings },
      symptoms,
      moment,
    );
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
    for await (const part of slices(writes, changesPerTransactionMax)) {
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
