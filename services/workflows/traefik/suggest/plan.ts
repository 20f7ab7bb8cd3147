/**
 * Proposes routes for the services behind Traefik. Each proposal is safe on its own: a request that
 * it lets through would have passed Traefik, whichever other proposals the user applies.
 */
import { messageOf } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { read, readStored } from '#model/settings/read';
import { type Labels, type Setting, settings, settingsOn } from '#model/settings/table';
import { type Route, routeKey, wildcardOver } from '#model/settings/types/route';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { hasSection, type Keys } from './keys.ts';
import { readRouters, type Site } from './routers.ts';
import { isOverlapping } from './rule.ts';
import { readsContainers, readTraefik } from './traefik.ts';

export interface Suggestion {
  readonly Service: string;
  readonly Stack: string;
  /** Empty if there is no proposal. */
  readonly Labels: Labels;
  /** Why there is none. */
  readonly Reasons: readonly string[];
  /** What the proposal has no equivalent for. */
  readonly Missing: readonly string[];
  readonly Notes: readonly string[];
}

/** A service with the routes that it has, or is to get. */
interface Draft {
  readonly name: string;
  readonly stack: string;
  readonly spec: ServiceSpecJson;
  readonly isRouted: boolean;
  /** The sites that become routes. */
  readonly sites: readonly Site[];
  readonly routes: readonly Route[];
  readonly strips: boolean;
}

/** Thrown for a service that gets no proposal. */
class Refusal extends Error {}

const { routeAllow, routeUsers, routeAuth, routeAuthHeaders, routeLimit, routeStrip } = settings;
const protections = [routeAllow, routeUsers, routeAuth, routeAuthHeaders, routeLimit];

function stackOf({ Labels }: ServiceSpecJson): string {
  return Labels?.[stackLabel] ?? '';
}

function keyOf({ match, path }: Site): string {
  return match.host + path;
}

function differences(a: Site, b: Site): Setting[] {
  const all = new Set([...a.options.keys(), ...b.options.keys()]);
  // Stripping does nothing to a route without a path.
  if (a.path === '' || b.path === '') all.delete(routeStrip);
  return [...all].filter((setting) => a.options.get(setting) !== b.options.get(setting));
}

function draftOf(spec: ServiceSpecJson, all: readonly Site[]): Draft {
  const name = spec.Name ?? '';
  const base = { name, stack: stackOf(spec), spec };
  const stored = readStored(spec.Labels, settings.route);
  if (stored.length > 0) {
    const strips = readStored(spec.Labels, routeStrip) === 'true';
    return { ...base, isRouted: true, sites: [], routes: stored, strips };
  }
  const sites = all.filter(
    (it) => it.service === name && !it.ruleProblem && it.problems.length === 0,
  );
  const routes = sites.map(({ match, path, port }) => ({
    host: match.host,
    path,
    port: Number(port),
  }));
  const strips = sites.some(({ options }) => options.has(routeStrip));
  return { ...base, isRouted: false, sites, routes, strips };
}

/** Refuses a route that would take the requests of another router. Returns notes on the order. */
function checkRivals(
  draft: Draft,
  site: Site,
  all: readonly Site[],
  drafts: readonly Draft[],
): string[] {
  const own = draft.sites.filter((one) => keyOf(one) === keyOf(site));
  const taken = { ...site.match, prefix: `${site.path}/` };
  return all.flatMap((rival) => {
    if (rival === site || !isOverlapping(taken, rival.match)) return [];
    const isCovered =
      rival.problems.length === 0 &&
      protections.every(
        (it) => !rival.options.has(it) || rival.options.get(it) === site.options.get(it),
      );
    // A route also gets its path without the final slash, and gets HTTPS for a router of HTTP.
    const isWider =
      (site.path !== '' && site.match.prefix !== site.path) ||
      !(rival.isPlain || own.some(({ listener }) => listener === rival.listener));
    if (rival.rank < site.rank && (isCovered || !isWider)) return [];
    const isOwn = rival.service === draft.name;
    if (isCovered && isOwn && rival.port === site.port && differences(site, rival).length === 0)
      return [];
    const isBelow = rival.match.host === site.match.host && rival.path.length > site.path.length;
    const other = drafts.find(({ name }) => name === rival.service);
    if (isCovered && isBelow && other?.routes.some((it) => routeKey(it) === keyOf(rival))) {
      return isOwn || other.isRouted ? [] : [`first move ${other.name}, which has ${keyOf(rival)}`];
    }
    const whose = `router ${rival.router} of ${rival.service ?? "Traefik's files"}`;
    const why = isCovered ? 'which gets no route for them' : 'which may protect them more';
    throw new Refusal(`a route ${keyOf(site)} would take requests from ${whose}, ${why}`);
  });
}

