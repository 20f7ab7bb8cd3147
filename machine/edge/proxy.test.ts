import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { bitsOf, ipBlockHas } from '#lib/ip/ip-block';
import { fallbackHosts } from '#model/edge/fallback';
import { RouteOptions } from '#proto/gen/shoal';
import { accept } from './accept.ts';
import { bundleOf } from './certificates.ts';
import { commandsFor } from './commands.ts';
import { freshLayout, type Layout, nextLayout } from './layout.ts';
import { parseProcesses } from './master.ts';
import { hexPrefixes } from './option-entries.ts';
import { Program } from './program.ts';
import { backendOf, certificateFor, desiredOf, routeOf } from './testing/samples.ts';
import type { EdgeRoute } from './types.ts';

const features = { hasIdleClose: true, hasWebSocketOption: true, hasPoolNames: true };
const certificates = new Map<string, string>();
const nothing = { ...desiredOf([]), certificates };
const empty = freshLayout(nothing);
const seeded = { seed: 1, numRuns: 50 };

test('accept: syntax in any text → left out with a problem, the rest is served', () => {
  const good = routeOf('good.test', [backendOf('t')]);
  for (const mark of [';', '\n', '\r', ' ', '\t', '\\', '"', '#', '%', '<<', '\0', 'é', ':']) {
    const text = (start: string): string => `${start}${mark}evil`;
    const cases = [
      desiredOf([routeOf(text('a'))]),
      desiredOf([routeOf(text('a/b'))]),
      desiredOf([routeOf('a', [backendOf(text('t'))])]),
      desiredOf([routeOf('a', [backendOf('t', { address: text('10.0.0.1') })])]),
      desiredOf([routeOf('a', [backendOf('t', { source: text('10.0.0.1') })])]),
      desiredOf([], { challenges: new Map([[text('a'), 'b']]) }),
      desiredOf([], { challenges: new Map([['a', text('b')]]) }),
      desiredOf([], { trustedProxies: [text('10.0.0.0/8')] }),
    ];
    for (const desired of cases) {
      const { problems, ...rest } = accept({ ...desired, routes: [...desired.routes, good] }, true);
      assert.equal(problems.length, 1);
      assert.doesNotMatch(JSON.stringify([rest, [...rest.challenges]]), /evil/);
      assert.deepEqual(rest.routes.at(-1), good);
    }
  }
});

test('accept: syntax in an option, or a login without Lua → the route is closed', () => {
  const digest = 'A'.repeat(64);
  const cases = [';', '\n', ' ', '\\', '"', '#', '\0'].flatMap((mark): Partial<RouteOptions>[] => [
    { allow: [`10.0.0.0/8${mark}evil`] },
    { denyPaths: [`/a${mark}evil`] },
    { users: [{ name: 'a', digest: `${digest}${mark}evil` }] },
    { users: [{ name: `a\r${mark}evil`, digest }] },
    { authHost: `a${mark}evil`, authPath: '/' },
    { authHost: 'a', authPath: `/${mark}evil` },
    { authHeaders: [`a${mark}evil`] },
    { headers: { Server: `a\r${mark}evil` } },
    { canonical: `a${mark}evil` },
  ]);
  const closedBy = (given: Partial<RouteOptions>, hasLua: boolean): string => {
    const route = routeOf('a', [backendOf('t')], { options: RouteOptions.create(given) });
    const { problems, routes } = accept(desiredOf([route], { usersKey: 'key' }), hasLua);
    assert.deepEqual(routes, [
      routeOf('a', [], { options: RouteOptions.create({ isClosed: true }) }),
    ]);
    return problems.map(({ message }) => message).join();
  };
  for (const given of cases)
    assert.match(closedBy(given, true), /"a" is closed: its option \S+ is/);
  assert.match(closedBy({ authHost: 'a', authPath: '/' }, false), /needs HAProxy 2.6/);
});

