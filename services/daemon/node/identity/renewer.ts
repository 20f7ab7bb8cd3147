/**
 * Renews a node's certificate: between half and four fifths of its lifetime, at once when the
 * node's role changes or the cluster asks for it, and again after every failure. `onRenewed`
 * informs servers and clients; open connections stay up.
 */
import { Backoff } from '#lib/backoff';
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { askManagers } from '#lib/rpc/leader-client';
import type { Transport } from '#lib/rpc/transport';
import { Wakeup } from '#lib/signal';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { chainProblem } from '#lib/tls/verify';
import { caServerName } from '#manager/nodes/ca/node-certificate';
import { NodeRole, NodeSpecAvailability } from '#proto/gen/swarm';
import {
  type CertificateRequest,
  certificateFrom,
  type NodeCa,
  requestCertificate,
} from './ca-client.ts';
import type { IdentityFiles } from './files.ts';
import {
  clientTlsOf,
  expiryProblem,
  type Material,
  materialOf,
  refuseExpired,
} from './material.ts';

export interface CertificateRenewerDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly transport: Transport;
  readonly files: IdentityFiles;
  /** `host:port` of the known managers, the likely leader first. */
  managers(): readonly string[];
  /** The CA of this node, if it is the swarm's only manager. Throws while that manager starts. */
  soleAuthority?(): NodeCa | undefined;
}

/** A random point in this part of the lifetime, so that nodes do not renew together. */
const renewAfter = { from: 0.5, to: 0.8 };
const retry = { firstMs: 1_000, capMs: 60_000 };
/**
 * A machine may boot with a wrong clock and correct it later, so check at least this often whether
 * a renewal is due.
 */
const clockCheckMs = 60_000;
/** The time of a renewal that is due whatever the clock says. */
const atOnce = 0;
/** For one renewal, with all managers together. */
const attemptDeadlineMs = 20_000;

/** When to renew a certificate that was issued at `nowMs`. Pure; `fraction` is in [0, 1). */
export function renewalTimeMs(notAfterMs: number, nowMs: number, fraction: number): number {
  const leftMs = Math.max(0, notAfterMs - nowMs);
  return nowMs + leftMs * (renewAfter.from + (renewAfter.to - renewAfter.from) * fraction);
}

export class CertificateRenewer {
  readonly #deps: CertificateRenewerDeps;
  readonly #wakeup = new Wakeup();
  readonly #abort = new AbortController();
  readonly #backoff: Backoff;
  readonly #listeners = new Set<(material: Material) => void>();
  #material: Material;
  /** On the wall clock, like the certificate's validity. */
  #renewAtMs: number;
  /** The random point that was drawn for this certificate. */
  #fraction = 0;
  /** Earliest next attempt after a failure, on the monotonic clock. */
  #retryAtMs = 0;
  /** Whether `renewNow` was called after the last renewal began. */
  #isRequested = false;
  #desiredRole: NodeRole | undefined;
  #lastFailure: string | undefined;
  /** A root certificate that did not fit the current certificate; tried again with the next one. */
  #missedRootPem: string | undefined;
  #running: Promise<void> = Promise.resolve();
  readonly #changes = new Limiter(1);

  constructor(material: Material, deps: CertificateRenewerDeps) {
    this.#deps = deps;
    this.#material = material;
    this.#backoff = new Backoff(retry, deps.random);
    this.#renewAtMs = this.#nextRenewalMs();
  }

  get material(): Material {
    return this.#material;
  }

