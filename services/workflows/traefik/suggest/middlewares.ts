/** Translates Traefik's middlewares to options. What it does not know counts as a protection. */
import { blockAround, formatIpBlock } from '#lib/ip/ip-block';
import { parseDurationMs } from '#lib/text/duration';
import { type Setting, settings } from '#model/settings/table';
import {
  burstSeconds,
  headerValuePattern,
  responseHeaders,
} from '#model/settings/types/route-options';
import { entriesOf } from '#model/settings/values';
import { below, isTrue, type Keys, otherKeys } from './keys.ts';
import { type Definitions, qualified } from './traefik.ts';

/** What the middlewares of a router do together. */
export interface Effects {
  /** `auth` still has Traefik's address, and `users` the name of the middleware. */
  readonly options: Map<Setting, string>;
  readonly headers: Map<string, string>;
  /** Why no route can stand in for the router. */
  readonly problems: string[];
  /** What a route lacks, without being less protected. */
  readonly missing: string[];
  readonly notes: string[];
  stripped?: readonly string[];
  redirectsToHttps?: boolean;
}

interface Kind {
  /** The keys that `apply` handles, or that do not matter. */
  readonly known: RegExp;
  /** Returns a problem, which continues "middleware NAME". */
  readonly apply: (keys: Keys, to: Effects, name: string) => string | undefined;
}

/** Bounds chains that repeat or contain each other. */
const middlewaresMax = 100;

function set(to: Effects, setting: Setting, value: string): string | undefined {
  if ((to.options.get(setting) ?? value) !== value) return `needs a second ${setting.name}`;
  to.options.set(setting, value);
  return undefined;
}

const allow: Kind = {
  known: /^(sourcerange|rejectstatuscode)$/,
  apply: (keys, to) => {
    const blocks = entriesOf(keys.get('sourcerange')).map((text) => {
      const block = blockAround(text);
      return block === undefined ? text : formatIpBlock(block);
    });
    return set(to, settings.routeAllow, [...new Set(blocks)].sort().join(','));
  },
};

