import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServiceSpec } from '#proto/gen/swarm';
import { keptProtections, lostProtections } from './lost-protections.ts';
import { lostProtectionWarnings } from './named-routes.ts';
import { protectionSettings } from './options.ts';

const [allow, deny] = ['shoal.route.allow', 'shoal.route.deny-paths'];

function opened(label: string, before: string, after: string): string[] {
  return lostProtections({ [label]: before }, { [label]: after }).map(({ text }) => text);
}

test('lost protections: each protection is removed, or added → named only if removed', () => {
  for (const { name } of protectionSettings) {
    const lost = [{ label: name, text: `${name} is removed` }];
    assert.deepEqual(lostProtections({ [name]: 'x' }, {}), lost);
    assert.deepEqual(lostProtections({}, { [name]: '0.0.0.0/0' }), []);
  }
});

test('lost protections: other denied paths → those that no new one covers', () => {
  assert.deepEqual(opened(deny, '/metrics,/admin', '/metrics'), ['/admin is no longer denied']);
  assert.deepEqual(opened(deny, '/admin', '/admin/x,/adm'), ['/admin is no longer denied']);
  assert.deepEqual(opened(deny, '/Admin/,/api/keys,/a b', '/api, /admin'), []);
});

test('lost protections: other blocks → those with an address that was not admitted', () => {
  assert.deepEqual(opened(allow, '192.0.2.0/24', '0.0.0.0/0'), ['0.0.0.0/0 is now admitted']);
  assert.deepEqual(opened(allow, '0.0.0.0/0', '10.0.0.1,::1'), ['::1/128 is now admitted']);
  assert.deepEqual(opened(allow, '10.0.0.0/25,10.0.0.128/25,x', '10.0.0.0/24'), []);
  assert.equal(opened(allow, '10.0.0.0/25,10.0.0.0/25', '10.0.0.0/24').length, 1);
});

test('lost protections: warnings → one for removed labels, one for the rest, one for the last route', () => {
  const spec = (labels: Record<string, string>): ServiceSpec =>
    ServiceSpec.create({ annotations: { name: 'web', labels, indices: [] } });
  const route = { 'shoal.route': 'a.test:80' };
  const before = spec({ ...route, [allow]: '::1', [deny]: '/a,/b,/c' });
  assert.deepEqual(lostProtectionWarnings(spec({ ...route, [deny]: '/c' }), before), [
    'the routes are no longer protected by shoal.route.allow',
    'the routes are less protected: /a is no longer denied, /b is no longer denied',
  ]);
  assert.deepEqual(lostProtectionWarnings(spec({}), before), [
    `removing the last route also removes ${allow} and ${deny}: a new route would be public`,
  ]);
  assert.deepEqual(lostProtectionWarnings(spec({}), spec(route)), []);
});

test('kept protections: a failed update has changed one → what it has opened closes again', () => {
  for (const [label, before, now, kept] of [
    [allow, '192.0.2.1', '0.0.0.0/0', '192.0.2.1'],
    [allow, '0.0.0.0/0', '192.0.2.1', '192.0.2.1'],
    [allow, '10.0.0.0/8,::1', '10.1.0.0/16,192.0.2.1', '10.1.0.0/16'],
    [allow, '192.0.2.1', '192.0.2.2', '192.0.2.2'],
    [deny, '/a', '/b', '/a,/b'],
    ['shoal.route.limit', '100/m', '5/s', '100/m'],
    ['shoal.route.limit', '5/s', '100/m', '100/m'],
  ] as const) {
    assert.deepEqual(keptProtections({ [label]: now }, { [label]: before }), { [label]: kept });
  }
});
