/**
 * Applies the cluster's lock settings to this manager's disk: seals or unseals its secrets, and
 * replaces those that were on disk in clear, which are the node's private key and the key of the
 * Raft log. Each round derives the next step from the disk, so a crash loses no progress.
 */
import type { Clock } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { sha256Hex } from '#lib/sha256';
import type { Store } from '#manager/state/store/types';
import { unlockKeyOf } from '#model/cluster/unlock-key';
import type { NodeLock } from './node-lock.ts';
import type { RaftKeys } from './raft-keys.ts';

/** Changes wake the loop; this period repeats steps that failed. */
const checkPeriodMs = 60_000;

export interface LockReconcilerDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly store: Pick<Store, 'view' | 'watch'>;
  readonly lock: NodeLock;
  readonly raftKeys: RaftKeys;
  /** The node's current certificate. */
  readonly certPem: () => string;
  /** Rewrites the node's private key, sealed or in clear as the lock now requires. */
  readonly resealIdentity: () => Promise<void>;
  /** Starts a renewal that brings a new private key and certificate. */
  readonly renewIdentity: () => void;
  /** See `Raft.rewriteDisk`. */
  readonly rewriteDisk: () => Promise<void>;
  /** Called for an unexpected error: the process must exit. */
  readonly onBroken: (error: unknown) => void;
}

/** `stop` resolves when no write is in progress. Stop Raft before, or right after. */
export class LockReconciler extends ReconcileLoop {
  readonly #deps: LockReconcilerDeps;
  #isRewriting = false;
  /** Id of the key with which the whole log was last rewritten. */
  #rewrittenWith: number | undefined;
  /** Digest of the certificate for which a renewal was requested. */
  #renewalFor = '';
  #lastError = '';

  constructor(deps: LockReconcilerDeps) {
    const subscribe = (wake: () => void): (() => void) =>
      deps.store.watch(({ changes }) => {
        if (changes.some(({ table }) => table === 'cluster')) wake();
      });
    super({ ...deps, subscribe, round: () => this.#round() });
    this.#deps = deps;
  }

  /** Call this when the node has a new certificate. */
  identityChanged(): void {
    this.wake();
  }

  async #round(): Promise<number> {
    try {
      await this.#reconcile();
      this.#lastError = '';
    } catch (error) {
      if (!isShoalError(error)) {
        this.#deps.onBroken(error);
        throw error;
      }
      if (error.message !== this.#lastError) {
        this.#deps.log.error('the lock settings of the swarm were not applied to this manager', {
          reason: explain(error),
        });
      }
      this.#lastError = error.message;
      throw error;
    }
    return this.#deps.clock.now() + checkPeriodMs;
  }

  async #reconcile(): Promise<void> {
    const { store, lock, raftKeys, certPem, log } = this.#deps;
    const [cluster] = store.view.cluster.all();
    const wasSealed = lock.areSealed;
    if (cluster !== undefined) {
      const requested = {
        unlockKey: unlockKeyOf(cluster),
        version: cluster.meta?.version?.index ?? 0,
      };
      await lock.applySettings(requested, certPem());
    }
    await this.#deps.resealIdentity();
    await raftKeys.reseal();
    await lock.finishUnsealing();
    if (lock.areSealed !== wasSealed) {
      log.info(
        lock.areSealed ? 'this manager is locked from now on' : 'this manager is no longer locked',
      );
    }
    await this.#replaceIdentity();
    await this.#replaceLog();
  }

  /** Replaces a private key that was on disk in clear. */
  async #replaceIdentity(): Promise<void> {
    const { lock, certPem, renewIdentity } = this.#deps;
    const { exposed } = lock;
    if (exposed === '') return;
    if (exposed !== sha256Hex(certPem())) await lock.identityReplaced();
    else if (this.#renewalFor !== exposed) {
      this.#renewalFor = exposed;
      renewIdentity();
    }
  }

  /** Rewrites the log with the new key, then deletes the older keys. */
  async #replaceLog(): Promise<void> {
    const { raftKeys, log } = this.#deps;
    if (!raftKeys.hasOlder) return;
    if (this.#rewrittenWith === raftKeys.cipher.keyId) {
      await raftKeys.forgetOlder();
      log.info('the log of this manager is sealed with another key');
    } else if (!this.#isRewriting) {
      this.#rewriteLog(raftKeys.cipher.keyId);
    }
  }

  /**
   * Rewriting a long log takes time, so it runs beside the loop and does not delay a new unlock
   * key.
   */
  #rewriteLog(keyId: number): void {
    const { rewriteDisk, log, onBroken } = this.#deps;
    this.#isRewriting = true;
    rewriteDisk()
      .then(
        () => {
          this.#rewrittenWith = keyId;
          this.wake();
        },
        (error: unknown) => {
          if (!isShoalError(error)) return onBroken(error);
          log.info('the log is not sealed with another key yet', { reason: explain(error) });
        },
      )
      .finally(() => {
        this.#isRewriting = false;
      });
  }
}
