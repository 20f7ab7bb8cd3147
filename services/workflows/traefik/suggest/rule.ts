/** Reads the rule of a Traefik router as a list of alternatives. */

/** It includes every request that the alternative matches, and no other unless it has `extra`. */
export interface Match {
  /** Empty if the rule names no single host. */
  readonly host: string;
  /** Texts that the host contains, if it is given by a pattern. */
  readonly hostParts: readonly string[];
  /** Traefik compares it as a text: `/a` also matches `/ab`. */
  readonly prefix: string;
  /** Names a condition that a route cannot have. */
  readonly extra?: string | undefined;
}

/** These bound the work for one rule: `&&` multiplies the alternatives. */
const ruleLengthMax = 2_000;
const matchesMax = 200;

const anything: Match = { host: '', hostParts: [], prefix: '' };

/** The literal start of a pattern and the labels at its end, in the syntax of v2 or v3. */
function partsOf(pattern: string): string[] {
  if (pattern.includes('|')) return [];
  const end = pattern.replace(/\$$/, '').split(/[^\w.\\-]/);
  const [, ...labels] = (end.at(-1) ?? '').toLowerCase().split(/\\?\./);
  // A quantifier may follow the last character.
  const start = /^\^?([a-z\d-]*)/.exec(pattern.toLowerCase())?.[1]?.slice(0, -1) ?? '';
  return [start, ...labels].filter((label) => /^[a-z\d-]+$/.test(label));
}

function matchOf(name: string, value: string): Match {
  const kind = name.toLowerCase();
  if (/^host(header)?$/.test(kind) && /^[\w.-]+$/.test(value)) {
    return { ...anything, host: value.toLowerCase().replace(/\.$/, '') };
  }
  if (kind.startsWith('host')) {
    return { ...anything, hostParts: partsOf(value), extra: 'a pattern of hosts' };
  }
  if (!/^path(prefix)?$/.test(kind)) return { ...anything, extra: name };
  // v2 has patterns in braces, and an escape may stand for any character.
  const [prefix = ''] = value.split(/[{%]/, 1);
  return { ...anything, prefix, extra: kind === 'path' || prefix !== value ? name : undefined };
}

export function isOverlapping(a: Match, b: Match): boolean {
  const fits = ({ host }: Match, other: Match): boolean =>
    host === '' ||
    (other.host ? other.host === host : other.hostParts.every((it) => host.includes(it)));
  const isNested = a.prefix.startsWith(b.prefix) || b.prefix.startsWith(a.prefix);
  return isNested && fits(a, b) && fits(b, a);
}

function both(left: readonly Match[], right: readonly Match[]): Match[] {
  const join = (a: Match, b: Match): Match => ({
    host: a.host || b.host,
    hostParts: [...a.hostParts, ...b.hostParts],
    prefix: a.prefix.length > b.prefix.length ? a.prefix : b.prefix,
    extra: a.extra ?? b.extra,
  });
  return left.flatMap((a) => right.filter((b) => isOverlapping(a, b)).map((b) => join(a, b)));
}

/** A rule that cannot be read may match any request. */
export function parseRule(rule: string): Match[] {
  const tokens = rule.slice(0, ruleLengthMax).match(/`[^`]*`|"[^"\\]*"|&&|\|\||\w+|\S/g) ?? [];
  let at = 0;
  let isValid = rule.length <= ruleLengthMax;
  const take = (token: string): boolean => tokens[at] === token && ++at > 0;
  const expect = (pattern: RegExp): string => {
    const token = tokens[at++] ?? '';
    isValid &&= pattern.test(token);
    return token;
  };
  const term = (): Match[] => {
    if (take('!')) {
      term();
      return [{ ...anything, extra: 'a negation' }];
    }
    const isGroup = tokens[at] === '(';
    const name = isGroup ? '' : expect(/^\w+$/);
    expect(/^\($/);
    const found = isGroup ? alternatives() : [];
    while (!isGroup && (found.length === 0 || take(','))) {
      found.push(matchOf(name, expect(/^[`"].+[`"]$/s).slice(1, -1)));
    }
    expect(/^\)$/);
    return found;
  };
  const alternatives = (): Match[] => {
    const all: Match[] = [];
    do {
      let found = term();
      while (isValid && take('&&')) {
        found = both(found, term());
        isValid &&= found.length <= matchesMax;
      }
      all.push(...found);
    } while (isValid && take('||'));
    return all;
  };
  const matches = alternatives();
  const isRead = isValid && at === tokens.length && matches.length <= matchesMax;
  return isRead ? matches : [{ ...anything, extra: 'a syntax that Shoal cannot read' }];
}