test('allow list: any block → its prefixes match its addresses, and no others', async () => {
  const bits = fc.bigInt({ min: 0n, max: 2n ** 128n - 1n });
  const check = (family: 4 | 6, length: number, base: bigint, flipped: number): void => {
    const [width, prefix] = [bitsOf(family), length % (bitsOf(family) + 1)];
    const address = BigInt.asUintN(width, base);
    const block = {
      family,
      prefix,
      first: (address >> BigInt(width - prefix)) << BigInt(width - prefix),
    };
    const near = Math.min(width - 1, Math.max(0, width - prefix + flipped));
    for (const value of [address, address ^ (1n << BigInt(near))]) {
      const key = `${width / 4}:${value
        .toString(16)
        .toUpperCase()
        .padStart(width / 4, '0')}`;
      const isMatch = hexPrefixes(block).some((one) => key.startsWith(one));
      assert.equal(isMatch, ipBlockHas(block, { family, value }));
    }
  };
  const family = fc.constantFrom<4 | 6>(4, 6);
  await fc.assert(
    fc.property(family, fc.nat(128), bits, fc.integer({ min: -2, max: 1 }), check),
    seeded,
  );
});

test('layout: any history → routes keep their slots and take no used or blocked one', async () => {
  const history = fc.array(fc.subarray(['a', 'b', 'c', 'd', 'e', 'f']), { minLength: 5 });
  const check = (steps: string[][]): void => {
    let served: Layout = {
      ...empty,
      slots: { ...empty.slots, plain: { first: 0, count: 6, next: 0 } },
    };
    for (const hosts of steps) {
      const routes = hosts.map((host) => routeOf(host, [], { mayRepeat: false }));
      const next = nextLayout({ ...nothing, routes }, served, [2]);
      assert.equal(
        next === undefined,
        new Set([...hosts, ...[...served.pools.values()].map(({ route }) => route)]).size > 5,
      );
      if (next === undefined) continue;
      const used = new Set([2, ...[...served.pools.values()].map(({ slot }) => slot)]);
      for (const [key, { slot }] of next.pools) {
        if (served.pools.has(key)) assert.equal(slot, served.pools.get(key)?.slot);
        else assert.ok(slot < 6 && !used.has(slot));
        used.add(slot);
      }
      served = next;
    }
  };
  await fc.assert(fc.property(history, check), seeded);
});

test('commands: two tasks swap their weights → one rises before the other falls', () => {
  const [served, next] = [1, 0].map((weight) => {
    const backends = [backendOf('blue', { weight }), backendOf('green', { weight: 1 - weight })];
    return freshLayout({ ...nothing, routes: [routeOf('a', backends)] });
  }) as [Layout, Layout];
  const rest = { retired: new Set<string>(), pems: new Map<string, string>(), features };
  assert.deepEqual(
    commandsFor({ served, next, ...rest }).map(({ line }) => line.replace(/:\S+/, '')),
    ['green weight 1', 'blue weight 0'].flatMap((change) =>
      (['young-plain', 'safe-plain'] as const).map(
        (kind) => `set server r${empty.slots[kind].first}/${change}`,
      ),
    ),
  );
  assert.deepEqual(commandsFor({ served, next: served, ...rest }), []);
});

test('layout: h2c, TLS, the opt-out and the fallback → no slot that shares connections', () => {
  const kindsOf = (host: string, rest?: Partial<EdgeRoute>): string[] => {
    const { pools } = freshLayout({ ...nothing, routes: [routeOf(host, [], rest)] });
    return [...pools.values()].map(({ kind }) => kind);
  };
  assert.deepEqual(kindsOf('a'), ['young-plain', 'safe-plain']);
  assert.deepEqual(kindsOf('a', { isH2c: true }), ['plain']);
  assert.deepEqual(kindsOf('a', { options: RouteOptions.create({ isTls: true }) }), ['plain']);
  assert.deepEqual(kindsOf('a', { mayRepeat: false }), ['plain']);
  assert.deepEqual(kindsOf(fallbackHosts.http), ['plain']);
  assert.deepEqual(kindsOf(fallbackHosts.https), ['plain', 'tcp']);
});