function checkClaims(draft: Draft, drafts: readonly Draft[]): void {
  for (const other of drafts.filter((one) => one !== draft)) {
    for (const { host, path } of draft.routes) {
      const isTaken = (it: Route): boolean =>
        other.stack === draft.stack
          ? other.isRouted && routeKey(it) === host + path
          : it.host === host || it.host === wildcardOver(host);
      if (!other.routes.some(isTaken)) continue;
      throw new Refusal(
        `${other.name} has ${host}, too: a host belongs to one stack, and a path to one service`,
      );
    }
  }
}

/** The names by which Traefik reaches a service. */
function namesOf({ name, stack, spec }: Draft): string[] {
  const aliases = (spec.TaskTemplate.Networks ?? []).flatMap(({ Aliases }) => Aliases ?? []);
  const names = [name, stack === '' ? name : name.slice(stack.length + 1), ...aliases];
  return names.flatMap((one) => [one.toLowerCase(), `tasks.${one.toLowerCase()}`]);
}

/** Turns the address of forwardAuth into that of a route which leads to the same place. */
function loginOf(address: string, drafts: readonly Draft[]): { value: string; login: Draft } {
  if (!URL.canParse(address)) throw new Refusal('the address of its forwardAuth is not a URL');
  const { hostname, port, protocol, pathname, search, username } = new URL(address);
  const servers = (host: string): { login: Draft; route: Route }[] =>
    drafts
      .flatMap((login) => login.routes.map((route) => ({ login, route })))
      .filter(({ route }) => [host, wildcardOver(host)].includes(route.host))
      .filter(({ route }) => `${pathname}/`.startsWith(`${route.path}/`))
      .sort((a, b) => b.route.path.length - a.route.path.length);
  const named = drafts.filter((one) => namesOf(one).includes(hostname));
  const wanted = Number(port || (protocol === 'https:' ? 443 : 80));
  const hosts = named.length === 1 ? (named[0]?.routes.map(({ host }) => host) ?? []) : [];
  for (const host of named.length === 0 && port === '' ? [hostname] : hosts) {
    const [first, ...others] = servers(host);
    if (first === undefined || username !== '' || host.startsWith('*')) continue;
    const { login, route } = first;
    const isSame =
      login === named[0] && (route.port ?? 80) === wanted && !(login.strips && route.path);
    // Until the login has its route, another service would answer, perhaps with 200.
    const isSole = login.isRouted || others.every((one) => one.login === login);
    if (isSole && (named.length === 0 || isSame)) return { value: host + pathname + search, login };
  }
  throw new Refusal(
    `its login at ${hostname}:${wanted} needs a route to that port, on a host of its own and ` +
      'under a name that no other service has',
  );
}

