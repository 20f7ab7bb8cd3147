import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Loose } from '#services/daemon/api/testing/harness';
import { loadCompose } from '#services/shared/compose/load';
import { stackSpecs } from '#services/shared/compose/specs/stack-specs';
import { requestGaps } from './request-gaps.ts';

/** The warnings of a deployment that changes each `vN` in the text. */
function warningsOf(services: string, volumes = ''): string[] {
  const outside = { variable: () => undefined, resolvePath: String, readFile: () => assert.fail() };
  const [old = [], next = []] = ['v1', 'v2'].map((version) => {
    const text = `services: {${services}}\nvolumes: {${volumes}}`.replaceAll('vN', version);
    return stackSpecs('s', loadCompose([{ name: 'f', text }], outside)).services;
  });
  const changes = next.map((after, at): Loose => ({ before: { Spec: old[at] }, after }));
  return requestGaps(next, changes).map(({ Text, Remedy }) => `${Text}. ${Remedy}`);
}

const nginx = (more = ''): string =>
  `nginx: {image: nginx, deploy: {labels: {shoal.route: "a.test:80"}}, ${more}}`;
const front = nginx('depends_on: [web]');
const changed = (name: string, more = ''): string => `${name}: {image: "app:vN", ${more}}`;
const chain = `${front}, web: {image: app, depends_on: [db]}, db: {image: pg}`;

const cases: readonly (readonly [string, string, RegExp?])[] = [
  ['the route depends on it', `${front}, ${changed('web')}`],
  [
    'the route depends on nothing',
    `${nginx()}, ${changed('web')}`,
    /^requests to a.test fail while s_web is replaced, if they need it. Add "depends_on: \[web\]" to nginx/,
  ],
  [
    'a service behind the route only names it',
    `${front}, web: {image: app, environment: [DB_HOST=db]}, ${changed('db', 'ports: ["5432:5432"]')}`,
    /s_db is replaced, because s_web uses it. Add "depends_on: \[db\]" to web\. .*hold-routes: "false"/,
  ],
  ['nothing mentions it', `${chain}, ${changed('cache')}`, /s_cache is replaced, if they need it/],
  ['it has clients of its own', `${chain}, ${changed('mqtt', 'ports: ["1883:1883"]')}`],
  ['a worker', `${chain}, ${changed('worker', 'depends_on: [db]')}`],
  [
    'a worker with the image of the routed service',
    `${changed('web', 'deploy: {labels: {shoal.route: "a.test:80"}}')}, ${changed('worker')}`,
  ],
  ['a migration', `${nginx()}, ${changed('migrate', 'restart: "no"')}`],
  ['it keeps its tasks', `${nginx()}, web: {image: app, deploy: {labels: {a: vN}}}`],
  ['another replica serves', `${nginx()}, ${changed('web', 'deploy: {replicas: 2}')}`],
  [
    'a label says that no request needs it',
    `${nginx()}, ${changed('web', 'deploy: {labels: {shoal.hold-routes: "false"}}')}`,
  ],
  [
    'nginx has looked up its address',
    `${front}, ${changed('web', 'deploy: {endpoint_mode: dnsrr}')}`,
    /fail once s_web has a new address, unless s_nginx looks .* Remove "endpoint_mode: dnsrr" from web/,
  ],
];

for (const [situation, services, expected] of cases) {
  test(`a changed service: ${situation} → ${expected ? 'a warning' : 'no warning'}`, () => {
    const found = warningsOf(services);
    assert.equal(found.length, expected ? 1 : 0, found.join('\n'));
    if (expected) assert.match(found[0] ?? '', expected);
  });
}

test('a changed service: only the labels of its backups → no warning', () => {
  const services = `${nginx()}, db: {image: pg, volumes: ["d:/d"]}`;
  const labelled = (name: string): string[] => warningsOf(services, `d: {labels: {${name}: vN}}`);
  assert.deepEqual([labelled('shoal.backup.target').length, labelled('other').length], [0, 1]);
});
