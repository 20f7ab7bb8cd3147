/**
 * The leader's loops for alerts, which send messages and heartbeats. Each waits only for its
 * own URL. A message is stored before it is sent, so a new leader repeats it with the same id.
 */
import { backoffMs } from '#lib/backoff';
import { newId } from '#lib/ids';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { wakeOn } from '#manager/state/loop/leader-loop';
import type { Change } from '#manager/state/store/types';
import {
  alertLedgers,
  alertMutes,
  type Destination,
  ledgerKey,
  secretNameOf,
  swarmLabels,
} from '#model/alerts/records';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { alarmingProblems, problemRecords } from '#model/problems/open';
import { secretNamed } from '#model/secrets/named';
import { settings } from '#model/settings/table';
import { AlertLedger, AlertMessage } from '#proto/gen/swarm';
import { attempt, type Failure, record } from './courier.ts';
import { decide, type Memory } from './decide.ts';
import { UnstoredAlerts, type UnstoredDeps } from './unstored.ts';

export const heartbeatMs = 60_000;
const retry = { firstMs: 5_000, capMs: 60_000 };
/** Mutes and reminders follow the wall clock, which may be set. */
const restMsMax = 600_000;

export interface AlerterDeps extends UnstoredDeps {
  /** Rejects unless a majority confirms that this manager leads. */
  readonly confirm: (signal: AbortSignal) => Promise<void>;
}

/** When to call a destination next. New settings or new data in its secret start afresh. */
interface Pace {
  readonly key: string;
  failures: number;
  /** On the monotonic clock. */
  nextMs: number;
}

function isSetting({ table }: Change): boolean {
  return table === 'cluster' || table === 'secret';
}

function isNews({ table, object }: Change): boolean {
  return table === 'resource' && [problemRecords.kind, alertMutes.kind].includes(object.kind);
}

export class Alerter {
  readonly #deps: AlerterDeps;
  readonly #loops: Readonly<Record<Destination | 'unstored', ReconcileLoop>>;
  readonly #paces: Partial<Record<Destination, Pace>> = {};
  #memory: Memory | undefined;

  constructor(deps: AlerterDeps) {
    this.#deps = deps;
    const { store, clock, log } = deps;
    const loop = (
      round: (signal: AbortSignal) => Promise<number>,
      matters: (change: Change) => boolean,
    ): ReconcileLoop =>
      new ReconcileLoop({
        ...{ clock, log, timing: 'rough' },
        round: async (signal) => {
          const dueMs = await round(signal);
          return clock.now() + Math.min(dueMs - clock.monotonic(), restMsMax);
        },
        subscribe: wakeOn(store, matters),
      });
    const unstored = new UnstoredAlerts(deps);
    this.#loops = {
      unstored: loop((signal) => unstored.round(signal), isSetting),
      receiver: loop(
        (signal) => this.#announce(signal),
        (change) => isSetting(change) || isNews(change),
      ),
      heartbeat: loop((signal) => this.#beat(signal), isSetting),
    };
  }

