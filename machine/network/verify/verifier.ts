/**
 * Compares all networks of this node with the kernel, from time to time and whenever the managers
 * ask. Each part repairs itself and reports what was wrong; the findings are kept for the managers.
 */

import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { parseDifferences, renderDifferences } from '#model/network/verification';
import type { NetworkTable } from '#proto/gen/shoal';
import type { RepairSchedule, ScheduledRepair } from '../repair-schedule.ts';
import type { TableSource } from '../table-source.ts';
import { firstCheckMs } from './change-monitor.ts';
import type { StampOf } from './kernel-watch.ts';

/** A manager that asks within this time is told the repairs of other checks, too. */
const unreportedMaxMs = 60_000;

/** After this time a check reads everything, in case a change had no notification. */
export const fullCheckPeriodMs = 60 * 60_000;

/** Characters of one network's findings. Those of many networks must fit into one message. */
const findingLengthMax = 4_000;

/** What was wrong, by network id; an empty text for a network without faults. */
export type Findings = ReadonlyMap<string, string>;

/** The parts to check. Each returns what was wrong, repaired or not. */
export interface VerifiedParts {
  overlays(stampOf?: StampOf): Promise<Findings>;
  lans(): Promise<Findings>;
  /** Checks the WireGuard mesh that carries encrypted networks. */
  encryption(): Promise<string>;
  /** Id of the gateway network; undefined until the managers have sent it. */
  gatewayId(): string | undefined;
  /** Checks the gateway network and the mesh. */
  gateway(stampOf?: StampOf): Promise<readonly string[]>;
  /** Problems of the gateway network that only a person can solve. */
  warnings(): readonly string[];
  /** Such problems of an overlay. */
  overlayWarnings(table: NetworkTable): readonly string[];
  /** Probes the paths to the other nodes, which may change the warnings. Says what it left out. */
  measurePaths(): Promise<readonly string[]>;
}

export interface VerifierDeps {
  readonly clock: Clock;
  readonly repairs: RepairSchedule;
  readonly log: Logger;
  readonly tables: Pick<TableSource, 'table' | 'reportChanged'>;
  /** Time between two periodic checks. */
  readonly checkPeriodMs: () => number;
  /** Lets the node's own checks skip the sandboxes in which nothing has happened. */
  readonly stampOf?: StampOf;
}

export class Verifier {
  readonly #parts: VerifiedParts;
  readonly #deps: VerifierDeps;
  /** Undefined until the start. */
  #repair: ScheduledRepair | undefined;
  /** Shared by all requests that wait for the next check to begin. */
  #requested: PromiseWithResolvers<Findings> | undefined;
  /** Like `#requested`, for checks that the node itself asks for. */
  #prompted: PromiseWithResolvers<boolean> | undefined;
  #findings: Findings = new Map();
  /** Whether the last check left nothing to repair. */
  #isRepaired = true;
  #isStopped = false;
  /** Monotonic. */
  #fullCheckAtMs = Number.NEGATIVE_INFINITY;
  /** Findings of other checks that no requested check has reported yet. */
  #unreported: { readonly atMs: number; readonly findings: Findings }[] = [];

  constructor(parts: VerifiedParts, deps: VerifierDeps) {
    this.#parts = parts;
    this.#deps = deps;
  }

  start(): void {
    const { repairs, checkPeriodMs: periodMs } = this.#deps;
    const isAsked = this.#requested !== undefined || this.#prompted !== undefined;
    this.#repair = repairs.add({ run: () => this.#round(), periodMs }, isAsked ? 0 : firstCheckMs);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#repair?.remove();
    this.#prompted?.resolve(true);
    this.#requested?.reject(new ShoalError('unavailable', 'the agent stops'));
  }

