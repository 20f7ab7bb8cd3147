/**
 * Reads the sentences of Docker Engines and of Shoal up to 0.4.0, which have no codes. No other file
 * may do that; `test/tidy/texts.ts` checks it. The texts are repeated here on purpose: they are what
 * those versions wrote, whatever this one writes.
 */
import type { Damage } from '#lib/restic/types';
import type { UpdateReason } from '#proto/gen/swarm';
import type { Lack, LackCode } from './lacks.ts';
import type { Reason, ReasonCode } from './sentences.ts';

/** The first that fits counts. Errors may quote anything, so patterns for their start come first. */
const taskPatterns: readonly (readonly [RegExp, ReasonCode])[] = [
  [/^no suitable node \(volume "[^"]*" is on node [^,]*, where it is being/, 'volume-in-operation'],
  [/^no suitable node \(volume "[^"]*" is on node [^,]*, where the task that/, 'volume-in-use'],
  [/^no suitable node \(volume "[^"]*" is on node [^,]*, /, 'volume-away'],
  [/^no suitable node/, 'no-node'],
  [/^starts with/, 'without-data'],
  [/^waiting for service [^\s,]+, which does not exist/, 'service-missing'],
  [/^waiting for service [^\s,]+, whose success is unknown/, 'service-result-unknown'],
  [/^waiting for service /, 'service-awaited'],
  [/^waiting for itself/, 'service-cycle'],
  [/^waiting for the node: /, 'node-unfit'],
  [/^waiting for the task to listen on [^:]*: it listens /, 'listens-elsewhere'],
  [/^waiting for the task to listen/, 'not-listening'],
  [/^task: exit code is not known: the container ended while/, 'machine-stopped'],
  [/unhealthy container/, 'unhealthy'],
  [/it used more memory than its limit/, 'out-of-memory'],
  [/^task: non-zero exit/, 'exited'],
  [/killed after its grace period/, 'killed'],
  [/^assigned node no longer meets constraints/, 'evicted'],
  [/executable file not found|exec: "|exec format error/, 'bad-command'],
  [/ cannot be started: /, 'not-started'],
  [/did not answer, and (another node )?may have the image/, 'image-away'],
  [/no such image|unauthorized|(^| )(pull|pulling|manifest|registry) /i, 'no-image'],
  [/^host port |port is already allocated|address already in use/, 'port-taken'],
];

/** Such a sentence names no node by its id. */
export function legacyTaskReason(err: string): Reason {
  const code = taskPatterns.find(([pattern]) => pattern.test(err))?.[1] ?? 'other';
  const [, service = ''] = /^waiting for service ([^\s,]+)/.exec(err) ?? [];
  const [head = ''] = err.split(': the task waits for its data; ', 1);
  const [, volume = '', hostname = '', obstacle = ''] =
    /^no suitable node \(volume "([^"]*)" is on node ([^,]*), (.*)\)/.exec(head) ?? [];
  return { code, service, volume, hostname, obstacle, oldTask: oldTaskIn(err) };
}

function oldTaskIn(err: string): NonNullable<Reason['oldTask']> {
  if (!err.startsWith('no suitable node')) return '';
  if (err.endsWith('; only the task that it replaces is in the way')) return 'in-the-way';
  return err.endsWith('; the task that it replaces was told to stop') ? 'stopping' : '';
}

/** Also finds the failed task in the message of an aborted release. */
export function legacyUpdateReason(message: string): UpdateReason {
  const note = '; old tasks were stopped first, because the new ones had no room beside them';
  const [summary = '', ...waits] = message.replace(note, '').split(/; (?=waiting for )/);
  const wait = waits.join('; ');
  const isForService = /^waiting for (service |itself)/.test(wait);
  return {
    summary,
    failedTaskId: / termination of task (\w+)/.exec(summary)?.[1] ?? '',
    hasStoppedFirst: message.includes(note),
    wait,
    waitCode: isForService ? legacyTaskReason(wait).code : wait && 'other',
  };
}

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

export function legacyRouteWaits(error = ''): boolean {
  return error.startsWith('waits behind the fallback: ');
}

export function legacyEdgeNodeIsDown(problem = ''): boolean {
  return problem === 'the node is down';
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