  /** Why the certificate cannot be used; undefined while it is valid. */
  get problem(): string | undefined {
    const expiry = expiryProblem(this.#material, this.#deps.clock.now());
    if (expiry === undefined || this.#lastFailure === undefined) return expiry;
    return `${expiry} (renewal failed: ${this.#lastFailure})`;
  }

  /** Whether the certificate begins in the future: a clock is wrong, or was when it was signed. */
  get isNotValidYet(): boolean {
    return this.#deps.clock.now() < this.#material.notBeforeMs;
  }

  /** A warning that the certificate is not valid yet, or expires soon and renewals fail. */
  get warning(): string | undefined {
    const { nodeId, notBeforeMs, notAfterMs } = this.#material;
    if (this.isNotValidYet) return `WARNING: ${notValidYetText(this.#material)}`;
    const leftMs = notAfterMs - this.#deps.clock.now();
    const isLate = leftMs > 0 && leftMs < (notAfterMs - notBeforeMs) * (1 - renewAfter.to);
    if (!isLate || this.#lastFailure === undefined) return undefined;
    const date = new Date(notAfterMs).toISOString();
    const what = `the certificate of node ${nodeId} ends on ${date} and cannot be renewed`;
    return `WARNING: ${what}: ${this.#lastFailure}`;
  }

  /**
   * Calls `listener` after each change of the certificate or root. Returns a function that removes
   * it.
   */
  onRenewed(listener: (material: Material) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Starts the renewals. Call it once. */
  start(): void {
    this.#running = this.#run();
  }

  /** Resolves when no renewal is running. */
  async stop(): Promise<void> {
    this.#abort.abort(new ShoalError('cancelled', 'the daemon stops'));
    await this.#running;
  }

  /**
   * Renews the certificate now. A renewal that is under way is followed by another, because its
   * certificate may already be signed, for example by a root that is now being replaced.
   */
  renewNow(): void {
    this.#isRequested = true;
    this.#makeDue();
  }

  #makeDue(): void {
    this.#renewAtMs = atOnce;
    this.#retryAtMs = 0;
    this.#backoff.reset();
    this.#wakeup.signal();
  }

  /** Renews until the certificate has the role that the cluster assigned. */
  setDesiredRole(role: NodeRole): void {
    this.#desiredRole = role;
    if (this.#material.role !== role) this.#makeDue();
  }

  /**
   * Trusts a new root certificate, which an authenticated manager sent. Rejects if the node's
   * certificate does not chain to it or it cannot be saved: the certificate is then renewed, and
   * the root is tried again with the new one.
   */
  async trustRoot(rootCaPem: string): Promise<void> {
    try {
      await this.#replace(({ certPem, keyPem }) =>
        materialOf({ rootCaPem, certPem, keyPem }, 'the cluster'),
      );
      this.#missedRootPem = undefined;
    } catch (error) {
      this.#missedRootPem = rootCaPem;
      this.renewNow();
      throw error;
    }
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort;
    await this.#countFromIssue();
    while (!signal.aborted) {
      const { clock } = this.#deps;
      const dueAtMs = this.isNotValidYet ? atOnce : this.#renewAtMs;
      const delayMs = Math.max(dueAtMs - clock.now(), this.#retryAtMs - clock.monotonic());
      if (delayMs > 0) await this.#sleep(Math.min(delayMs, clockCheckMs));
      else await this.#attempt();
    }
  }

  /**
   * Otherwise each restart would postpone the renewal. The file tells the time of the issue, because a
   * manager's certificate begins with the root.
   */
  async #countFromIssue(): Promise<void> {
    const savedAtMs = await this.#deps.files.savedAtMs();
    if (savedAtMs === undefined) return;
    const { notBeforeMs, notAfterMs } = this.#material;
    const dueMs = renewalTimeMs(notAfterMs, Math.max(savedAtMs, notBeforeMs), this.#fraction);
    this.#renewAtMs = Math.min(this.#renewAtMs, dueMs);
  }

  /** Returns early if a renewal is requested. */
  async #sleep(delayMs: number): Promise<void> {
    const timer = this.#deps.clock.schedule(delayMs, () => this.#wakeup.signal());
    await this.#wakeup.wait(this.#abort.signal);
    timer.cancel();
  }

  async #attempt(): Promise<void> {
    const { clock, log } = this.#deps;
    try {
      await this.#renew();
      this.#lastFailure = undefined;
      const isWanted = this.#desiredRole === undefined || this.#material.role === this.#desiredRole;
      this.#renewAtMs = isWanted ? this.#nextRenewalMs() : atOnce;
      // If the clock is ahead, every new certificate looks expired: pause between renewals.
      if (this.#renewAtMs === atOnce || this.isNotValidYet) {
        this.#retryAtMs = clock.monotonic() + this.#backoff.nextMs();
      } else this.#backoff.reset();
    } catch (error) {
      if (this.#abort.signal.aborted) return;
      if (!isShoalError(error)) throw error;
      this.#lastFailure = error.message;
      const delayMs = this.#backoff.nextMs();
      this.#retryAtMs = clock.monotonic() + delayMs;
      log.warn('certificate renewal failed', { reason: explain(error), retryInMs: delayMs });
    }
  }

  /** Renews through the given CA client. Rejects with its refusal. */
  async renewFrom(ca: NodeCa): Promise<void> {
    const { clock } = this.#deps;
    const address = 'this node';
    const ask = { address, leftMs: attemptDeadlineMs, signal: this.#abort.signal };
    await this.#renewWith(async (request) => {
      const { certPem } = await certificateFrom(ca, ask, request, clock);
      return { certPem, address };
    });
    this.#renewAtMs = this.#nextRenewalMs();
  }

  async #renew(): Promise<void> {
    // No connection works with an expired certificate, not even one to this node.
    const isExpired = this.#deps.clock.now() > this.#material.notAfterMs;
    const own = isExpired ? this.#deps.soleAuthority?.() : undefined;
    if (own !== undefined) return this.renewFrom(own);
    const options = {
      purpose: 'renew the node certificate',
      addresses: () => this.#deps.managers(),
      deadlineMs: attemptDeadlineMs,
      signal: this.#abort.signal,
    };
    await this.#renewWith((request) =>
      askManagers(options, this.#deps, async (address, leftMs) => {
        const ask = { address, leftMs, signal: this.#abort.signal };
        const tls = clientTlsOf(this.#material, caServerName);
        const { certPem } = await requestCertificate(ask, tls, request, this.#deps);
        return { certPem, address };
      }),
    );
  }

  async #renewWith(
    issue: (request: CertificateRequest) => Promise<{ certPem: string; address: string }>,
  ): Promise<void> {
    const { nodeId } = this.#material;
    this.#isRequested = false;
    const keyPem = generateKey();
    const { certPem, address } = await issue({
      csrPem: createCsr(keyPem, { commonName: nodeId }),
      token: '',
      availability: NodeSpecAvailability.ACTIVE,
    });
    await this.#replace((current) => {
      const missed = this.#missedRootPem;
      const isVouched = missed !== undefined && chainProblem(certPem, missed) === undefined;
      const rootCaPem = isVouched ? missed : current.rootCaPem;
      const renewed = materialOf({ rootCaPem, certPem, keyPem }, `the answer of ${address}`);
      const nowMs = this.#deps.clock.now();
      if (nowMs <= current.notAfterMs) refuseExpired(renewed, address, nowMs);
      if (this.isNotValidYet || renewed.notBeforeMs <= nowMs) return renewed;
      const start = new Date(renewed.notBeforeMs).toISOString();
      const message = `${address} signed a certificate that begins on ${start}: check the clocks`;
      throw new ShoalError('failed_precondition', message);
    });
    this.#missedRootPem = undefined;
    this.#deps.log.info('certificate renewed', { nodeId, role: this.#material.role });
  }

  /** Serializes changes, so that a new root and a new certificate do not overwrite each other. */
  #replace(change: (current: Material) => Material): Promise<void> {
    return this.#changes.run(async () => {
      const material = change(this.#material);
      if (isSame(material, this.#material)) return;
      await this.#deps.files.save(material);
      this.#material = material;
      for (const listener of this.#listeners) listener(material);
    });
  }

  #nextRenewalMs(): number {
    const { clock, random } = this.#deps;
    const { notAfterMs } = this.#material;
    const nowMs = clock.now();
    if (this.#isRequested || nowMs >= notAfterMs) return atOnce;
    this.#fraction = random.fraction();
    return renewalTimeMs(notAfterMs, nowMs, this.#fraction);
  }
}

function notValidYetText({ nodeId, notBeforeMs, role }: Material): string {
  const date = new Date(notBeforeMs).toISOString();
  const advice = 'check the clock of this machine and that of the leader';
  const text = `the certificate of node ${nodeId} begins on ${date}: ${advice}`;
  if (role !== NodeRole.MANAGER) return text;
  return `${text}. If they are right and this is the only manager, run "docker swarm init --force-new-cluster"`;
}

function isSame(a: Material, b: Material): boolean {
  return a.rootCaPem === b.rootCaPem && a.certPem === b.certPem && a.keyPem === b.keyPem;
}
