/** The commands that take a running worker from one layout to the next. */
import {
  certificateFile,
  certificateLine,
  certificateList,
  type Features,
  serverArguments,
} from './config.ts';
import { type Layout, type MapFile, mapFiles, type Pool, serversOf } from './layout.ts';
import { slotName, slotOf } from './slots.ts';

export interface Command {
  readonly line: string;
  /** Lines that follow the command. They may contain a key, so errors do not show them. */
  readonly payload?: string;
  /** Matches the answer of a success. Without it, a success has no answer. */
  readonly success?: RegExp;
  /** It removes what a request that is under way may be about to look up. */
  readonly isLate?: boolean;
}

export interface Change {
  readonly served: Layout;
  readonly next: Layout;
  /** The servers, as `SLOT/SERVER`, that are removed and not yet deleted. */
  readonly retired: { has(server: string): boolean };
  /** The content of each certificate that differs in `next`, by host. */
  readonly pems: ReadonlyMap<string, string>;
  readonly features: Features;
}

/** HAProxy 2.4 needs this to add and delete servers. Later versions accept it. */
const experimental = 'experimental-mode on;';
/** A line must fit into one buffer of HAProxy. */
const batchBytesMax = 16_384;

/** HAProxy compares about this many entries in a second, which is what a reload takes. */
const comparisonsMax = 10_000_000;

/** HAProxy searches a whole map for each entry that it changes or removes, and serves less meanwhile. */
export function isReloadCheaper(served: Layout, next: Layout): boolean {
  return mapFiles.some((file) => {
    const [before, after] = [served.maps[file], next.maps[file]];
    const searches = [...before].filter(([key, value]) => after.get(key) !== value).length;
    return searches * Math.max(before.size, after.size) > comparisonsMax;
  });
}

/** Adds before it removes, so that each route has a server and a certificate at every step. */
export function commandsFor(change: Change): Command[] {
  const { served, next } = change;
  const before = serversOf(served);
  const after = serversOf(next);
  // A slot that is given up keeps its servers, because a request that waits for a login has chosen it.
  const slots = new Set<number | undefined>([...next.pools.values()].map(({ slot }) => slot));
  const removals = (...files: readonly MapFile[]): Command[] =>
    batched(
      files.flatMap((file) =>
        gone(served.maps[file], next.maps[file]).map((key) => `del map ${file} ${key}`),
      ),
    );
  const puts = (file: MapFile, isWanted: (key: string) => boolean): Command[] => {
    const entries = [...next.maps[file]].filter(([key]) => isWanted(key));
    return batched(putEntries(file, served.maps[file], entries));
  };
  const late = [
    ...removals('previews.map', 'options.map', 'prefixes.map'),
    ...gone(served.certificates, next.certificates).flatMap(deleteCertificate),
  ];
  const reweighted = (isWanted: (from: number, to: number) => boolean): Command[] =>
    [...after]
      .filter(([server, weight]) => isWanted(before.get(server) ?? weight, weight))
      .map(([server, weight]) => setWeight(server, weight));
  return [
    ...[...next.pools.values()].flatMap((pool) => addServers(pool, before, change)),
    ...reweighted((from, to) => to > from),
    ...[...next.certificates].flatMap(([host, digest]) =>
      served.certificates.get(host) === digest ? [] : putCertificate(host, change),
    ),
    // A held route may get another slot, which has no server.
    ...puts('node.map', (key) => isHold('node.map', key)),
    ...mapFiles.flatMap((file) => puts(file, (key) => !isHold(file, key))),
    ...removals('challenges.map', 'node.map', 'routes.map'),
    ...reweighted((from, to) => to < from),
    ...gone(before, after)
      .filter((server) => slots.has(slotOf(server)))
      .map((server) => ({ line: maintenance(server) })),
    ...late.map((command) => ({ ...command, isLate: true })),
  ];
}

function isHold(file: MapFile, key: string): boolean {
  return file === 'node.map' && slotOf(key) !== undefined;
}

/** Joins commands that have no answer. */
function batched(lines: readonly string[]): Command[] {
  const batches: string[] = [];
  for (const line of lines) {
    const last = batches.pop();
    if (last === undefined) batches.push(line);
    else if (last.length + line.length < batchBytesMax) batches.push(`${last};${line}`);
    else batches.push(last, line);
  }
  return batches.map((line) => ({ line }));
}

function maintenance(server: string): string {
  return `set server ${server} state maint`;
}

/** Fails while the server has a connection. */
export function deleteServer(server: string): Command {
  const line = `${maintenance(server)}; ${experimental} del server ${server}`;
  return { line, success: /Server deleted|No such server/ };
}

export function hasSucceeded({ success }: Command, answer: string): boolean {
  return success === undefined ? answer.trim() === '' : success.test(answer);
}

function addServers(
  { slot, kind, servers }: Pool,
  before: ReadonlyMap<string, number>,
  { retired, features }: Change,
): Command[] {
  return [...servers].flatMap(([name, weight]) => {
    const server = `${slotName(slot)}/${name}`;
    if (before.has(server)) return [];
    const line = `${experimental} add server ${server} ${serverArguments(name, weight, kind, features)}`;
    return [
      retired.has(server) ? setWeight(server, weight) : { line, success: /New server registered/ },
      { line: `set server ${server} state ready` },
    ];
  });
}

function setWeight(server: string, weight: number): Command {
  return { line: `set server ${server} weight ${weight}` };
}

function putCertificate(host: string, { served, pems }: Change): Command[] {
  const file = certificateFile(host);
  const update = [
    { line: `set ssl cert ${file}`, payload: pems.get(host) ?? '', success: /Transaction created/ },
    { line: `commit ssl cert ${file}`, success: /Success!/ },
  ];
  if (served.certificates.has(host)) return update;
  return [
    { line: `new ssl cert ${file}`, success: /New empty certificate store/ },
    ...update,
    {
      line: `add ssl crt-list ${certificateList}`,
      payload: certificateLine(host),
      success: /Success!/,
    },
  ];
}

function deleteCertificate(host: string): Command[] {
  const file = certificateFile(host);
  return [
    { line: `del ssl crt-list ${certificateList} ${file}`, success: /deleted in crtlist/ },
    { line: `del ssl cert ${file}`, success: /deleted!/ },
  ];
}

function putEntries(
  file: MapFile,
  before: ReadonlyMap<string, string>,
  after: readonly [string, string][],
): string[] {
  return after
    .filter(([key, value]) => before.get(key) !== value)
    .map(([key, value]) => `${before.has(key) ? 'set' : 'add'} map ${file} ${key} ${value}`);
}

function gone(before: ReadonlyMap<string, unknown>, after: ReadonlyMap<string, unknown>): string[] {
  return [...before.keys()].filter((key) => !after.has(key));
}
