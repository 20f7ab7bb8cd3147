/** Lists what each router serves to the public, and the options that a route would need for it. */
import { messageOf } from '#lib/errors';
import { type Setting, settings } from '#model/settings/table';
import { parseRoute } from '#model/settings/types/route';
import { entriesOf } from '#model/settings/values';
import { below, hasSection, isTrue, type Keys, named, otherKeys } from './keys.ts';
import { type Effects, effectsOf } from './middlewares.ts';
import { type Match, parseRule } from './rule.ts';
import {
  type Definitions,
  definitions,
  type EntryPoint,
  qualified,
  type Source,
  type Traefik,
} from './traefik.ts';

/** One alternative of a router's rule on one public entry point. */
export interface Site extends Pick<Effects, 'missing' | 'notes' | 'problems'> {
  readonly router: string;
  readonly service: string | undefined;
  readonly match: Match;
  readonly path: string;
  readonly port: string;
  /** Among the routers of one `listener`, the highest gets a request. */
  readonly rank: number;
  readonly listener: string;
  readonly isPlain: boolean;
  readonly options: ReadonlyMap<Setting, string>;
  /** Why the rule is not a route. `problems` has the other obstacles. */
  readonly ruleProblem: string | undefined;
}

export interface Routers {
  readonly sites: readonly Site[];
  /** Pairs of a service and something of it that has no equivalent. */
  readonly leftOut: readonly (readonly [string | undefined, string])[];
}

interface Router {
  readonly name: string;
  readonly keys: Keys;
  readonly source: Source;
}

const routerKeys =
  /^(rule|rulesyntax|entrypoints|middlewares|service|priority|(tls|observability)(\..*)?)$/;
const balancerKeys =
  /^loadbalancer\.(server\.(port|scheme)|passhostheader|serverstransport|strategy|(sticky|healthcheck|responseforwarding)\b.*)$/;
const v1Keys = /^([^.]+\.)?(frontend\.|port$)/;

/** Adds the effects of the Traefik service behind a router, and returns the port of the tasks. */
function addTarget({ keys, source }: Router, to: Effects): string {
  const own = named(source.keys, 'http.services');
  const sole = own.size === 1 ? [...own.keys()][0] : undefined;
  const [id = ''] = qualified(keys.get('service') ?? sole, source.provider);
  const [name = '', provider] = id.split('@');
  const target = provider === source.provider ? own.get(name) : undefined;
  const port = target?.get('loadbalancer.server.port');
  if (target === undefined || port === undefined) {
    const isForeign = id !== '' && target === undefined;
    to.problems.push(
      isForeign ? `it leads to ${id}, not to these tasks` : 'no label names its port',
    );
    return '';
  }
  to.problems.push(...otherKeys(target, balancerKeys).map((key) => `routes lack ${key}`));
  const balancer = below(target, 'loadbalancer');
  const scheme = balancer.get('server.scheme')?.toLowerCase() ?? 'http';
  if (scheme !== 'http') to.options.set(settings.routeProtocol, scheme);
  if (scheme === 'https') to.notes.push('a route does not verify the certificate of the tasks');
  if (hasSection(balancer, 'sticky')) {
    to.options.set(settings.affinity, 'client');
    to.notes.push('a client keeps its task by its address, not by a cookie');
  }
  if (hasSection(balancer, 'healthcheck'))
    to.missing.push("Traefik's health check: use --health-http");
  if (balancer.has('serverstransport')) to.missing.push('the settings of its serversTransport');
  if (!isTrue(balancer.get('passhostheader') ?? 'true'))
    to.missing.push("a route always passes the client's Host");
  return port;
}

/** The default options always count, because Traefik falls back to them if routers disagree. */
function addTlsOptions(chosen: readonly string[], defined: Definitions, to: Effects): void {
  const others = chosen.filter((id) => !id.startsWith('default@'));
  for (const id of defined.has('default@file') ? ['default@file', ...others] : others) {
    const keys = defined.get(id);
    if (keys && !hasSection(keys, 'clientauth')) to.missing.push(`the TLS options ${id}`);
    else
      to.problems.push(`the TLS options ${id} may ask for client certificates, which routes lack`);
  }
}

function ruleProblemOf({ host, extra }: Match, path: string): string | undefined {
  if (extra !== undefined) return `its rule has ${extra}, and a route has only a host and a path`;
  if (host === '') return 'its rule names no host';
  try {
    return parseRoute(host + path).path === path ? undefined : 'a route cannot have its path';
  } catch (error) {
    return messageOf(error);
  }
}

