/** Parses the output of `iptables-legacy -S`, the rules of table `filter`. Pure. */

import type { FirewallRule, FirewallTable, Verdict } from './verdict.ts';

const verdicts: ReadonlyMap<string, Verdict> = new Map([
  ['ACCEPT', { kind: 'accept' }],
  ['DROP', { kind: 'drop' }],
  ['REJECT', { kind: 'drop' }],
  ['RETURN', { kind: 'return' }],
]);

/** `program` printed the text; its name becomes part of the chains' names. */
export function parseIptables(text: string, program: string): FirewallTable {
  const lines = text.split('\n').map(wordsOf);
  const own = new Set(lines.flatMap(([option, name]) => (option === '-N' && name ? [name] : [])));
  const hooks = {
    FORWARD: new Map<string, 'accept' | 'drop'>(),
    INPUT: new Map<string, 'accept' | 'drop'>(),
    OUTPUT: new Map<string, 'accept' | 'drop'>(),
  };
  const chains = new Map<string, FirewallRule[]>();
  for (const [option, chain = '', ...rest] of lines) {
    if (option === '-P' && (chain === 'FORWARD' || chain === 'INPUT' || chain === 'OUTPUT')) {
      hooks[chain].set(chain, rest[0] === 'DROP' ? 'drop' : 'accept');
    }
    const rule = option === '-A' ? parseRule(rest, own) : undefined;
    if (rule !== undefined) chains.getOrInsertComputed(chain, () => []).push(rule);
  }
  return {
    name: program,
    forwarding: hooks.FORWARD,
    input: hooks.INPUT,
    output: hooks.OUTPUT,
    chains,
  };
}

/** Modules whose options are conditions of their own, or none. */
const plainModules = new Set(['comment', 'tcp', 'udp', 'multiport', 'conntrack', 'state']);
const nftNames = {
  '-p': 'meta l4proto',
  '--sport': 'th sport',
  '--dport': 'th dport',
  '--dports': 'th dport',
  '--ctstate': 'ct state',
  '--state': 'ct state',
} as const;

/** `NEW,RELATED` and `80,1000:2000` as nftables writes them. */
function listOf(value: string): string {
  return `{ ${value.toLowerCase().replaceAll(':', '-').split(',').join(', ')} }`;
}

/** Undefined for a target that does not end the packet's path, such as LOG. */
function parseRule(words: readonly string[], own: ReadonlySet<string>): FirewallRule | undefined {
  let inLinks: readonly string[] | undefined;
  let outLinks: readonly string[] | undefined;
  const conditions: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const [word, value = ''] = [words[at], words[at + 1]];
    switch (word) {
      case '-i':
        inLinks = [patternOf(value)];
        at += 1;
        break;
      case '-o':
        outLinks = [patternOf(value)];
        at += 1;
        break;
      case '-s':
      case '-d':
        conditions.push(`${addressField(word, value)} ${value}`);
        at += 1;
        break;
      case '--comment':
        at += 1;
        break;
      case '-m':
        // The options of these modules say it all.
        if (!plainModules.has(value)) conditions.push(`match ${value}`);
        at += 1;
        break;
      case '-p':
      case '--sport':
      case '--dport':
      case '--dports':
      case '--ctstate':
      case '--state':
        conditions.push(`${nftNames[word]} ${listOf(value)}`);
        at += 1;
        break;
      // What follows belongs to the target.
      case '-j':
      case '-g': {
        const way = word === '-j' ? ('jump' as const) : ('goto' as const);
        const verdict = own.has(value) ? { kind: way, target: value } : verdicts.get(value);
        if (verdict === undefined) return undefined;
        const isConditional = conditions.length > 0;
        return { inLinks, outLinks, isConditional, conditions: conditions.join(' '), verdict };
      }
      case '!':
        // A negated condition is a condition, too. Skip its words: alone, they mean the opposite.
        conditions.push(negated(value, words[at + 2] ?? ''));
        at += 2;
        break;
      default:
        conditions.push(word ?? '');
    }
  }
  return undefined;
}

function addressField(option: '-s' | '-d', address: string): string {
  return `${address.includes(':') ? 'ip6' : 'ip'} ${option === '-s' ? 'saddr' : 'daddr'}`;
}

function negated(option: string, value: string): string {
  const isAddress = option === '-s' || option === '-d';
  return isAddress ? `${addressField(option, value)} != ${value}` : `not ${option}`;
}

function patternOf(name: string): string {
  return name.replace(/\+$/, '*');
}

/** Comments are quoted, with backslashes before quotes. */
export function wordsOf(line: string): string[] {
  return [...line.matchAll(/"((?:[^"\\]|\\.)*)"|(\S+)/g)].map(
    ([, quoted, plain]) => quoted ?? plain ?? '',
  );
}