const basicauth: Kind = {
  known: /^(users|usersfile|realm|removeheader|headerfield)$/,
  apply: (keys, to, name) => {
    // An entry without a colon may be a part of a hash.
    const users = entriesOf(keys.get('users')).flatMap((it) => /^[^:${]+(?=:)/.exec(it) ?? []);
    if (keys.has('usersfile')) users.push(`the users in ${keys.get('usersfile')}`);
    to.notes.push(
      `the secret needs a line NAME:PASSWORD for ${users.join(', ') || 'each user'}; hashes do not work`,
    );
    if (!isTrue(keys.get('removeheader')))
      to.notes.push('the tasks get the user in X-Forwarded-User, and no Authorization header');
    const field = keys.get('headerfield') ?? 'X-Forwarded-User';
    if (field.toLowerCase() === 'x-forwarded-user') return set(to, settings.routeUsers, name);
    return `names the user in ${field}, which a client could then send; a route uses X-Forwarded-User`;
  },
};

const forwardauth: Kind = {
  known:
    /^(address|trustforwardheader|authre(sponse|quest)headers|addauthcookiestoresponse|maxresponsebodysize|tls\.insecureskipverify)$/,
  apply: (keys, to, name) => {
    if (to.stripped) return 'gets the stripped path, and the login of a route gets the whole one';
    if (keys.has('authrequestheaders'))
      to.missing.push(`${name} filters the headers for the login`);
    const headers = entriesOf(keys.get('authresponseheaders')).join(',');
    const problem = headers === '' ? undefined : set(to, settings.routeAuthHeaders, headers);
    return problem ?? set(to, settings.routeAuth, keys.get('address') ?? '');
  },
};

const ratelimit: Kind = {
  known: /^(average|period|burst)$/,
  apply: (keys, to) => {
    const period = keys.get('period') ?? '1s';
    const periodMs = parseDurationMs(/^\d+$/.test(period) ? `${period}s` : period);
    const perMinute = (Number(keys.get('average') ?? 0) * 60_000) / periodMs;
    if (perMinute === 0) return undefined;
    const burst = Number(keys.get('burst') ?? 1);
    const isPerSecond =
      periodMs <= 1_000 && Math.floor(perMinute / 60) * burstSeconds >= Math.max(1, burst);
    const allowed = isPerSecond ? Math.floor(perMinute / 60) * burstSeconds : Math.floor(perMinute);
    if (burst > allowed)
      to.missing.push(`bursts of ${burst} requests: raise the limit if a page needs them`);
    to.notes.push(`each node counts requests on its own, and allows bursts of ${allowed}`);
    const limit = isPerSecond ? `${Math.floor(perMinute / 60)}/s` : `${Math.floor(perMinute)}/m`;
    return set(to, settings.routeLimit, limit);
  },
};

/** The key, its header, and the value if the key is a switch. An earlier row wins. */
const headerKeys: readonly (readonly [string, string, string?])[] = [
  ['customframeoptionsvalue', 'X-Frame-Options'],
  ['framedeny', 'X-Frame-Options', 'DENY'],
  ['contenttypenosniff', 'X-Content-Type-Options', 'nosniff'],
  ['custombrowserxssvalue', 'X-XSS-Protection'],
  ['browserxssfilter', 'X-XSS-Protection', '1; mode=block'],
  ['contentsecuritypolicy', 'Content-Security-Policy'],
  ['contentsecuritypolicyreportonly', 'Content-Security-Policy-Report-Only'],
  ['referrerpolicy', 'Referrer-Policy'],
  ['permissionspolicy', 'Permissions-Policy'],
];

const headers: Kind = {
  known: new RegExp(
    `^(${headerKeys.map(([key]) => key).join('|')}|(sts|ssl|accesscontrol|customresponseheaders\\.).*|` +
      'forcestsheader|hostsproxyheaders|addvaryheader|featurepolicy|customrequestheaders\\.x-forwarded-proto)$',
  ),
  apply: (keys, to, name) => {
    const found: [string, string][] = [];
    for (const [key, header, fixed] of headerKeys) {
      const value = keys.get(key);
      if (fixed === undefined ? value : isTrue(value)) found.push([header, fixed ?? value ?? '']);
    }
    if (Number(keys.get('stsseconds')) > 0) {
      const words = ['includeSubDomains', 'preload'].filter((it) =>
        isTrue(keys.get(`sts${it.toLowerCase()}`)),
      );
      found.push([
        'Strict-Transport-Security',
        [`max-age=${keys.get('stsseconds')}`, ...words].join('; '),
      ]);
    }
    for (const [key, value] of below(keys, 'customresponseheaders')) {
      const header = responseHeaders.find((one) => one.toLowerCase() === key);
      if (header === undefined)
        to.missing.push(`${name} sets the header ${key}, which a route cannot set`);
      else found.push([header, value]);
    }
    const lost = [...keys.keys()].filter((key) => /^(accesscontrol|featurepolicy)/.test(key));
    if (lost.length > 0)
      to.missing.push(`${name} has ${lost.join(', ')}: let the application set them`);
    to.redirectsToHttps ||= isTrue(keys.get('sslredirect'));
    for (const [header, given] of found) {
      const value = given.split(/\s+/).join(' ').trim();
      if (!headerValuePattern.test(value))
        return `has a character in ${header} that a route refuses`;
      // The first middleware is the last to change the answer.
      if (!to.headers.has(header)) to.headers.set(header, value);
    }
    return undefined;
  },
};

const harmless: Kind = {
  known: /^/,
  apply: (_keys, to, name) =>
    void to.missing.push(`middleware ${name}: routes have no such option`),
};

const kinds: ReadonlyMap<string, Kind> = new Map(
  Object.entries<Kind>({
    ...{ ipallowlist: allow, ipwhitelist: allow, basicauth, forwardauth, ratelimit, headers },
    ...{ retry: harmless, circuitbreaker: harmless, errors: harmless, contenttype: harmless },
    compress: {
      known: /^/,
      apply: (_keys, to) => {
        to.notes.push(
          'compressed answers get a weak ETag, and HAProxy 2.6 delays compressed streams',
        );
        return set(to, settings.routeCompress, 'true');
      },
    },
    redirectscheme: {
      known: /^(scheme|permanent|port)$/,
      apply: (keys, to) => {
        const isHttps = keys.get('scheme') === 'https' && (keys.get('port') ?? '443') === '443';
        to.redirectsToHttps ||= isHttps;
        return isHttps ? undefined : 'redirects to another scheme or port than HTTPS on 443';
      },
    },
    stripprefix: {
      known: /^(prefixes|forceslash)$/,
      apply: (keys, to) => {
        if (to.stripped) return 'strips a second prefix';
        to.stripped = entriesOf(keys.get('prefixes'));
        return undefined;
      },
    },
  }),
);

function apply(name: string, keys: Keys, to: Effects): string | undefined {
  const [type = '', ...others] = new Set([...keys.keys()].map((key) => key.split('.')[0]));
  const kind = others.length === 0 ? kinds.get(type) : undefined;
  if (kind === undefined) return `is a ${[type, ...others].join(' and ')}, which routes lack`;
  const [unknown] = otherKeys(below(keys, type), kind.known);
  if (unknown !== undefined) return `has ${unknown}, which routes lack`;
  try {
    return kind.apply(below(keys, type), to, name);
  } catch {
    return 'has an invalid value';
  }
}

export function effectsOf(names: readonly string[], defined: Definitions): Effects {
  const to: Effects = {
    options: new Map(),
    headers: new Map(),
    problems: [],
    missing: [],
    notes: [],
  };
  const open = [...names];
  for (let count = 0; open.length > 0 && count < middlewaresMax; count++) {
    const name = open.shift() ?? '';
    const keys = defined.get(name);
    if (keys?.size === 1 && keys.has('chain.middlewares')) {
      open.unshift(
        ...qualified(keys.get('chain.middlewares'), name.split('@')[1] ?? '').slice(
          0,
          middlewaresMax,
        ),
      );
      continue;
    }
    const absent = defined.has(name) ? 'has definitions that differ' : 'has no visible definition';
    const problem = keys === undefined ? absent : apply(name, keys, to);
    if (problem !== undefined) to.problems.push(`middleware ${name} ${problem}`);
  }
  if (open.length > 0)
    to.problems.push(`it has more than ${middlewaresMax} middlewares, or a loop`);
  return to;
}