  /** Runs a check. Resolves to false if something could not be repaired. */
  async check(): Promise<boolean> {
    if (this.#isStopped) return true;
    this.#prompted ??= Promise.withResolvers();
    this.#repair?.wake();
    return this.#prompted.promise;
  }

  /** The findings of the last check, with the current warnings. */
  get findings(): Findings {
    return this.#withWarnings(this.#findings, []);
  }

  /** For managers: the findings of a check that begins after this call, and recent repairs. */
  async request(): Promise<Findings> {
    this.#requested ??= Promise.withResolvers();
    this.#repair?.wake();
    const findings = await this.#requested.promise;
    // The probes need the tunnel, which the check may have restored.
    return this.#withWarnings(findings, await this.#parts.measurePaths());
  }

  #withWarnings(findings: Findings, more: readonly string[]): Findings {
    const warningsOf = (id: string): readonly string[] => {
      if (id === this.#parts.gatewayId()) return [...this.#parts.warnings(), ...more];
      const table = this.#deps.tables.table(id);
      const isOverlay = table !== undefined && table.vni !== 0;
      return isOverlay ? [...this.#parts.overlayWarnings(table), ...more] : [];
    };
    return new Map([...findings].map(([id, own]) => [id, joinTexts([...warningsOf(id), own])]));
  }

  /** Compares and repairs all networks; with `stampOf`, only those that may have changed. */
  async verify(stampOf?: StampOf): Promise<Findings> {
    const { log, tables } = this.#deps;
    const parts = this.#parts;
    // The gateway network goes first: it restores the names of the containers' namespaces.
    const gateway = joinTexts(await parts.gateway(stampOf));
    const own = [...(await parts.overlays(stampOf)), ...(await this.#lans())];
    const found = new Map(own.map(([id, text]) => [id, joinTexts([text])]));
    const gatewayId = parts.gatewayId();
    if (gatewayId !== undefined) found.set(gatewayId, gateway);
    await this.#addEncryption(found);
    for (const [id, text] of found) {
      const network = tables.table(id)?.name ?? id;
      const { repaired, remaining } = parseDifferences(text);
      if (repaired.length > 0) log.warn('network repaired', { network, repaired });
      if (remaining.length > 0 && text !== this.#findings.get(id)) {
        log.error('a network could not be repaired', { network, remaining });
      }
    }
    const texts = [gateway, ...found.values()];
    this.#isRepaired = texts.every((text) => parseDifferences(text).remaining.length === 0);
    this.#findings = found;
    tables.reportChanged();
    return this.findings;
  }

  async #round(): Promise<void> {
    const { clock } = this.#deps;
    const [request, prompt] = [this.#requested, this.#prompted];
    this.#requested = undefined;
    this.#prompted = undefined;
    const isFull = request !== undefined || clock.monotonic() >= this.#fullCheckAtMs;
    if (isFull) this.#fullCheckAtMs = clock.monotonic() + fullCheckPeriodMs;
    await this.verify(isFull ? undefined : this.#deps.stampOf).catch((error: unknown) => {
      request?.reject(error);
      prompt?.resolve(false);
      throw error;
    });
    const nowMs = clock.monotonic();
    this.#unreported = this.#unreported.filter(({ atMs }) => nowMs - atMs < unreportedMaxMs);
    if (request !== undefined) this.#addUnreported();
    else if ([...this.#findings.values()].some((text) => text !== '')) {
      this.#unreported.push({ atMs: nowMs, findings: this.#findings });
    }
    request?.resolve(this.#findings);
    prompt?.resolve(this.#isRepaired);
  }

  /** Adds recent unreported repairs: managers would miss one just before their request. */
  #addUnreported(): void {
    const earlier = this.#unreported.splice(0).map(({ findings }) => findings);
    const withRepairs = (id: string, now: string): string => {
      const { repaired } = parseDifferences(earlier.map((each) => each.get(id) ?? '').join('\n'));
      return joinTexts([renderDifferences({ remaining: [], repaired }), now]);
    };
    this.#findings = new Map([...this.#findings].map(([id, now]) => [id, withRepairs(id, now)]));
  }

  /** A fault of the WireGuard mesh is a fault of every network with encrypted traffic. */
  async #addEncryption(found: Map<string, string>): Promise<void> {
    const { tables } = this.#deps;
    const ids = [...found.keys()].filter((id) => usesWireguard(tables.table(id)));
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

/** The edge may use the mesh on a node that is on no encrypted network. */
function usesWireguard(table: NetworkTable | undefined): boolean {
  if (table === undefined) return false;
  return table.encrypted || table.endpoints.some(({ isEncrypted }) => isEncrypted);
}

function joinTexts(texts: readonly string[]): string {
  const text = renderDifferences(parseDifferences(texts.join('\n')));
  if (text.length <= findingLengthMax) return text;
  // Cut between lines: a part of a line may lack its mark as repaired.
  const lineEnd = text.lastIndexOf('\n', findingLengthMax);
  return `${text.slice(0, lineEnd < 0 ? findingLengthMax : lineEnd)}…`;
}
