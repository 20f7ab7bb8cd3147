import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Loose } from '#services/daemon/api/testing/harness';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { loadCompose } from '#services/shared/compose/load';
import { stackSpecs } from '#services/shared/compose/specs/stack-specs';
import { plan, planHandovers } from './plan.ts';
import type { Finding, Situation } from './types.ts';

const declared =
  'data: , other: , fixed: {name: s_data}, slots: {name: "s_{{.Task.Slot}}_part"}, ' +
  'saved: {name: s_data, labels: {shoal.backup.schedule: "@daily"}}, ' +
  'share: {driver_opts: {type: nfs}}, old: {external: true, name: shop_data}';

function specsOf(services: string, stack = 's'): readonly ServiceSpecJson[] {
  if (services === '') return [];
  const text = `services: {${services}}\nvolumes: {${declared}}`;
  const outside = { variable: () => undefined, resolvePath: String, readFile: () => assert.fail() };
  return stackSpecs(stack, loadCompose([{ name: 'f', text }], outside)).services;
}

const nodes: Loose[] = ['a', 'b'].map((ID) => ({
  ID,
  Spec: {},
  Status: {},
  Description: { Hostname: ID },
}));
const volumeOn = (NodeID: string, Name = 's_data'): Loose => ({ NodeID, Name });
const taskOn = (NodeID: string, ServiceID = 's_db'): Loose => ({ NodeID, ServiceID });

function findings(before: string, after: string, more: Partial<Situation> = {}): Finding[] {
  const running: Loose[] = specsOf(before).map((Spec) => ({ ID: Spec.Name, Spec }));
  const situation = {
    ...{ running, wanted: specsOf(after), prunes: true, externalVolumes: ['shop_data'] },
    ...{
      nodes,
      foreign: [],
      volumes: [volumeOn('a'), volumeOn('a', 's_2_part')],
      knowsAllVolumes: true,
    },
    tasks: running.map(({ ID }) => taskOn('a', ID)),
    ...more,
  };
  return plan({
    ...situation,
    takers: planHandovers(situation, situation).map(({ to }) => to.Name),
  });
}

const db = (mount = 'data:/d', deploy = '', name = 'db'): string =>
  `${name}: {image: pg, volumes: ["${mount}"], deploy: {${deploy}}}`;
const web = (route: string, labels = '', name = 'web'): string =>
  `${name}: {image: app, deploy: {labels: {shoal.route: "${route}", ${labels}}}}`;
const on = (node: string): string => `placement: {constraints: [node.hostname==${node}]}`;
const store = db('data:/d', '', 'store');
const idle = 'x: {image: x}';
const worker = 'w: {image: pg, command: work, volumes: ["data:/d"]}';
const pair = (first = '', second = first): string =>
  `${db('other:/d', first)}, w: {image: w, volumes: ["other:/d"], deploy: {${second}}}`;
const together = 'shoal.volumes.together: "true"';
const uploads = (name: string, label = '', mount = 'data:/d'): string =>
  db(mount, `labels: {shoal.route: a.test, ${label}}`, name);
const login = 'shoal.route.users: staff';
const denied = 'shoal.route.deny-paths: /x';
const split = { volumes: [volumeOn('a'), volumeOn('b')] };

