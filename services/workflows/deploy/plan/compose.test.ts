/** The findings about names, fixed addresses and one-shots. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Loose } from '#services/daemon/api/testing/harness';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { loadCompose } from '#services/shared/compose/load';
import { stackSpecs } from '#services/shared/compose/specs/stack-specs';
import { dialledNames } from './dialled-names.ts';
import { plan } from './plan.ts';
import type { Finding, StackFiles } from './types.ts';

/** By stack: its services, each on a line of its own from line 2. */
type Swarm = Readonly<Record<string, readonly string[]>>;

function read(stack: string, services: readonly string[]) {
  const text = `services:\n${services.map((line) => `  ${line}\n`).join('')}
networks: {proxy: {external: true}, back: }
configs: {site: {content: "server {\\n proxy_pass http://api;\\n allow 172.20.0.5;\\n}"}}`;
  const outside = { variable: () => undefined, resolvePath: String, readFile: () => assert.fail() };
  const loaded = loadCompose([{ name: 'c.yml', text }], outside);
  const { services: wanted, configs } = stackSpecs(stack, loaded);
  return { wanted, files: { stack, loaded, configs } satisfies StackFiles };
}

function findings(swarm: Swarm, stack: string, services: readonly string[]): Finding[] {
  const networkNames = new Map<string, string>();
  const asStored = (spec: ServiceSpecJson): ServiceSpecJson => {
    const Networks = (spec.TaskTemplate.Networks ?? []).map((one) => {
      networkNames.set(`id-${one.Target}`, one.Target);
      return { ...one, Target: `id-${one.Target}` };
    });
    return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Networks } };
  };
  const all = Object.entries(swarm).map(([name, lines]) => read(name, lines));
  const stored = (isOwn: boolean): ServiceSpecJson[] =>
    all.flatMap(({ files, wanted }) =>
      (files.stack === stack) === isOwn ? wanted.map(asStored) : [],
    );
  const running: Loose[] = stored(true).map((Spec) => ({ ID: Spec.Name, Spec }));
  const shared = { networkNames, configs: all.flatMap(({ files }) => files.configs) };
  return plan({
    ...{ running, foreign: stored(false), shared, ...read(stack, services) },
    ...{ tasks: [], nodes: [], volumes: [], knowsAllVolumes: true },
    ...{ prunes: true, externalVolumes: [], takers: [] },
  });
}

function texts(swarm: Swarm, stack: string, services: readonly string[]): string[] {
  return findings(swarm, stack, services).map(({ Text }) => Text);
}

const both = 'networks: [default, proxy]';
const app = `app: {image: a, environment: {API_URL: "http://api:80"}, ${both}}`;
const api = `api: {image: a, ${both}}`;
const hiddenApi = 'api: {image: a, networks: [back]}';
const nginx = 'nginx: {image: n, configs: [site], networks: [proxy]}';
const labelled = `api: {image: a, deploy: {labels: {caddy.reverse_proxy: "api:80"}}, ${both}}`;
const traefik = 'traefik: {image: t, command: --entrypoints.web.address=:80, networks: [proxy]}';
const ownApi =
  'c.yml, line 2: services.app.environment.API_URL dials "api", which on network proxy';

test('names: a second copy behind one proxy, or a service that is shared on purpose → no finding', () => {
  assert.deepEqual(texts({ edge: [traefik], shop: [app, api] }, 'staging', [app, api]), []);
  assert.deepEqual(texts({ infra: [api] }, 'shop', [app]), []);
  assert.deepEqual(texts({ edge: [nginx] }, 'shop', [app, api]), []);
  const linked = app.replace('image: a', 'image: a, external_links: ["shop_api:api"]');
  assert.deepEqual(texts({ shop: [api], staging: [api] }, 'blog', [linked]), []);
});

test('names: a service dials what several other stacks have → the line, and a full name', () => {
  const [finding, ...others] = findings({ shop: [api], staging: [api] }, 'blog', [app]);
  assert.equal(finding?.Text, `${ownApi} leads to several stacks: shop_api, staging_api`);
  assert.match(finding?.Remedy ?? '', /such as shop_api/);
  assert.deepEqual(others, []);
});

test('names: the own service is out of reach, removed, or missing in a copy → named', () => {
  const wrong = [`${ownApi} leads to shop_api instead of a service of stack staging`];
  assert.deepEqual(texts({ shop: [api] }, 'staging', [app, hiddenApi]), wrong);
  assert.deepEqual(texts({ shop: [api], staging: [app, api] }, 'staging', [app]), wrong);
  assert.deepEqual(texts({ shop: [app, api] }, 'staging', [app]), wrong);
});

test('names: a proxy dials a name that a second stack gets → named by its config or the label', () => {
  const end = '"api", which on network proxy leads to several stacks: shop_api, staging_api';
  assert.deepEqual(texts({ edge: [nginx], shop: [api] }, 'staging', [api]), [
    `line 2 of config edge_site, in service edge_nginx, dials ${end}`,
  ]);
  assert.deepEqual(texts({ shop: [labelled] }, 'staging', [labelled]), [
    `c.yml, line 2: services.api.deploy.labels.caddy.reverse_proxy has a proxy dial ${end}`,
  ]);
});

