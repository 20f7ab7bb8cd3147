/**
 * Compares all networks of this node with the kernel, from time to time and whenever the managers
 * ask. Each part repairs itself and reports what was wrong; the findings are kept for the managers.
 */
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { type Deferred, deferred } from '#lib/signal';
import type { NodeTables } from '../../tables/tables.ts';
import { firstCheckMs } from './change-monitor.ts';
import { NextCheck } from './next-check.ts';

/** A manager that asks within this time is told the findings of periodic checks, too. */
const unreportedMaxMs = 60_000;

/** Characters of one network's findings. Those of many networks must fit into one message. */
const findingLengthMax = 4_000;

/** What was wrong, by network id; an empty text for a network without faults. */
export type Findings = ReadonlyMap<string, string>;

/** The parts to check. Each returns what was wrong, repaired or not. */
export interface VerifiedParts {
  overlays(): Promise<Findings>;
  lans(): Promise<Findings>;
  /** Checks the WireGuard mesh that carries encrypted networks. */
  encryption(): Promise<string>;
  /** Id of the gateway network; undefined until the managers have sent it. */
  gatewayId(): string | undefined;
  /** Faults of gateway network and mesh since the last call. With `checkNow` it compares first. */
  gateway(checkNow: boolean): Promise<readonly string[]>;
}

export interface VerifierDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly tables: Pick<NodeTables, 'table' | 'reportChanged'>;
  /** Time between two periodic checks. */
  readonly checkPeriodMs: () => number;
}

export class Verifier {
  readonly #parts: VerifiedParts;
  readonly #deps: VerifierDeps;
  readonly #loop: ReconcileLoop;
  /** Shared by all requests that wait for the next check to begin. */
  #requested: Deferred<Findings> | undefined;
  #findings: Findings = new Map();
  /** Findings of periodic checks that no requested check has reported yet. */
  #unreported: { readonly atMs: number; readonly findings: Findings }[] = [];
  readonly #nextCheck: NextCheck;

  constructor(parts: VerifiedParts, deps: VerifierDeps) {
    this.#parts = parts;
    this.#deps = deps;
    this.#nextCheck = new NextCheck(deps.clock);
    this.#loop = new ReconcileLoop({ ...deps, round: () => this.#round() });
  }

  start(): void {
    this.#nextCheck.postpone(firstCheckMs);
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
    this.#requested?.reject(new ShoalError('unavailable', 'the agent stops'));
  }

  /** Checks as soon as possible. */
  wake(): void {
    this.#nextCheck.makeDue();
    this.#loop.wake();
  }

  /** The findings of the last check. */
  get findings(): Findings {
    return this.#findings;
  }

  /** For managers: the findings of a full check that begins after this call, and recent repairs. */
  request(): Promise<Findings> {
    this.#requested ??= deferred();
    this.#loop.wake();
    return this.#requested.promise;
  }

  /**
   * Compares and repairs all networks. The gateway network has a repair loop of its own; it is
   * compared here only with `checkNow`.
   */
  async verify(checkNow = false): Promise<Findings> {
    const { log, tables } = this.#deps;
    const parts = this.#parts;
    const own = [...(await parts.overlays()), ...(await this.#lans())];
    const found = new Map(own.map(([id, text]) => [id, joinTexts([text])]));
    await this.#addEncryption(found);
    const gatewayId = parts.gatewayId();
    if (gatewayId !== undefined) found.set(gatewayId, joinTexts(await parts.gateway(checkNow)));
    for (const [network, differences] of found) {
      if (differences !== '') log.warn('network repaired', { network, differences });
    }
    this.#findings = found;
    tables.reportChanged();
    return found;
  }

  async #round(): Promise<number> {
    const { clock, checkPeriodMs } = this.#deps;
    const request = this.#requested;
    this.#requested = undefined;
    const isRequested = request !== undefined;
    if (!isRequested && !this.#nextCheck.isDue) return this.#nextCheck.dueAtMs;
    this.#nextCheck.postpone(checkPeriodMs());
    const findings = await this.verify(isRequested).catch((error: unknown) => {
      request?.reject(error);
      throw error;
    });
    const nowMs = clock.monotonic();
    this.#unreported = this.#unreported.filter(({ atMs }) => nowMs - atMs < unreportedMaxMs);
    if (isRequested) this.#addUnreported(findings);
    else if ([...findings.values()].some((text) => text !== '')) {
      this.#unreported.push({ atMs: nowMs, findings });
    }
    request?.resolve(this.#findings);
    return this.#nextCheck.dueAtMs;
  }

  /** Adds recent unreported findings: managers would miss a repair just before their request. */
  #addUnreported(now: Findings): void {
    const all = [...this.#unreported.map(({ findings }) => findings), now];
    this.#unreported = [];
    const linesOf = (id: string): string[] =>
      all.flatMap((findings) => (findings.get(id) ?? '').split('\n'));
    this.#findings = new Map(
      [...now.keys()].map((id) => [id, joinTexts([...new Set(linesOf(id))])]),
    );
  }

  /** A fault of the WireGuard mesh is a fault of every encrypted network. */
  async #addEncryption(found: Map<string, string>): Promise<void> {
    const { tables } = this.#deps;
    const ids = [...found.keys()].filter((id) => tables.table(id)?.encrypted === true);
    if (ids.length === 0) return;
    const faults = await this.#encryption();
    for (const id of ids) found.set(id, joinTexts([faults, found.get(id) ?? '']));
  }

  async #lans(): Promise<Findings> {
    try {
      return await this.#parts.lans();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#deps.log.error('links on LANs could not be checked', { err: explain(error) });
      return new Map();
    }
  }

  async #encryption(): Promise<string> {
    try {
      return await this.#parts.encryption();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return explain(error);
    }
  }
}

function joinTexts(texts: readonly string[]): string {
  const text = texts.filter((each) => each !== '').join('\n');
  return text.length <= findingLengthMax ? text : `${text.slice(0, findingLengthMax)}…`;
}