function sitesOf(
  router: Router,
  rule: string,
  to: Effects,
  listener: string,
  isPlain: boolean,
): Site[] {
  const { name, keys, source } = router;
  const port = addTarget(router, to);
  const strange = otherKeys(
    below(source.keys, 'http'),
    /^(routers|services|middlewares|serverstransports)\./,
  );
  to.problems.push(
    ...[...otherKeys(keys, routerKeys), ...strange].map((key) => `${key} is unknown`),
  );
  const headers = [...to.headers].map(([header, value]) => `${header}: ${value}`.trim());
  if (headers.length > 0) to.options.set(settings.routeHeaders, headers.sort().join(' | '));
  const rank = Number(keys.get('priority')) || Buffer.byteLength(rule);
  return parseRule(rule).map((match) => {
    const path = match.prefix.replace(/\/$/, '');
    const [options, problems] = [new Map(to.options), [...to.problems]];
    const [first] = to.stripped?.filter((it) => it.startsWith(path) || path.startsWith(it)) ?? [];
    if (first?.replace(/\/$/, '') === path) options.set(settings.routeStrip, 'true');
    else if (first !== undefined) problems.push('it strips another prefix than its own path');
    const ruleProblem = ruleProblemOf(match, path);
    const { missing, notes } = to;
    const place = { match, path, port, rank, listener, isPlain, ruleProblem };
    return { router: name, service: source.service, ...place, options, problems, missing, notes };
  });
}

/** Stands for a rule that is unknown: it cannot be read, and its length outranks other rules. */
const unknownRule = '?'.repeat(2_000);

function ruleOf({ keys, source }: Router, traefik: Traefik): string | undefined {
  const template = traefik.keys.get(`providers.${source.provider}.defaultrule`);
  const name = (source.service ?? '').replace(/[^a-z\d]+/gi, '-');
  const filled = template?.replace(/\{\{ ?normalize \.Name ?\}\}/g, name);
  return keys.get('rule') ?? (filled?.includes('{{') ? unknownRule : filled);
}

export function readRouters(traefik: Traefik): Routers {
  const middlewares = definitions(traefik, 'http.middlewares');
  const tlsOptions = definitions(traefik, 'tls.options');
  const all = [...traefik.entryPoints.keys()];
  const open = all.filter((it) => traefik.entryPoints.get(it)?.publicPort !== undefined);
  const defaults = all.filter((it) => isTrue(traefik.entryPoints.get(it)?.keys.get('asdefault')));
  const onEntryPoint = (router: Router, rule: string, at: string, point: EntryPoint): Site[] => {
    const { keys, source } = router;
    const isTls = hasSection(keys, 'tls') || hasSection(point.keys, 'http.tls');
    const lists = [point.keys.get('http.middlewares'), keys.get('middlewares')];
    const to = effectsOf(
      lists.flatMap((list) => qualified(list, source.provider)),
      middlewares,
    );
    const isPlain = !isTls && point.publicPort === 80;
    // A route redirects to HTTPS by itself.
    if (isPlain && (to.redirectsToHttps || hasSection(point.keys, 'http.redirections'))) return [];
    const chosen = `${keys.get('tls.options') ?? ''},${point.keys.get('http.tls.options') ?? ''}`;
    if (!isPlain) addTlsOptions(qualified(chosen, source.provider), tlsOptions, to);
    if (point.isBehindBalancer && to.options.has(settings.routeAllow)) {
      to.problems.push(
        "its allow list relies on the PROXY protocol; a route would see the balancer's address",
      );
    }
    return sitesOf(router, rule, to, `${at} ${isTls}`, isPlain);
  };
  const sites: Site[] = [];
  const leftOut: [string | undefined, string][] = [];
  for (const source of traefik.sources) {
    const leave = (text: string): number => leftOut.push([source.service, text]);
    const has = (pattern: RegExp): boolean =>
      [...source.keys.keys()].some((key) => pattern.test(key));
    if (has(v1Keys))
      leave('it has labels of Traefik v1, and this command reads those of v2 and v3');
    if (source.ignored !== undefined) {
      if (has(/\.routers\./)) leave(`Traefik ignores labels with routers: ${source.ignored}`);
      continue;
    }
    if (has(/^(tcp|udp)\.routers\./)) leave('routes have no TCP or UDP: publish a port instead');
    for (const [name, keys] of named(source.keys, 'http.routers')) {
      const rule = ruleOf({ name, keys, source }, traefik);
      if (rule === undefined) leave(`router ${name} has no rule; its name may be misspelt`);
      const given = entriesOf(keys.get('entrypoints')?.toLowerCase());
      for (const at of [given, defaults, open, all].find((list) => list.length > 0) ?? []) {
        const point = traefik.entryPoints.get(at);
        if (point?.publicPort === undefined) {
          leave(`router ${name}: Traefik does not publish the entry point ${at} as port 80 or 443`);
        } else if (rule !== undefined)
          sites.push(...onEntryPoint({ name, keys, source }, rule, at, point));
      }
    }
  }
  return { sites, leftOut };
}
