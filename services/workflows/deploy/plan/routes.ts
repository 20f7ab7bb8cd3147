/** Finds the routes that a deployment takes away, opens or passes to another service. Pure. */
import { keptProtections, lostProtections } from '#model/edge/lost-protections';
import { readStored } from '#model/settings/read';
import { type Labels, settings } from '#model/settings/table';
import { type Route, routeKey, routeLabel, wildcardOver } from '#model/settings/types/route';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { routesOf } from '#services/shared/service-spec/route-labels';
import { commonData, dataMounts, isTogether } from './mounts.ts';
import { type Comparison, type Finding, named } from './types.ts';

interface Served extends Route {
  readonly spec: ServiceSpecJson;
}

function servedBy(specs: readonly ServiceSpecJson[]): Served[] {
  return specs.flatMap((spec) => routesOf(spec).map((route) => ({ ...route, spec })));
}

/** The route that answers for a host and path. */
function answering(routes: readonly Served[], { host, path }: Route): Served | undefined {
  const of = (name: string | undefined): Served | undefined =>
    routes
      .filter((one) => one.host === name && `${path}/`.startsWith(`${one.path}/`))
      .sort((a, b) => b.path.length - a.path.length)[0];
  return of(host) ?? of(wildcardOver(host));
}

const admissions = [settings.routeUsers, settings.routeAuth, settings.routeAllow];

/** The labels of `next`, as if it denied the paths of `old` that a protected route takes from it. */
function shieldedLabels(old: Served, next: Served, after: readonly Served[]): Labels {
  const shielded = (readStored(old.spec.Labels, settings.routeDenyPaths) ?? []).filter((path) => {
    const taker = answering(after, { ...next, path });
    const isProtected = admissions.some(({ name }) => taker?.spec.Labels?.[name] !== undefined);
    return isProtected && taker?.spec.Name !== next.spec.Name;
  });
  const denying = shielded.length > 0 ? { [settings.routeDenyPaths.name]: shielded.join(',') } : {};
  return keptProtections(denying, next.spec.Labels);
}

function openings(key: string, old: Served, next: Served, after: readonly Served[]): Finding[] {
  const labels = old.spec.Labels ?? {};
  const denied = readStored(next.spec.Labels, settings.routeDenyPaths);
  if (next.path.length < old.path.length && denied?.includes(old.path)) return [];
  // A service denies a path so that another one can have it.
  return lostProtections(labels, shieldedLabels(old, next, after))
    .filter(
      ({ label }) => next.path.length <= old.path.length || label !== settings.routeDenyPaths.name,
    )
    .map(({ label, text }) => ({
      Kind: 'protection-lost',
      Harm: 'access',
      Name: key,
      Text: `route ${key} loses a protection: ${text}`,
      Remedy: `Give service ${next.spec.Name} the label ${label}: "${labels[label]}"`,
    }));
}

/** The paths that admit only some clients, and that a wider route of `spec` would open to others. */
export function uncoveredPaths(
  before: readonly ServiceSpecJson[],
  after: readonly ServiceSpecJson[],
  spec: ServiceSpecJson,
): string[] {
  const served = servedBy(after);
  return servedBy(before).flatMap((old) => {
    const next = answering(served, old);
    if (next?.spec.Name !== spec.Name || next.path.length >= old.path.length) return [];
    const lost = lostProtections(old.spec.Labels ?? {}, spec.Labels ?? {});
    return lost.some(({ label }) => admissions.some(({ name }) => name === label)) ? old.path : [];
  });
}

export function lostRoutes(now: Comparison): Finding[] {
  const [before, after] = [servedBy(now.before), servedBy(now.after)];
  return [...before, ...after].flatMap((route): Finding[] => {
    const key = routeKey(route);
    const [old, next] = [answering(before, route), answering(after, route)];
    if (old === undefined) return [];
    const opened = next === undefined ? [] : openings(key, old, next, after);
    if (next !== undefined && (routeKey(next) === key || next.spec.Name === old.spec.Name))
      return opened;
    const Text = `service ${old.spec.Name} no longer answers at ${key}`;
    const Remedy = `Keep ${key} in the label ${routeLabel}, and check the variables of the file`;
    return [{ Kind: 'route-lost', Harm: 'value', Name: key, Text, Remedy }, ...opened];
  });
}

export interface Passage {
  readonly key: string;
  readonly from: ServiceSpecJson;
  readonly to: ServiceSpecJson;
}

/** The routes that pass from leftovers to wanted services. */
function passages({ leftovers, wanted }: Comparison): Passage[] {
  const holders = new Map(servedBy(leftovers).map((route) => [routeKey(route), route.spec]));
  return servedBy(wanted).flatMap((route) => {
    const from = holders.get(routeKey(route));
    return from === undefined ? [] : { key: routeKey(route), from, to: route.spec };
  });
}

/** The passages in which the new service can start while the old one still serves. */
export function handovers(now: Comparison): Passage[] {
  const added = now.wanted.filter(({ Name }) => !named(now.before, Name));
  return (now.prunes ? passages(now) : []).filter(({ from, to }) => {
    const old = named(now.before, to.Name);
    if (old !== undefined && routesOf(old).length > 0) return false;
    // Without the label, a service finds the node of a folder only after the old one is removed.
    const canShare = isTogether(from) && dataMounts(from).every(({ kind }) => kind === 'volume');
    return (
      canShare || [to, ...added].every((spec) => isTogether(spec) || !commonData(now, spec, from))
    );
  });
}

export function routeGaps(now: Comparison): Finding[] {
  return passages(now).flatMap(({ key, from, to }): Finding[] => {
    if (!now.prunes) {
      const Text = `service ${to.Name} cannot have route ${key}: service ${from.Name} has it`;
      const Remedy = `Add --prune, which moves the route and then removes ${from.Name}`;
      return [{ Kind: 'leftover', Harm: 'none', Name: from.Name, Text, Remedy, Refuses: true }];
    }
    if (now.takers.includes(to.Name)) return [];
    return [
      {
        Kind: 'route-gap',
        Harm: 'none',
        Name: key,
        Text: `requests to ${key} fail from the removal of ${from.Name} until ${to.Name} serves it`,
        Remedy:
          commonData(now, to, from) && !isTogether(to)
            ? `If both can use their files at once, add ${settings.volumesTogether.name}: "true"`
            : `Deploy both, with the route on ${from.Name}, and use "shoal route move ${key} ${to.Name}"`,
      },
    ];
  });
}
