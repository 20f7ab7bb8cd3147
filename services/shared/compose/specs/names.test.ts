import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerNameLabel, linksLabel } from '#model/network/compose-names';
import { renderProject } from '../render.ts';
import { loadProject } from '../testing/compose-project.ts';
import { type StackSpecs, stackSpecs } from './stack-specs.ts';

function read(text: string): StackSpecs & { readonly warnings: string } {
  const loaded = loadProject({ files: { 'c.yml': text } }, 'c.yml');
  const specs = stackSpecs('s', loaded);
  const again = loadProject({ files: { 'c.yml': renderProject(loaded.project) } }, 'c.yml');
  assert.deepEqual(stackSpecs('s', again), specs, 'stack config prints the same stack');
  return { ...specs, warnings: loaded.warnings.join('\n') };
}

test('container_name and links → labels of the service, and the same tasks as without them', () => {
  const file = (more: string): string => `services: {a: {image: a, ${more}}, db: {image: a}}`;
  const keys = 'container_name: shop.a, links: [db, "db:store"], external_links: ["old:sql"]';
  const { services, warnings } = read(file(keys));
  const { Labels = {} } = services[0] ?? {};
  assert.deepEqual(
    [Labels[containerNameLabel], Labels[linksLabel], warnings],
    ['shop.a', 'db=s_db,store=s_db,sql=old', ''],
  );
  const tasksOf = (all: StackSpecs['services']): unknown => all.map((one) => one.TaskTemplate);
  assert.deepEqual(tasksOf(services), tasksOf(read(file('')).services));
});

test('names that cannot work → left out with a warning, and the file still deploys', () => {
  const cases: readonly (readonly [string, RegExp, string?])[] = [
    ['container_name: "a b"', /line 1: services.a.container_name is ignored: it is not a name/],
    ['container_name: [x]', /container_name is ignored/],
    ['container_name: DB', /container_name is ignored because the service db has that name/],
    ['links: [nope]', /links is ignored for nope, which is not in the stack/],
    ['links: [db], networks: [n]', /for db, which shares no network with it/],
    ['links: ["db:a,b=c"]', /links\[0\] is ignored: it is not NAME or NAME:ALIAS/],
    ['links: {db: x}', /links is ignored/],
    ['links: ["db:x", "a:X"]', /links\[1\] is ignored: an earlier link/, 'x=s_db'],
  ];
  for (const [keys, warning, links] of cases) {
    const { services, warnings } = read(
      `services: {a: {image: a, ${keys}}, db: {image: a}}\nnetworks: {n: {}}`,
    );
    const { Labels = {} } = services[0] ?? {};
    assert.match(warnings, warning);
    assert.deepEqual([Labels[containerNameLabel], Labels[linksLabel]], [undefined, links], keys);
  }
});

test('dots in the keys of services and networks → dashes in the swarm, and the key as alias', () => {
  const { services, networks, warnings } = read(`networks: {my.net: {}}
services:
  search.indexer: {image: a, networks: [my.net]}
  web: {image: a, networks: [my.net], depends_on: [search.indexer], links: ["search.indexer:i"]}`);
  const [indexer, web] = services;
  assert.deepEqual([indexer?.Name, networks[0]?.Name], ['s_search-indexer', 's_my-net']);
  assert.deepEqual(indexer?.TaskTemplate.Networks, [
    { Target: 's_my-net', Aliases: ['search.indexer'] },
  ]);
  assert.equal(web?.Labels?.['shoal.depends-on'], 's_search-indexer:started');
  assert.equal(web?.Labels?.[linksLabel], 'i=s_search-indexer');
  assert.match(warnings, /line 3: services.search.indexer has a dash for each dot/);
  assert.throws(() => read('services:\n  a.b: {image: a}\n  a-b: {image: a}'), {
    message: 'c.yml, line 2: services.a.b becomes a-b, as another key does: rename one',
  });
});

test('driver: bridge → an overlay without the options of the bridge, and a warning', () => {
  const { networks, warnings } = read(`services: {a: {image: a}}
networks:
  default:
    driver: bridge
    internal: true
    driver_opts: {com.docker.network.driver.mtu: 1500}`);
  const { Driver, Options, Internal } = networks[0] ?? {};
  assert.deepEqual([Driver, Options, Internal], ['overlay', undefined, true]);
  assert.match(warnings, /line 4: networks.default.driver is ignored: .* an overlay\n.*line 6: /);
});

test('tags of YAML → !!merge merges, and other scalars stay as they are written', () => {
  const { services } = read(`x-common: &common {image: a}
services:
  a:
    !!merge <<: *common
    environment: {DAY: !!timestamp 2020-01-02, N: !!int 010}`);
  const { Image, Env } = services[0]?.TaskTemplate.ContainerSpec ?? {};
  assert.deepEqual([Image, Env], ['a:latest', ['DAY=2020-01-02', 'N=010']]);
});

test('two services with one container_name → the first keeps it, with a warning', () => {
  const { services, warnings } = read(
    'services: {a: {image: a, container_name: x}, b: {image: a, container_name: X}}',
  );
  assert.deepEqual(
    services.map(({ Labels = {} }) => Labels[containerNameLabel]),
    ['x', undefined],
  );
  assert.match(warnings, /b.container_name is ignored because the service a has that name/);
});