/** A kind ends in `!` if the finding refuses. */
const edits: readonly (readonly [string, string, string, string, Partial<Situation>?])[] = [
  ['a volume is renamed', db(), db('other:/d'), 'data-left'],
  ['its key is renamed, and it keeps its name', db(), db('fixed:/d/'), ''],
  ['no node has the renamed volume', db('other:/d'), db(), ''],
  ['a node may have it', db('other:/d'), db(), 'data-left', { knowsAllVolumes: false }],
  ['a mount moves', db(), db('data:/e'), 'data-left'],
  ['a mount goes', db(), 'db: {image: pg}', 'data-left'],
  ['a folder changes', db('/srv/a:/d', on('a')), db('/srv/b:/d', on('a')), 'data-left'],
  ['its paths get another spelling', db('/srv/a:/d/e'), db('/srv//b/.././a/:/d//e'), ''],
  ['so, and it becomes read-only', db('/srv/a:/d'), db('/srv//a/:/d/:ro'), ''],
  [
    'a second database spells the folder otherwise',
    db('/srv/a:/d', on('a')),
    `${db('/srv/a:/d', on('a'))}, ${db('/srv//a:/d', on('a'), 'copy')}`,
    'data-shared',
  ],
  ['a folder becomes read-only', db('/srv/a:/d'), db('/srv/a:/d:ro'), ''],
  ['a service is pinned to its folder', db('/srv/a:/d'), db('/srv/a:/d', on('a')), ''],
  ['it is pinned elsewhere', db('/srv/a:/d'), db('/srv/a:/d', on('b')), 'data-left'],
  ['a new folder on any node', idle, `${idle}, ${db('/srv/a:/d')}`, ''],
  ['configuration and logs go', db('/srv/a:/etc/pg", "/srv/b:/var/log/pg'), 'db: {image: pg}', ''],
  ['replicas share their configuration', '', db('/srv/a:/etc/pg', 'replicas: 2'), ''],
  ['replicas share a folder', '', db('/srv/a:/d', 'replicas: 2'), 'data-split'],
  ['that folder is on a share', '', db('/srv/a:/d', 'replicas: 2'), '', { shares: ['/srv/a'] }],
  [
    'configuration goes in which its node has found data',
    db('/srv/a:/etc/pg'),
    'db: {image: pg}',
    'data-left',
    {
      tasks: [
        { ...taskOn('a'), Status: { ContainerStatus: { FolderKinds: { '/srv/a': 'data' } } } },
      ],
    },
  ],
  ['a new socket', idle, `${idle}, ${db('/var/run/docker.sock:/s')}`, ''],
  ['a database is renamed', db(), store, ''],
  ['it is renamed without --prune', db(), store, 'leftover data-shared!', { prunes: false }],
  [
    'the leftover has no replicas',
    db('data:/d', 'replicas: 0'),
    store,
    'leftover',
    { prunes: false },
  ],
  ['it is renamed with its volume', db(), db('other:/d', '', 'store'), 'data-left'],
  ['it is copied', db(), `${db()}, ${store}`, 'data-shared'],
  ['a worker joins', db(), `${db()}, ${worker}`, ''],
  ['both start on a new volume', '', pair(), ''],
  ['both start on a folder', '', pair().replaceAll('other', '/srv/a'), 'data-split'],
  ['only one is pinned', '', pair('', on('a')), 'data-split'],
  ['both are pinned to one node', '', pair(on('a')), ''],
  ['each is pinned to its own', '', pair(on('a'), on('b')), ''],
  ['both stay as they are', pair(), pair(), ''],
  [
    'a worker goes, and the other is renamed',
    `${db()}, ${worker.replace(':/d', ':/w')}, ${idle}`,
    `${store}, ${idle}`,
    '',
  ],
  [
    'a worker goes that has its own copy',
    `${db()}, ${worker}`,
    db(),
    'data-left',
    { ...split, tasks: [taskOn('a'), taskOn('b', 's_w')] },
  ],
  ['a service is pinned away from an unused copy', db(), db('data:/d', on('a')), '', split],
  ['a service with a folder is renamed', db('/srv/a:/d'), db('/srv/a:/d', '', 'store'), ''],
  [
    'replicas on one node are renamed',
    db('data:/d', 'replicas: 2'),
    db('data:/d', 'replicas: 2', 'store'),
    'data-split',
    { tasks: [taskOn('a'), taskOn('a')] },
  ],
  [
    'a worker stays, and the other is renamed and moves its mount',
    `${db()}, ${worker}`,
    `${db('data:/e', '', 'store')}, ${worker}`,
    'data-left',
  ],
  [
    'a service with a folder gets a volume of its node',
    db('/srv/a:/e'),
    db('/srv/a:/e", "data:/d'),
    '',
  ],
  [
    'it gets one of another node',
    db('/srv/a:/e'),
    db('/srv/a:/e", "data:/d'),
    'data-left',
    { volumes: [volumeOn('b')] },
  ],
  ['a worker goes', `${db()}, ${worker}`, db(), ''],
  [
    'another stack has the volume',
    idle,
    `${idle}, ${db()}`,
    'data-shared',
    { foreign: specsOf(db('fixed:/d'), 't') },
  ],
  ['a second replica', db(), db('data:/d', 'replicas: 2'), 'data-split'],
  ['autoscaling', db(), db('data:/d', 'labels: {shoal.scale.max: 2}'), 'data-split'],
  ['replicas that stay together', db(), db('data:/d', `replicas: 2, labels: {${together}}`), ''],
  [
    'replicas with a cache',
    db(),
    db('data:/d', 'replicas: 2, labels: {shoal.volumes.shared: /d}'),
    '',
  ],
  ['replicas with a share', db('share:/d'), db('share:/d', 'replicas: 2'), ''],
  ['split replicas stay', db('data:/d', 'replicas: 2'), db('data:/d', 'replicas: 2'), '', split],
  ['one of them goes', db('data:/d', 'replicas: 2'), db(), 'data-left', split],
  [
    'a replica with its own volume goes',
    db('slots:/d', 'replicas: 2'),
    db('slots:/d'),
    'data-left',
  ],
  ['an external volume is missing', idle, `${idle}, ${db('old:/d')}`, 'volume-missing'],
  ['a schedule goes', db('saved:/d'), db(), 'backup-lost'],
  ['a schedule goes from a copy', db('saved:/d', 'labels: {shoal-stack.copy: c1}'), db(), ''],
  [
    "another project's file",
    `${db()}, ${web('a.test')}`,
    idle,
    'stack-replaced data-left route-lost',
  ],
  ['another host', web('a.test'), web('b.test'), 'route-lost'],
  ['a wildcard covers the host', web('x.a.test'), web('*.a.test'), ''],
  ['a routed service is renamed', web('a.test'), web('a.test', '', 'site'), ''],
  [
    'so, without --prune',
    web('a.test'),
    web('a.test', '', 'site'),
    'leftover leftover!',
    { prunes: false },
  ],
  ['so, and loses its login', web('a.test', login), web('a.test', '', 'site'), 'protection-lost'],
  [
    'so, with a folder that it no longer shares',
    uploads('web', together, '/srv/a:/d'),
    uploads('site', '', '/srv/a:/d'),
    'route-gap',
  ],
  ['so, with a volume', uploads('web'), uploads('site'), 'route-gap'],
  ['so, with one that it can share', uploads('web', together), uploads('site', together), ''],
  [
    'a path leaves the login',
    web('a.test', login),
    `${web('a.test', login)}, ${web('a.test/x', '', 'x')}`,
    'protection-lost',
  ],
  [
    'a denied path gets a service with a login',
    web('a.test', denied),
    `${web('a.test')}, ${web('a.test/x', login, 'x')}`,
    '',
  ],
  [
    'so, without a login',
    web('a.test', denied),
    `${web('a.test')}, ${web('a.test/x', '', 'x')}`,
    'protection-lost',
  ],
];

for (const [title, before, after, kinds, more] of edits) {
  test(`plan: ${title} → ${kinds || 'no finding'}`, () => {
    const found = findings(before, after, more).map(
      ({ Kind, Refuses }) => Kind + (Refuses ? '!' : ''),
    );
    assert.equal(found.join(' '), kinds);
  });
}

test('plan: a volume is renamed or missing → the remedy has the name to write', () => {
  const both = { volumes: [volumeOn('a'), volumeOn('a', 's_other')] };
  assert.match(findings(db('other:/d'), db(), both)[0]?.Remedy ?? '', /^Go on if volume s_data/);
  assert.match(
    findings(db(), db('other:/d'))[0]?.Remedy ?? '',
    /name: "\$\{COMPOSE_PROJECT_NAME\?\}_data"/,
  );
  assert.match(findings(idle, `${idle}, ${db('old:/d')}`)[0]?.Remedy ?? '', /"name: s_data"/);
});

test('plan: a service gets another folder → the remedy allows that this one has the data', () => {
  const [finding] = findings(db('/srv/wrong:/d'), db('/srv/a:/d'));
  assert.match(finding?.Remedy ?? '', /^Go on if folder \/srv\/a has .* mount folder \/srv\/wrong/);
});
