/** Reads the sentences of Docker Engines and of daemons up to version 0.4.0, which send no codes. */

import type { Damage } from '#lib/restic/types';
import type { Lack, LackCode } from './lacks.ts';

/** The first match counts, and its group is the subject. */
const lackSentences: readonly (readonly [RegExp, LackCode])[] = [
  [/^Without veth/, 'no-veth'],
  [/none starts/, 'no-isolation'],
  [/no container starts/, 'no-namespaces'],
  [/^Without VXLAN/, 'no-vxlan'],
  [/^Without nftables number/, 'no-numgen'],
  [/^Without nftables address/, 'no-nat'],
  [/^Without nftables masq/, 'no-masquerade'],
  [/^Without nftables hash/, 'no-hash'],
  [/^Without the (?:deletion of tracked|program conntrack)/, 'no-conntrack'],
  [/^Without macvlan/, 'no-macvlan'],
  [/^Without nftables for IPv6/, 'no-ipv6-rules'],
  [/^Without IPv6/, 'no-ipv6'],
  [/^Without SCTP/, 'no-sctp'],
  [/^Without WireGuard/, 'no-wireguard'],
  [/^The firewall chain (.*?) ?drops/, 'firewall-drops'],
  [/^Published port (\S+) is not answered/, 'port-in-use'],
  [/^Port (\S+) does not lead to the swarm's routes/, 'edge-port-in-use'],
  [/^Containers here do not reach those of node (.+?): nothing answers /, 'silent-tunnel'],
  [/^Containers here do not reach/, 'other-family'],
  [/^Routes do not reach tasks of encrypted networks: node (.+?) does not /, 'silent-wireguard'],
  [/^The same holds for /, 'more-nodes'],
  [/^packets to .* are lost/i, 'lost-packets'],
];

/** Sentences have no ids, so the subject of a silence is the hostname of the other node. */
export function legacyLack(message: string): Lack {
  for (const [sentence, code] of lackSentences) {
    const match = sentence.exec(message);
    if (match !== null) return { code, subject: match[1] ?? '', peerId: '', message };
  }
  return { code: 'other', subject: message.split(': ', 1)[0] ?? message, peerId: '', message };
}

const refusalSentences = [
  [/page not found/, 'unknown-path'],
  [/no such image/i, 'no-image'],
  [/is being removed/, 'being-removed'],
  [/is not being drained/, 'not-drained'],
  [/only updates to Labels are allowed/, 'other-data'],
  [/out of sequence/, 'out-of-sequence'],
] as const;

export function legacyRefusal(message: string): string | undefined {
  return refusalSentences.find(([sentence]) => sentence.test(message))?.[1];
}

const damagePhrases = new Map<string, Damage['kind']>([
  ['earlier backups lack data', 'lost'],
  ['files are missing', 'missing'],
  ['files have the wrong content', 'corrupt'],
]);

/** The damage of a repository, from the error of an upload or download. */
export function legacyDamage(message: string): Omit<Damage, 'files'> | undefined {
  const sentence = /backup target \S+: the repository is damaged: ([^;]*); run "[^"]*" \((.*)\)$/s;
  const [, phrase = '', detail = ''] = sentence.exec(message) ?? [];
  const kind = damagePhrases.get(phrase);
  return kind && { kind, detail };
}