test('dialledNames: a name as a host → found; as a user, a driver or a path → not', () => {
  const dials = (text: string): boolean =>
    dialledNames({ kind: 'variable', field: '', text }).some(({ name }) => name === 'db');
  const hosts = [
    'PGHOST=db',
    'SERVERS=a,DB',
    'U=pg://u:p@db/x',
    'U=http://tasks.db',
    'A=x:1,db:80',
  ];
  hosts.push('C=psql -h db', 'C=x --host=db', 'DSN=user=a host=db', 'U=amqp://db,amqp://u@x');
  for (const text of hosts) assert.ok(dials(text), text);
  const others = [
    'USER=db',
    'U=pg://db:1234@x/db',
    'P=/var/db:80',
    'HOST=db2',
    'U=http://db.example',
  ];
  for (const text of others) assert.ok(!dials(text), text);
});

const fixed =
  'db: {image: d, networks: {default: {ipv4_address: 172.20.0.5, ipv6_address: "fd00::5"}}}';

test('a setting names a fixed address → its line, and what to write there', () => {
  const cases = [
    ['environment: [A=1, "URL=pg://u:secret@172.20.0.5:5432"]', /environment.*URL/, /name db/],
    ['command: nc -z FD00::5 80', /command names fd00::5, but service db/, /name db/],
    ['extra_hosts: ["sql:172.20.0.5"]', /extra_hosts/, /links: \["db:NAME"\]/],
    ['dns: 172.20.0.5', /dns names/, /port 53/],
  ] as const;
  for (const [setting, text, remedy] of cases) {
    const [finding, ...others] = findings({}, 's', [fixed, `web: {image: w, ${setting}}`]);
    assert.match(finding?.Text ?? '', /^c\.yml, line 3: services\.web\.(?!.*secret)/);
    assert.match(finding?.Text ?? '', text);
    assert.match(finding?.Remedy ?? '', remedy);
    assert.deepEqual(others, []);
  }
  assert.match(texts({}, 's', [fixed, nginx]).join(), /^line 3 of config s_site, .* 172\.20\.0\.5/);
  const similar =
    'web: {image: w, command: "x 172.20.0.50 1172.20.0.5 172.20.0.5.nip.io fd00::55"}';
  assert.deepEqual(texts({}, 's', [fixed, similar]), []);
});

const oneShot = (settings: string): string => `seed: {image: a, ${settings}}`;

test('a command that ends, without a restart policy → its line, and what to add', () => {
  const ending = ['echo seeded', 'python manage.py migrate', 'npx prisma migrate deploy'];
  ending.push('sh -c "sleep 5; rails db:migrate && rails db:seed 2>&1"', 'chown -R 1000 /data');
  for (const command of ending) {
    const [finding] = findings({}, 's', [oneShot(`command: ${JSON.stringify(command)}`)]);
    assert.match(finding?.Text ?? '', /^c\.yml, line 2: services\.seed\.command ends/, command);
    assert.match(finding?.Remedy ?? '', /restart: "no"/);
  }
});

test('a command that may go on, or a service that says how it restarts → no finding', () => {
  const commands = [
    'serve --migrate',
    'seed',
    'node --role migrate',
    'sh -c "rails db:migrate && exec puma"',
  ];
  commands.push(
    'sh -c "cp -r /a /b; sleep 3600"',
    'sh -c "nginx; echo ended"',
    'sh -c "echo $$(nc -l)"',
  );
  commands.push('export', 'sh -c "echo a & nginx"', 'sh -c "while true; do echo a; done"');
  commands.push('sh -c "sleep 1h; rm -r /cache"', './entrypoint.sh migrate serve');
  const policies = ['restart: always', 'restart: "no"', 'deploy: {restart_policy: {delay: 1h}}'];
  policies.push('deploy: {mode: replicated-job}', 'ports: [80]', 'scale: 0', 'entrypoint: cowsay');
  for (const settings of [
    ...commands.map((command) => `command: ${JSON.stringify(command)}`),
    ...policies.map((policy) => `command: echo a, ${policy}`),
  ]) {
    assert.deepEqual(texts({}, 's', [oneShot(settings)]), [], settings);
  }
  const waiting =
    'web: {image: w, depends_on: {seed: {condition: service_completed_successfully}}}';
  assert.deepEqual(texts({}, 's', [oneShot('command: echo a'), waiting]), []);
});

const anyStack = fc
  .tuple(
    fc.subarray([app, nginx, fixed, oneShot('command: echo 172.20.0.5')], { minLength: 1 }),
    fc.constantFrom([], [api], [hiddenApi], [labelled]),
  )
  .map((parts) => parts.flat());

test('any stacks run, and one gets a new image or an idle service → no finding', async () => {
  const always = fc.property(anyStack, anyStack, anyStack, (shop, staging, edge) => {
    const next = [...shop.map((line) => line.replace('image: ', 'image: new')), 'x: {image: x}'];
    assert.deepEqual(texts({ shop, staging, edge }, 'shop', next), []);
  });
  await fc.assert(always, { seed: 1, numRuns: 40 });
});

test('any copies of a file whose services reach what they dial → no finding', async () => {
  const clean = fc.subarray([app, traefik, nginx]).map((others) => [api, ...others]);
  const always = fc.property(clean, fc.subarray(['a', 'b', 'shop_c']), (file, names) => {
    const swarm = Object.fromEntries(names.map((name) => [name, file]));
    assert.deepEqual(texts({ ...swarm, edge: [traefik] }, 'shop', file), []);
  });
  await fc.assert(always, { seed: 1, numRuns: 20 });
});