test('layout: the options of a held route change → the slots of waiting requests get the next task', async () => {
  const hold = { taskId: 'old', waitMs: 1_000, awaitedIds: ['db'] };
  type Change = Record<'compress' | 'mayRepeat' | 'isH2c', boolean>;
  const change = fc.record({
    compress: fc.boolean(),
    mayRepeat: fc.boolean(),
    isH2c: fc.boolean(),
  });
  const wantedOf = ({ compress, ...rest }: Change, isHeld: boolean) => {
    const options = RouteOptions.create({ compress });
    const route = routeOf('a', isHeld ? [] : [backendOf('next')], { ...rest, options });
    const holds = new Map([[route.owner, 'hold']]);
    return { ...nothing, routes: [isHeld ? { ...route, hold } : route], holds };
  };
  const slotsOf = ({ pools }: Layout): number[] => [...pools.values()].map(({ slot }) => slot);
  const property = fc.property(fc.array(change, { minLength: 1 }), change, (changes, last) => {
    let served = empty;
    const [chosen, watched] = [new Set<number>(), new Set<string>()];
    for (const one of changes) {
      const next = must(nextLayout(wantedOf(one, true), served, []), 'slots are free');
      const rest = { retired: new Set<string>(), pems: new Map<string, string>(), features };
      const lines = commandsFor({ served, next, ...rest }).map(({ line }) => line);
      assert.doesNotMatch(lines.join(';'), /map routes\.map .*add map node\.map r\d/);
      served = next;
      for (const slot of slotsOf(served)) chosen.add(slot);
      watched.add(served.maps['routes.map'].get('a:/')?.split(':')[0] ?? '');
      for (const slot of watched) assert.equal(served.maps['node.map'].get(slot), 'hold');
    }
    const released = must(nextLayout(wantedOf(last, false), served, []), 'slots are free');
    assert.ok([...chosen].every((slot) => slotsOf(released).includes(slot)));
    assert.ok([...released.pools.values()].every(({ servers }) => servers.size === 1));
    assert.ok(![...released.maps['node.map'].values()].includes('hold'));
    const { size } = freshLayout(wantedOf(last, false)).pools;
    assert.equal(nextLayout(wantedOf(last, false), released, [])?.pools.size, size);
  });
  await fc.assert(property, seeded);
});

test('bundle: CRLF and text around the blocks → the clean bundle; a wrong key → refused', () => {
  const { chain, key } = certificateFor('a.test');
  const dirty = (pem: string): string => `note\n\n${pem}\nshow info\n`.replaceAll('\n', '\r\n');
  assert.equal(bundleOf({ chain: dirty(chain), key: dirty(key) }), chain + key);
  assert.throws(() => bundleOf({ chain, key: certificateFor('b').key }), /another certificate/);
  assert.throws(() => bundleOf({ chain: key, key }), /no certificate/);
});

test('processes: with or without the column of HAProxy 2.4 → reloads and workers', () => {
  const texts = [
    '#<PID> <type> <reloads>\n7 master 3 [failed: 1]\n# workers\n9 worker 0\n8 worker 1\n',
    '#<PID> <type> <relative PID> <reloads>\n7 master 0 3\n9 worker 1 0\n8 worker [was: 1] 1\n',
  ];
  for (const text of texts) assert.deepEqual(parseProcesses(text), { reloads: 3, workers: [9, 8] });
});

test('program: missing or too old → the error says what to install', async () => {
  const run = async (): Promise<{ code: number; stdout: string; stderr: string }> => ({
    code: 0,
    stdout: 'HA-Proxy version 2.2.9-2 2023/04/10',
    stderr: '',
  });
  await assert.rejects(new Program([], run).require(false), /apt-get install haproxy/);
  await assert.rejects(new Program([process.execPath], run).require(false), /2.2.9 is too old/);
});
