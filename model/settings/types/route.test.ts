import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import { parseRoute, type Route, routeKey } from './route.ts';

test('route: spellings of a route → host in lower-case ASCII, path without its last slash', () => {
  const cases: readonly (readonly [string, string, string, number?])[] = [
    ['shop.example.com', 'shop.example.com', ''],
    ['Shop.Example.COM.:8080', 'shop.example.com', '', 8080],
    ['shop.example.com/', 'shop.example.com', ''],
    ['shop.example.com/Api/v1.2/:65535', 'shop.example.com', '/Api/v1.2', 65_535],
    ['*.example.com/a', '*.example.com', '/a'],
    ['Bücher.example', 'xn--bcher-kva.example', ''],
    ['bu\u0308cher.example', 'xn--bcher-kva.example', ''],
    ['*.bücher.example', '*.xn--bcher-kva.example', ''],
    ['localhost', 'localhost', ''],
    ['cafe:80', 'cafe', '', 80],
    ['1.2.3.4.example.com/.well-known', '1.2.3.4.example.com', '/.well-known'],
    ['a.test/.shoaling', 'a.test', '/.shoaling'],
  ];
  for (const [text, host, path, port] of cases) {
    assert.deepEqual(parseRoute(text), { host, path, port }, text);
  }
});

test('route: a mistake → an error that names it', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['https://shop.example.com', /leave out https:\/\//],
    ['shop.example.com:8080/api', /the port of the tasks comes last/],
    ['/api', /no host/],
    [':80', /no host/],
    ['10.0.0.1:80', /not an IP address/],
    ['[::1]:80', /not an IP address/],
    ['2001:db8::1', /not an IP address/],
    ['１０.０.０.１', /not an IP address/],
    ['my_shop.example.com', /not "_"/],
    ['a.test b.test', /a comma separates routes/],
    ['a.test;b.test', /not ";"/],
    ['a.test\nb.test', /not U\+000A/],
    ['ü@a.test', /not U\+00FC/],
    ['a..test', /two dots/],
    ['-a.test', /hyphen/],
    ['a.*.test', /\* can only be the whole first part/],
    ['*', /\* can only be the whole first part/],
    ['*.com', /two parts or more/],
    [`${'a'.repeat(64)}.test`, /64 characters, 63 are allowed/],
    [`${'a.'.repeat(125)}test`, /…" is not a route: the host has 254 characters/],
    [`a.test/${'p'.repeat(200)}`, /201 characters, 200 are allowed/],
    ['a.test/api/*', /leave out the \*/],
    ['a.test/a?b=1', /not "\?"/],
    ['a.test/a%2fb', /not "%"/],
    ['a.test/a/../b', /cannot contain/],
    ['a.test//', /cannot contain/],
    ['a.test/.shoal/health', /reserved for health checks/],
    ['a.test/.well-known/acme-challenge', /reserved for the challenges/],
    ['a.test:0', /from 1 to 65535/],
    ['a.test:65536', /from 1 to 65535/],
    ['a.test:', /from 1 to 65535/],
    ['a.test:80:8080', /write HOST\[\/PATH\]\[:PORT\]/],
  ];
  for (const [text, reason] of cases) assert.throws(() => parseRoute(text), reason, text);
});

function accepted(text: string): Route | undefined {
  try {
    return parseRoute(text);
  } catch (error) {
    assert.match(String(error), /^Error: ".*" is not a route: [^\n]+$/s);
    return undefined;
  }
}

test('route: any character anywhere → refused, or a key of safe characters that parses to itself', async () => {
  const inserted = fc.oneof(
    fc.constantFrom(...' \t\r\n\0;#\\\'"$%{}<>,/:.*@?\u212a\uff0f\uff1b\u3002\u00ad\u200b'),
    fc.string({ unit: 'binary', maxLength: 2 }),
  );
  const bases = fc.constantFrom('*.shop.test/a/b:80', 'bü.test', 'x');
  await fc.assert(
    fc.property(bases, fc.nat(20), inserted, (base, at, piece) => {
      const route = accepted(base.slice(0, at) + piece + base.slice(at));
      if (route === undefined) return;
      const key = routeKey(route);
      assert.match(key, /^(\*\.)?[a-z0-9][-.a-z0-9]*(\/[-._~a-zA-Z0-9]+)*$/);
      assert.deepEqual(parseRoute(key), { ...route, port: undefined });
    }),
    { seed: 1, numRuns: runs(3_000) },
  );
});
