/**
 * Gives each routed host a certificate at once, from a secret or from the swarm's authority, and
 * marks the hosts for which `orders.ts` orders one. It also ends the waits of `moves.ts`. The loop's
 * periodic rounds notice expiry. The host of the dashboard counts as routed.
 */

import type { Clock } from '#lib/clock';
import type { Random } from '#lib/random';
import { issueLeaf } from '#lib/tls/certificate';
import { generateKeys } from '#lib/tls/keys';
import type { Planner } from '#manager/state/loop/leader-loop';
import type { Change, Commit, ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { certifiedHosts, dashboardIn } from '#model/dashboard/site';
import { certificateOf, hostCertificates, routeAuthorityOf } from '#model/edge/certificates';
import { optionsOf } from '#model/edge/options';
import { certificateSecretOf, hasRoutes, routedHosts, routingOf } from '#model/edge/routes';
import { secretCertificate } from '#model/edge/secret-certificate';
import { servicesThatWait } from '#model/edge/waits';
import { type HostCertificate, HostCertificateIssuer } from '#proto/gen/swarm';
import { mayEndWait, planMove } from './moves.ts';
import { type HostPlan, planRouted, planUnrouted, withBundle } from './plan.ts';
import { acmeIn } from './records.ts';
import { ensureRouteAuthority } from './route-authority.ts';

const validMs = 90 * 86_400_000;
/** Certificates are valid from a little earlier, for clients whose clocks are behind. */
const backdateMs = 3_600_000;
/** X.509 allows no longer common name. Clients read only the alternative names. */
const commonNameLengthMax = 64;
/** Signing takes a few milliseconds, in which the leader does nothing else. */
const signingCost = 50;
/** A record has up to 32 KiB, a log entry 1.5 MiB. */
const writeCost = 5;

export interface KeeperDeps {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  readonly random: Random;
}

/** Returns a function that plans a host. Its result is undefined if the host needs no record. */
function plannerOf(view: ReadTx, nowMs: number): (host: string) => HostPlan | undefined {
  // This looks at all services, so it must not run for each host.
  const { hosts, fallback } = routingOf(view);
  const settings = acmeIn(view);
  const dashboard = dashboardIn(view);
  return (host) => {
    const stored = certificateOf(view, host);
    const secrets =
      host === dashboard?.host
        ? [dashboard.secret]
        : hosts.get(host)?.flatMap(({ spec }) => certificateSecretOf(spec) ?? []);
    if (secrets === undefined) {
      const record = stored && planUnrouted(stored, nowMs);
      return record && { record, needsSigning: false };
    }
    const [name] = secrets;
    const secret =
      name === undefined ? undefined : { name, content: secretCertificate(view, name, host) };
    const plan = planRouted(stored, { host, secret, ...settings }, nowMs);
    const move = fallback && planMove(view, plan, nowMs);
    return { ...plan, record: { ...plan.record, move } };
  };
}

/** Passwords need the swarm's authority, even if it signs no certificate. See `usersKeyOf`. */
function hasUsers(view: ReadTx, host: string): boolean {
  const services = routedHosts(view).get(host) ?? [];
  return services.some(({ spec }) => optionsOf(spec)?.usersSecret !== undefined);
}

export class CertificateKeeper implements Planner {
  readonly #deps: KeeperDeps;
  #isStale = false;
  #hasHosts = false;
  #hasWaitingRoutes = false;
  /** The hosts whose records have to change. */
  #waiting: string[] = [];

  constructor(deps: KeeperDeps) {
    this.#deps = deps;
  }

  /** A commit with work ends the round, so that a new host does not wait behind renewals. */
  get hasWork(): boolean {
    return this.#waiting.length > 0 && !this.#isStale;
  }

  follow({ changes }: Commit): boolean {
    this.#isStale ||= changes.some((change) => this.#matters(change));
    return this.#isStale;
  }

  collect(nowMs: number, isFull: boolean): void {
    if (!isFull && !this.#isStale) return;
    this.#isStale = false;
    const { view } = this.#deps.store;
    const routed = certifiedHosts(view);
    const lacking = routed.filter((host) => certificateOf(view, host) === undefined);
    const stored = hostCertificates.all(view);
    this.#hasHosts = routed.length + stored.length > 0;
    this.#hasWaitingRoutes = servicesThatWait(view).length > 0;
    const plan = plannerOf(view, nowMs);
    const outdated = stored.filter((record) => {
      const next = plan(record.host);
      return next === undefined || next.needsSigning || !deepEqual(next.record, record);
    });
    const keyless = routeAuthorityOf(view) ? [] : routed.filter((host) => hasUsers(view, host));
    this.#waiting = [...outdated.map(({ host }) => host), ...lacking, ...keyless];
  }

  fill(tx: WriteTx, changesMax: number): void {
    const nowMs = this.#deps.clock.now();
    const plan = plannerOf(tx, nowMs);
    for (let cost = 0; cost < changesMax;) {
      const host = this.#waiting.pop();
      if (host === undefined) return;
      if (hasUsers(tx, host)) ensureRouteAuthority(tx, nowMs, this.#deps.random);
      const next = plan(host);
      const record = next?.needsSigning ? this.#signed(tx, next.record, nowMs) : next?.record;
      hostCertificates.put(tx, host, record);
      cost += next?.needsSigning ? signingCost : writeCost;
    }
  }

  #matters(change: Change): boolean {
    if (this.#hasWaitingRoutes && mayEndWait(change)) return true;
    if (change.table === 'cluster') return true;
    if (change.table === 'secret') return this.#hasHosts;
    if (change.table !== 'service') return false;
    const { kind, object, previous } = change;
    if (!hasRoutes(object.spec) && !hasRoutes(previous?.spec)) return false;
    return (
      kind !== 'update' ||
      object.runsInDocker !== previous?.runsInDocker ||
      !deepEqual(object.spec?.annotations?.labels, previous.spec?.annotations?.labels)
    );
  }

  #signed(tx: WriteTx, record: HostCertificate, nowMs: number): HostCertificate {
    const { random } = this.#deps;
    const { host } = record;
    const { keyPem: key, publicKey } = generateKeys();
    // A certificate holds whole seconds.
    const secondMs = nowMs - (nowMs % 1000);
    const validity = { notBeforeMs: secondMs - backdateMs, notAfterMs: secondMs + validMs };
    const chain = issueLeaf(
      {
        ...validity,
        subject: { commonName: host.slice(0, commonNameLengthMax) },
        only: 'server',
        names: [host],
        publicKey,
      },
      ensureRouteAuthority(tx, nowMs, random),
      random,
    );
    return withBundle(record, { chain, key, ...validity }, HostCertificateIssuer.SWARM, '');
  }
}