function propose(
  draft: Draft,
  all: readonly Site[],
  drafts: readonly Draft[],
): Pick<Suggestion, 'Labels' | 'Notes'> {
  const { sites, name } = draft;
  const model = sites.find(({ path }) => path !== '') ?? sites[0];
  if (model === undefined) throw new Refusal('');
  for (const site of sites) {
    const names = differences(model, site).map((setting) => setting.name);
    if (names.length === 0) continue;
    const who =
      site.router === model.router ? 'the entry points of router' : `routers ${model.router} and`;
    throw new Refusal(
      `${who} ${site.router} differ in ${names.join(', ')}, and a service has one set of options`,
    );
  }
  const Notes = sites.flatMap((site) => [...checkRivals(draft, site, all, drafts), ...site.notes]);
  checkClaims(draft, drafts);
  const byRank = [...sites].sort((a, b) => a.rank - b.rank);
  const routes = new Map(byRank.map((site) => [keyOf(site), `${keyOf(site)}:${site.port}`]));
  const options = new Map([[settings.route, [...routes.values()].join(',')], ...model.options]);
  const isPlain = (key: string): boolean => sites.some((it) => it.isPlain && keyOf(it) === key);
  if ([...routes.keys()].every(isPlain))
    Notes.push('a route redirects HTTP to HTTPS, unless you add shoal.route.http=serve');
  if (model.path === '') options.delete(routeStrip);
  if (options.has(routeUsers)) {
    options.set(routeUsers, `${name}_users`);
    Notes.unshift(`first create the secret: shoal secret create ${name}_users FILE`);
  }
  if (options.has(routeAuth)) {
    const { value, login } = loginOf(options.get(routeAuth) ?? '', drafts);
    options.set(routeAuth, value);
    if (!login.isRouted && login !== draft) Notes.unshift(`first move the login, ${login.name}`);
  }
  const Labels = Object.fromEntries([...options].map(([setting, value]) => [setting.name, value]));
  try {
    for (const setting of settingsOn('service')) read(Labels, setting);
  } catch (error) {
    throw new Refusal(messageOf(error));
  }
  return { Labels, Notes };
}

function texts(all: readonly string[]): string[] {
  return [...new Set(all)].filter((text) => text !== '').map((text) => printable(text));
}

/** `files` are Traefik's configuration files. Returns a reason if no service can get a proposal. */
export function suggestRoutes(
  specs: readonly ServiceSpecJson[],
  files: readonly Keys[],
): Suggestion[] | string {
  const traefik = readTraefik(specs, files);
  if (typeof traefik === 'string') return printable(traefik);
  const { sites, leftOut } = readRouters(traefik);
  let drafts = specs.map((spec) => draftOf(spec, sites));
  const refusals = new Map<string, string>();
  const proposals = new Map<string, ReturnType<typeof propose>>();
  // A refusal takes away routes that other proposals may rely on.
  for (let known = -1; known < refusals.size;) {
    known = refusals.size;
    proposals.clear();
    for (const draft of drafts.filter((one) => !one.isRouted && !refusals.has(one.name))) {
      try {
        proposals.set(draft.name, propose(draft, sites, drafts));
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        refusals.set(draft.name, error.message);
      }
    }
    drafts = drafts.map((one) => (refusals.has(one.name) ? { ...one, routes: [] } : one));
  }
  const log = hasSection(traefik.keys, 'accesslog') ? { [settings.routeLog.name]: 'true' } : {};
  const unseen = readsContainers(traefik.keys)
    ? 'check that no container outside a service has a router for these hosts'
    : '';
  return drafts.flatMap(({ name: Service, stack: Stack, isRouted, sites: moved }): Suggestion[] => {
    const own = sites.filter(({ service }) => service === Service);
    const left = [
      ...own.flatMap(({ router, problems, ruleProblem = '' }) =>
        texts([...problems, ruleProblem]).map((text) => `router ${router}: ${text}`),
      ),
      ...leftOut.flatMap(([service, text]) => (service === Service ? [text] : [])),
    ];
    if (own.length + left.length === 0) return [];
    const proposal = proposals.get(Service);
    if (proposal === undefined) {
      const Reasons = texts(
        isRouted ? ['it has routes already'] : [refusals.get(Service) ?? '', ...left],
      );
      return [{ Service, Stack, Labels: {}, Reasons, Missing: [], Notes: [] }];
    }
    const Missing = texts([...left, ...moved.flatMap(({ missing }) => missing)]);
    const Labels = { ...proposal.Labels, ...log };
    return [
      { Service, Stack, Labels, Reasons: [], Missing, Notes: texts([...proposal.Notes, unseen]) },
    ];
  });
}
