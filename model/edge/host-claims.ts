/**
 * Who may use a host. A host belongs to one stack, whose services may share it by their paths. The
 * services outside stacks count as one stack. A wildcard and a name below it are the same host.
 */
import type { Service } from '#proto/gen/swarm';
import { stackOf } from '../access/roles.ts';
import { isWildcard, type Route, routeKey, wildcardOver } from '../settings/types/route.ts';

type Place = Pick<Route, 'host' | 'path'>;

/** A route of another service that excludes the one in question. */
export interface Rival {
  readonly service: Service;
  readonly route: Place;
  /** Whether the service is of the same stack and has the same route, or is of another stack. */
  readonly kind: 'same-route' | 'other-stack';
}

interface Claim {
  readonly service: Service;
  readonly route: Place;
}

/** One claim of each stack. */
type ClaimsByStack = Map<string, Claim>;

export class HostClaims {
  readonly #byKey = new Map<string, Claim>();
  readonly #byHost = new Map<string, ClaimsByStack>();
  /** By wildcard: the claims of the names below it. */
  readonly #below = new Map<string, ClaimsByStack>();

  add(service: Service, route: Place): void {
    const claim = { service, route };
    const stack = stackOf(service.spec?.annotations);
    const addTo = (index: Map<string, ClaimsByStack>, name: string): void => {
      index.set(name, (index.get(name) ?? new Map()).set(stack, claim));
    };
    this.#byKey.set(routeKey(route), claim);
    addTo(this.#byHost, route.host);
    const wildcard = wildcardOver(route.host);
    if (wildcard !== undefined) addTo(this.#below, wildcard);
  }

  /** The claim that keeps a further service of `stack` from having the route. */
  rivalOf(stack: string, route: Place): Rival | undefined {
    const { host } = route;
    const related = isWildcard(host)
      ? this.#below.get(host)
      : this.#byHost.get(wildcardOver(host) ?? host);
    for (const [owner, claim] of [...(this.#byHost.get(host) ?? []), ...(related ?? [])]) {
      if (owner !== stack) return { ...claim, kind: 'other-stack' };
    }
    const same = this.#byKey.get(routeKey(route));
    return same && { ...same, kind: 'same-route' };
  }
}
