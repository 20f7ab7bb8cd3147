import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { read } from '#model/settings/read';
import { type Labels, settings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { runs } from '#test/support/runs';
import { keysOfYaml } from './keys.ts';
import { type Suggestion, suggestRoutes } from './plan.ts';
import { isOverlapping, parseRule } from './rule.ts';
import { app, proxy } from './testing/specs.ts';

function suggested(specs: readonly ServiceSpecJson[], ...files: readonly string[]): Suggestion[] {
  const found = suggestRoutes(
    specs,
    files.map((text) => keysOfYaml(text, 'file')),
  );
  assert.ok(typeof found !== 'string', String(found));
  return found;
}

const office = { 'middlewares.office.ipAllowList.sourceRange': '192.0.2.7/24, 10.0.0.1' };
const shop = { 'routers.r.rule': 'Host(`shop.test`)' };

/** The suggestion for a service with the middleware `m`. */
function withMiddleware(keys: Labels, more: Labels = {}): Suggestion | undefined {
  const defined = Object.entries(keys).map(([key, value]) => [`middlewares.m.${key}`, value]);
  const labels = { ...shop, 'routers.r.middlewares': 'm', ...Object.fromEntries(defined), ...more };
  return suggested([proxy(), app('web', labels)])[0];
}

test('suggest: middlewares → their options', () => {
  const cases: readonly (readonly [Labels, Labels])[] = [
    [{ 'IPWhiteList.SourceRange': '192.0.2.7/24' }, { allow: '192.0.2.0/24' }],
    [{ 'basicauth.users': 'ann:$apr1$x' }, { users: 'web_users' }],
    [{ compress: 'true' }, { compress: 'true' }],
    [{ 'ratelimit.average': '100', 'ratelimit.burst': '5' }, { limit: '100/s' }],
    [{ 'ratelimit.average': '5', 'ratelimit.burst': '100' }, { limit: '300/m' }],
    [{ 'ratelimit.average': '25', 'ratelimit.period': '10m' }, { limit: '2/m' }],
    [{ 'redirectscheme.scheme': 'https' }, {}],
    [
      {
        'headers.frameDeny': 'true',
        'headers.stsSeconds': '60',
        'headers.stsPreload': 'true',
        'headers.customResponseHeaders.server': '',
      },
      {
        headers: 'Server: | Strict-Transport-Security: max-age=60; preload | X-Frame-Options: DENY',
      },
    ],
  ];
  for (const [keys, options] of cases) {
    const labels = Object.entries(options).map(([name, value]) => [`shoal.route.${name}`, value]);
    const { Labels, Missing } = withMiddleware(keys) ?? {};
    assert.deepEqual(
      [Labels, Missing],
      [{ 'shoal.route': 'shop.test:80', ...Object.fromEntries(labels) }, []],
    );
  }
});

test('suggest: what may be a protection and has no equivalent → no route, with the reason', () => {
  const cases: readonly (readonly [RegExp, Labels, Labels?])[] = [
    [/m@swarm has no visible definition/, {}],
    [/is a plugin/, { 'plugin.geoblock.countries': 'CH' }],
    [
      /has ipstrategy\.depth/,
      { 'ipallowlist.sourcerange': '10.0.0.0/8', 'ipallowlist.ipstrategy.depth': '1' },
    ],
    [/\(twice\)/, { 'ipallowlist.sourcerange': '10.0.0.0/8', 'ipAllowList.sourcerange': '::1' }],
    [/the value is empty/, { 'ipallowlist.sourcerange': '' }],
    [/customrequestheaders\.remote-user/, { 'headers.customRequestHeaders.Remote-User': '' }],
    [/a character in Referrer-Policy/, { 'headers.referrerPolicy': 'a|Server: b' }],
    [/names the user in X-User/, { 'basicauth.users': 'a:b', 'basicauth.headerField': 'X-User' }],
    [/not a limit/, { 'ratelimit.average': '1', 'ratelimit.period': '1h' }],
    [/or a loop/, { 'chain.middlewares': 'm,m' }],
    [/strips another prefix/, { 'stripprefix.prefixes': '/a' }],
    [/client certificates/, { compress: 'true' }, { 'routers.r.tls.options': 'mtls@file' }],
    [/entry point admin/, { compress: 'true' }, { 'routers.r.entrypoints': 'admin' }],
    [/leads to api@internal/, { compress: 'true' }, { 'routers.r.service': 'api@internal' }],
    [
      /has ClientIP/,
      { compress: 'true' },
      { 'routers.r.rule': 'Host(`a.test`) && ClientIP(`::1`)' },
    ],
    [
      /differ in shoal\.route\.users/,
      { 'basicauth.users': 'a:b' },
      { 'routers.s.rule': 'Host(`b.test`)' },
    ],
  ];
  for (const [reason, keys, more] of cases) {
    const found = withMiddleware(keys, more);
    assert.deepEqual(found?.Labels, {}, String(reason));
    assert.match(String(found?.Reasons), reason);
  }
});

test('suggest: paths → stripped if the prefix is their own; the inner service moves first', () => {
  const api = app('api', {
    'routers.api.rule': '(Host(`shop.test`) || Host(`Www.shop.test`)) && PathPrefix(`/api/`)',
    'routers.api.middlewares': 'cut',
    'middlewares.cut.stripprefix.prefixes': '/other,/api',
  });
  const [inner, outer] = suggested([proxy(), api, app('web', shop)]);
  const route = 'shop.test/api:80,www.shop.test/api:80';
  assert.deepEqual(inner?.Labels, { 'shoal.route': route, 'shoal.route.strip': 'true' });
  assert.equal(outer?.Notes[0], 'first move api, which has shop.test/api');
});

test('suggest: a middleware of the entry point, in a chain of another service → applies', () => {
  const labels = { ...office, 'middlewares.all.chain.middlewares': 'office' };
  const web = app('web', { ...shop, 'routers.r.entrypoints': 'websecure' });
  const byVariables = proxy();
  const { ContainerSpec } = byVariables.TaskTemplate;
  ContainerSpec.Args = [];
  ContainerSpec.Env = [
    'PROVIDERS_SWARM=true',
    'ENTRYPOINTS_WEBSECURE_ADDRESS=:443',
    'ENTRYPOINTS_WEBSECURE_HTTP_MIDDLEWARES=all@swarm',
  ].map((it) => `TRAEFIK_${it}`);
  for (const traefik of [
    proxy('--entryPoints.websecure.http.middlewares', 'all@swarm'),
    byVariables,
  ]) {
    const [found] = suggested([traefik, app('other', labels), web]);
    assert.equal(found?.Labels['shoal.route.allow'], '10.0.0.1,192.0.2.0/24');
  }
});

test("suggest: forwardAuth → the route of the login's service, or no route", () => {
  const asking = (address: string, loginRule: string): Suggestion | undefined => {
    const web = app('web', {
      ...shop,
      'routers.r.middlewares': 'sso',
      'middlewares.sso.forwardauth.address': address,
      'middlewares.sso.forwardauth.authResponseHeaders': 'Remote-User, Remote-Groups',
    });
    return suggested([proxy(), web, app('login', { 'routers.l.rule': loginRule })])[0];
  };
  for (const address of ['http://login/verify?a=1', 'https://login.test/verify?a=1']) {
    assert.deepEqual(asking(address, 'Host(`login.test`)')?.Labels, {
      'shoal.route': 'shop.test:80',
      'shoal.route.auth': 'login.test/verify?a=1',
      'shoal.route.auth-headers': 'Remote-User,Remote-Groups',
    });
  }
  for (const [address, rule] of [
    ['http://login:9091/verify', 'Host(`login.test`)'],
    ['http://ann:secret@login/verify', 'Host(`login.test`)'],
    ['http://login/verify', 'Host(`login.test`) && Method(`GET`)'],
    ['http://login/verify', 'Host(`login.test`) && PathPrefix(`/other`)'],
  ] as const) {
    assert.match(String(asking(address, rule)?.Reasons), /^its login at login:\d+ needs a route/);
  }
});

test('suggest: labels that Traefik does not obey → no route', () => {
  const web = app('web', shop);
  const inContainer = app('web', {});
  inContainer.TaskTemplate.ContainerSpec.Labels = web.Labels ?? {};
  const v1 = { ...web, Labels: { 'traefik.frontend.rule': 'Host:a.test' } };
  for (const [reason, traefik, spec] of [
    [/enable is not true/, proxy('--providers.swarm.exposedByDefault=false'), web],
    [/its constraint/, proxy('--providers.swarm.constraints=Label(`a`, `b`)'), web],
    [/no provider/, proxy(), inContainer],
    [/Traefik v1/, proxy(), v1],
  ] as const) {
    assert.match(String(suggested([traefik, spec])[0]?.Reasons), reason);
  }
  const [found] = suggested([proxy('--providers.docker'), inContainer]);
  assert.deepEqual(found?.Labels, { 'shoal.route': 'shop.test:80' });
});

test("suggest: Traefik's files → nothing is proposed until they are given, and then they count", () => {
  const mounted = proxy();
  mounted.TaskTemplate.ContainerSpec.Mounts = [{ Type: 'bind', Target: '/etc/traefik' }];
  const withFiles = proxy('--providers.file.directory=/dynamic');
  const web = app('web', { ...shop, 'routers.r.middlewares': 'office@file' });
  for (const traefiks of [
    [],
    [mounted],
    [withFiles],
    [proxy(), proxy()],
    [proxy('--providers.redis')],
  ]) {
    assert.equal(typeof suggestRoutes([...traefiks, web], []), 'string');
  }
  const own =
    'entryPoints: {secure: {address: ":443"}}\nproviders: {swarm: {}, file: {directory: /d}}';
  const dynamic = 'http: {middlewares: {office: {ipAllowList: {sourceRange: [10.0.0.0/8]}}}}';
  assert.equal(
    suggested([mounted, web], own, dynamic)[0]?.Labels['shoal.route.allow'],
    '10.0.0.0/8',
  );
  for (const more of [
    'tls: {options: {default: {clientAuth: {caFiles: [ca]}}}}',
    'http: {routers: {admin: {rule: "Host(`shop.test`) && PathPrefix(`/admin`)", service: x}}}',
  ]) {
    assert.deepEqual(suggested([withFiles, web], dynamic, more)[0]?.Labels, {});
  }
  assert.throws(() => keysOfYaml('[entryPoints.web]\naddress = ":80"', 'a.toml'), /convert a TOML/);
});

test('rule: cut off, nested deeply or expanding → may match any request', () => {
  const many = Array(40).fill('(Method(`A`) || Method(`B`))').join(' && ');
  for (const rule of [
    '',
    'Host(`a.test`',
    'Host(`a.test`) &&',
    'Host(a)',
    '('.repeat(9_000),
    many,
  ]) {
    assert.deepEqual(
      parseRule(rule).map(({ host, prefix }) => host + prefix),
      [''],
      rule,
    );
  }
});

test('rule: a pattern of hosts → overlaps each host that it may match', () => {
  const overlaps = (pattern: string): boolean =>
    parseRule(`HostRegexp(\`${pattern}\`)`).some((match) =>
      isOverlapping(match, { host: 'shop.a.test', hostParts: [], prefix: '' }),
    );
  const matching = ['^shops?\\.a\\.test$', '{name:.+}.a.test', 'x|shop', '\\x73hop.a.test', '.+'];
  assert.deepEqual(matching.filter(overlaps), matching);
  assert.deepEqual(['^.+\\.blog\\.test$', 'blog{any:.*}'].filter(overlaps), []);
});

interface Request {
  readonly host: string;
  readonly path: string;
  readonly isPost: boolean;
}

/** Each with Traefik's meaning. */
const conditions: readonly (readonly [string, (request: Request) => boolean])[] = [
  ['', () => true],
  ['', () => true],
  [' && PathPrefix(`/admin`)', ({ path }) => path.startsWith('/admin')],
  [' && PathPrefix(`/admin/`)', ({ path }) => path.startsWith('/admin/')],
  [' && PathPrefix(`/admin/x`)', ({ path }) => path.startsWith('/admin/x')],
  [' && Path(`/admin`)', ({ path }) => path === '/admin'],
  [' && !PathPrefix(`/admin`)', ({ path }) => !path.startsWith('/admin')],
  [' && Method(`POST`)', ({ isPost }) => isPost],
];
const hostRules: readonly (readonly [string, RegExp])[] = [
  ['Host(`a.test`)', /^a/],
  ['Host(`a.test`)', /^a/],
  ['(Host(`a.test`) || Host(`b.test`))', /^[ab]/],
  ['HostRegexp(`^.+\\.test$`)', /^/],
];
const guards = { office: 'allow', password: 'users', plugin: 'none', 'gone@file': 'none' } as const;
const definedGuards = {
  ...office,
  'middlewares.password.basicauth.users': 'a:b',
  'middlewares.plugin.plugin.a.b': 'c',
};
const requests = ['a.test', 'b.test'].flatMap((host) =>
  ['/', '/admin', '/admin/', '/admin.php', '/admin/x', '/admin/xy'].flatMap((path) =>
    [true, false].map((isPost): Request => ({ host, path, isPost })),
  ),
);
const anyRouter = fc.record({
  service: fc.constantFrom('one', 'two', 'three'),
  hosts: fc.constantFrom(...hostRules),
  condition: fc.constantFrom(...conditions),
  entryPoint: fc.constantFrom('websecure', 'websecure', 'websecure', 'web', 'admin'),
  priority: fc.constantFrom(0, 0, 0, 1, 100),
  middlewares: fc.subarray(['office', 'password'] as const),
  unknown: fc.constantFrom<(keyof typeof guards)[]>([], [], [], [], ['plugin'], ['gone@file']),
});

test('suggest: any routers, and any one proposal → no request loses a protection', async () => {
  let checked = 0;
  const property = fc.property(fc.array(anyRouter, { minLength: 1, maxLength: 4 }), (given) => {
    const routers = given.map((one) => {
      const rule = one.hosts[0] + one.condition[0];
      return {
        ...one,
        rule,
        rank: one.priority || rule.length,
        all: [...one.middlewares, ...one.unknown],
      };
    });
    const specs = ['one', 'two', 'three'].map((name) => {
      const labels = routers.flatMap(
        ({ service, rule, entryPoint: entrypoints, priority, all }, at) =>
          Object.entries(
            service === name ? { rule, entrypoints, priority, middlewares: all } : {},
          ).map(([key, value]) => [`routers.r${at}.${key}`, String(value)]),
      );
      return app(name, Object.fromEntries(labels));
    });
    /** The routers that may get a request: by HTTPS, or else by HTTP. */
    const winners = (request: Request): typeof routers => {
      const matching = routers.filter(
        (it) => it.hosts[1].test(request.host) && it.condition[1](request),
      );
      const on = (name: string): typeof routers => matching.filter((it) => it.entryPoint === name);
      const found = on('websecure').length > 0 ? on('websecure') : on('web');
      return found.filter(({ rank }) => found.every((other) => other.rank <= rank));
    };
    for (const { Labels } of suggested([proxy(), app('guards', definedGuards), ...specs])) {
      const routes = read(Labels, settings.route);
      for (const request of requests) {
        const route = routes.find(
          (it) => it.host === request.host && `${request.path}/`.startsWith(`${it.path}/`),
        );
        if (route === undefined) continue;
        const found = winners(request);
        assert.ok(found.length > 0 || request.path === route.path, 'Traefik did not serve it');
        for (const guard of found.flatMap(({ all }) => all)) {
          assert.ok(Labels[`shoal.route.${guards[guard]}`], `${request.path} loses ${guard}`);
          checked++;
        }
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: runs(2_000) });
  assert.ok(checked > 200, `only ${checked} protections were checked`);
});