  start(): void {
    for (const loop of Object.values(this.#loops)) loop.start();
  }

  async stop(): Promise<void> {
    await Promise.all(Object.values(this.#loops).map((loop) => loop.stop()));
  }

  /** Calls the destination once, whatever is muted. After a success, what has failed is retried. */
  async test(destination: Destination, signal: AbortSignal): Promise<Failure | undefined> {
    const { store, clock, random } = this.#deps;
    const message = AlertMessage.create({
      ...{ id: newId(random), createdAt: timestampOfMs(clock.now()), isTest: true },
      open: problemRecords.resources(store.view).length,
    });
    const failure = await attempt(
      this.#deps,
      destination === 'receiver' ? message : undefined,
      signal,
    );
    if (failure === undefined && this.#paces[destination]?.failures) {
      delete this.#paces[destination];
      this.#loops[destination].wake();
    }
    return failure;
  }

  /** Undefined if the destination is not set. */
  #paceOf(destination: Destination): Pace | undefined {
    const { view } = this.#deps.store;
    const labels = swarmLabels(view);
    const name = secretNameOf(labels, destination);
    if (name === '') return undefined;
    const key = [name, secretNamed(view, name)?.id, labels[settings.alertFormat.name]].join();
    if (this.#paces[destination]?.key !== key) {
      this.#paces[destination] = { key, failures: 0, nextMs: -Infinity };
    }
    return this.#paces[destination];
  }

  /** The rounds return when the next one is due, on the monotonic clock. */
  async #beat(signal: AbortSignal): Promise<number> {
    const deps = this.#deps;
    const pace = this.#paceOf('heartbeat');
    if (pace === undefined) await record(deps, 'heartbeat', undefined);
    else if (deps.clock.monotonic() >= pace.nextMs) {
      await deps.confirm(signal);
      pace.nextMs = deps.clock.monotonic() + heartbeatMs;
      const failure = await attempt(deps, undefined, signal);
      pace.failures = failure ? pace.failures + 1 : 0;
      await record(deps, 'heartbeat', failure);
    }
    return pace?.nextMs ?? Infinity;
  }

  async #announce(signal: AbortSignal): Promise<number> {
    const { store, clock, random } = this.#deps;
    const unmuteMs = await this.#removeEndedMutes();
    const pace = this.#paceOf('receiver');
    const stored = alertLedgers.get(store.view, ledgerKey);
    if (pace === undefined) {
      // The next receiver is told of all that is open then.
      this.#memory = { waits: new Map(), followers: new Set(), quietUntilMs: -Infinity };
      if (stored) await store.update((tx) => alertLedgers.put(tx, ledgerKey, undefined));
      await record(this.#deps, 'receiver', undefined);
      return unmuteMs;
    }
    const facts = {
      open: alarmingProblems(store.view),
      mutes: alertMutes.all(store.view),
      ...{ ledger: stored ?? AlertLedger.create(), nowMs: clock.now() },
      monotonicMs: clock.monotonic(),
    };
    const {
      ledger = facts.ledger,
      memory,
      dueMs,
    } = decide(facts, this.#memory, () => newId(random));
    if (ledger !== facts.ledger)
      await store.update((tx) => alertLedgers.put(tx, ledgerKey, ledger));
    this.#memory = memory;
    if (ledger.pending === undefined) {
      await record(this.#deps, 'receiver', undefined);
      return Math.min(dueMs, unmuteMs);
    }
    if (clock.monotonic() >= pace.nextMs) await this.#deliver(ledger, pace, signal);
    return Math.min(pace.nextMs, unmuteMs);
  }

  async #deliver(ledger: AlertLedger, pace: Pace, signal: AbortSignal): Promise<void> {
    const { store, clock, confirm } = this.#deps;
    // A deposed leader could deliver a begin after the new one has delivered its end.
    await confirm(signal);
    const failure = await attempt(this.#deps, ledger.pending, signal);
    const waitMs = Math.max(backoffMs(retry, pace.failures), failure?.retryAfterMs ?? 0);
    // Also after a success, so that a write that fails does not cause a flood.
    pace.nextMs = clock.monotonic() + waitMs;
    pace.failures++;
    if (failure) return record(this.#deps, 'receiver', failure);
    const next = { ...ledger, pending: undefined, deliveredAt: timestampOfMs(clock.now()) };
    await store.update((tx) => alertLedgers.put(tx, ledgerKey, next));
    Object.assign(pace, { failures: 0, nextMs: clock.monotonic() });
  }

  /** Returns when the next mute ends, on the monotonic clock. */
  async #removeEndedMutes(): Promise<number> {
    const { store, clock } = this.#deps;
    const leftMs = (): number =>
      Math.min(...alertMutes.all(store.view).map(({ until }) => msOfTimestamp(until))) -
      clock.now();
    if (leftMs() <= 0) {
      await store.update((tx) => {
        for (const { scope, until } of alertMutes.all(tx)) {
          if (msOfTimestamp(until) <= clock.now()) alertMutes.put(tx, scope, undefined);
        }
      });
    }
    return clock.monotonic() + leftMs();
  }
}
