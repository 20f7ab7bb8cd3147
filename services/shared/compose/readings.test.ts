// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose files
/** Texts that only Compose accepts, and texts that Compose and `docker stack` read differently. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ContainerSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { noFindings, warningsOf } from './document/findings.ts';
import { type Loaded, loadCompose } from './load.ts';
import { renderProject } from './render.ts';
import { stackSpecs } from './specs/stack-specs.ts';
import { type ComposeProject, loadProject } from './testing/compose-project.ts';
import { objects } from './testing/generators.ts';

const variables = { HOME: '/home/me', SET: 'val', MODE: '440' };

interface Read {
  readonly spec: ServiceSpecJson;
  readonly container: ContainerSpecJson;
  readonly warnings: string;
  readonly loaded: Loaded;
}

/** Reads the service `web`, whose options in the files 1.yml, 2.yml, … are on their line 2. */
function read(options: string | readonly string[], others: ComposeProject['files'] = {}): Read {
  const texts = [options].flat().map((text) => `services:\n  web: {image: a, ${text}}${objects}`);
  const files = Object.fromEntries(texts.map((text, at) => [`${at + 1}.yml`, text]));
  const project = { files: { ...files, ...others }, variables, stack: 's' };
  const loaded = loadProject(project, ...Object.keys(files));
  const [spec] = stackSpecs('s', loaded).services;
  assert.ok(spec);
  const container = spec.TaskTemplate.ContainerSpec;
  return { spec, container, warnings: loaded.warnings.join('\n'), loaded };
}

const silent = /^$/;

describe('variables', () => {
  const cases: readonly [text: string, value: string, warning: RegExp][] = [
    ['^a$ $1 $(date)', '^a$ $1 $(date)', silent],
    ['${SET:+--x=$SET}', '--x=val', silent],
    ['${SET:+{{.Node.ID}}}|${NONE:+{"a":1}}', '{{.Node.ID}}|', silent],
    ['${NONE:-${HOME}/data}', '/home/me/data', silent],
    ['${NONE:-{"a":1}}', '{"a":1}', silent],
    ['${COMPOSE_PROJECT_NAME}_x', 's_x', /has the project's name .* docker stack leaves it empty/],
    ['$${COMPOSE_PROJECT_NAME}', '${COMPOSE_PROJECT_NAME}', silent],
    ['${NONE:-$HOME/data}', '$HOME/data', /has \$HOME in a default\. .* write \$\{HOME\}/],
    ['${NONE:-$${X}}', '$${X}', /has dollar signs in a default\. Shoal and docker stack keep/],
    ['${SET:-{"a":1}}', 'val}', /has braces in a default\. .*Compose ends it at the matching/],
    ['${SET:-{{.Node.Hostname}}}', 'val}}', /has braces in a default/],
    ['${COMPOSE_PROJECT_NAME:-old}_data', 'old_data', /has a default for COMPOSE_PROJECT_NAME/],
  ];
  for (const [text, value, warning] of cases) {
    test(`${text} → ${value}, ${warning === silent ? 'in silence' : 'with both readings'}`, () => {
      const { container, warnings } = read(`user: '${text}'`);
      assert.equal(container.User, value);
      assert.match(warnings, warning);
      if (warning !== silent) assert.match(warnings, /^1\.yml, line 2: services\.web\.user /);
    });
  }

  test("a default that docker stack cannot deploy → Compose's reading", () => {
    const { container, warnings } = read('volumes: ["${NONE:-$HOME/data}:/d"]');
    assert.deepEqual([container.Mounts?.[0]?.Source, warnings], ['/home/me/data', '']);
  });

  test('name in the file → COMPOSE_PROJECT_NAME unless the command names another stack', () => {
    const files = { 'c.yml': 'name: shop\nservices: {web: {user: $COMPOSE_PROJECT_NAME}}' };
    assert.equal(loadProject({ files }, 'c.yml').project.services.web?.user, 'shop');
    const { project, warnings } = loadProject({ files, stack: 'test' }, 'c.yml');
    assert.equal(project.services.web?.user, 'test');
    assert.equal(warnings[0], 'c.yml, line 1: name is ignored: the command names the stack test');
  });

  test('a later file removes or replaces all uses of a variable → it does not count as unset', () => {
    const first = `services:
      a: {environment: [R=$RESET, S=$SHARED, K=$KEPT], dns: [$LIST], user: $PLAIN, hostname: $BASE}
      b: {environment: {S: $SHARED}, labels: [a=b, l=$LABEL]}
      c: {extends: b, labels: !reset []}
      d: {user: $SERVICE}`;
    const second = `services:
      a: {environment: {R: !reset null, S: x}, dns: !override [], user: me, hostname: null}
      b: {labels: {a: c}}
      d: !reset null`;
    const files = [first, second].map((text, at) => ({ name: `${at}.yml`, text }));
    const outside = {
      variable: () => undefined,
      resolvePath: String,
      readFile: () => assert.fail(),
    };
    assert.deepEqual(loadCompose(files, outside).unset, ['BASE', 'KEPT', 'LABEL', 'SHARED']);
  });

  test('an error → the caller still has the warnings and the unset variables', () => {
    const findings = noFindings();
    const text = 'services: {web: {user: a$b, ports: ["80:${TARGET}"]}}';
    const outside = {
      variable: () => undefined,
      resolvePath: String,
      readFile: () => assert.fail(),
    };
    assert.throws(() => loadCompose([{ name: 'c.yml', text }], { ...outside, findings }), /port/);
    assert.deepEqual([...findings.unset], ['TARGET']);
    assert.match(warningsOf(findings).join(), /web\.user loses a \$/);
  });
});

describe('passwords', () => {
  const pem = 'P="-----BEGIN\nkQ2pLm==\nkQ2 pLm=x #\n-----END"\n';
  const cases: readonly [options: string, file: string, warning: RegExp][] = [
    ['environment: {P: Xy7$kQ2pLm}', '', /line 2: services\.web\.environment\.P loses a \$/],
    ['environment: {P: "${NONE:-Xy7$kQ2pLm}"}', '', /environment\.P has dollar signs in a default/],
    ['env_file: [{path: e}]', '\nP=Xy7$kQ2pLm', /^\/app\/e, line 2: P loses a \$.*single quotes$/],
    ['env_file: [{path: e}]', 'P=$KQ2PLM', /^\/app\/e, line 1: P loses a \$/],
    ['env_file: e', 'P=Xy7$kQ2pLm', /^\/app\/e, line 1: P has a \$\. Shoal and docker stack keep/],
    [
      'env_file: e',
      'P="-----BEGIN\nkQ2pLm==\n-----END"',
      /line 1: P has a quoted value of several/,
    ],
    ['env_file: e', 'P="a\nkQ2pLm= \nb"c', /line 1: P opens a quote, but a value ends with its/],
    ['env_file: e', pem, silent],
  ];
  for (const [options, file, warning] of cases) {
    test(`${options} ${JSON.stringify(file)} → no part of it is printed`, () => {
      const { warnings, loaded } = read(options, { e: file });
      assert.match(warnings, warning);
      assert.doesNotMatch(warnings + loaded.unset.join(), /Xy7|kQ2/i);
    });
  }

  test('in a text that is refused → no part of it is printed', () => {
    const refused: readonly [string, string][] = [
      ['user: "Xy7${kQ2"', ''],
      [`command: "login 'kQ2"`, ''],
      ['env_file: e', 'kQ2 pLm!'],
      ['env_file: [{path: e, format: raw}]', 'kQ2 pLm'],
      ['env_file: [{path: e}]', 'P="Xy7"kQ2'],
    ];
    for (const [options, e] of refused) {
      assert.throws(() => read(options, { e }), { message: /^1\.yml, line 2: (?!.*(Xy7|kQ2))/ });
    }
  });
});

describe('env_file', () => {
  const text = 'A="x"\nB="y"\nC=1 # one\nURL=http://${SET}/\nD=plain\n';

  test('both accept it → as written, with one warning for each kind of difference', () => {
    const { container, warnings } = read('env_file: e', { e: text });
    assert.deepEqual(container.Env, [
      'A="x"',
      'B="y"',
      'C=1 # one',
      'D=plain',
      'URL=http://${SET}/',
    ]);
    assert.deepEqual(warnings.match(/^.*?(?=\. |$)/gm), [
      '/app/e, line 1: A has quotes',
      '  The same holds for B (line 2)',
      '/app/e, line 3: C has a comment',
      '/app/e, line 4: URL has a $',
    ]);
  });

  test('the two forms that the warning advises → one reading each, in silence', () => {
    const raw = read('env_file: [{path: e, format: raw}]', { e: text });
    assert.deepEqual([raw.container.Env?.[0], raw.warnings], ['A="x"', '']);
    const { container, warnings } = read('env_file: [{path: e}]', { e: text });
    assert.deepEqual(container.Env, ['A=x', 'B=y', 'C=1', 'D=plain', 'URL=http://val/']);
    assert.equal(warnings, '');
  });

  test('the long form, and only the format raw accepts it → refused with that advice', () => {
    const withText = (e: string) => () => read('env_file: [{path: e}]', { e });
    assert.throws(withText("P='abc"), /a quote is not closed\. .* add format: raw$/);
    assert.throws(withText('not a name'), /it must be NAME=VALUE$/);
  });

  test("docker stack refuses it → Compose's reading", () => {
    const { container } = read('env_file: e', { e: 'A = 1\nexport B="2\n3"\n' });
    assert.deepEqual(container.Env, ['A=1', 'B=2\n3']);
  });

  test('Compose cannot read it → as written, with the general warnings', () => {
    const { warnings } = read('env_file: e', { e: 'A/B=1\nURL=${HOST}' });
    assert.match(warnings, /^\/app\/e: references to variables are part of the values.*: URL$/);
  });

  test('a # after an empty value → part of the value, as in Compose, with a warning', () => {
    const { container, warnings } = read('env_file: [{path: e}]', { e: 'A= # fill in' });
    assert.deepEqual(container.Env, ['A=# fill in']);
    assert.match(warnings, /line 1: A keeps a # and the text after it/);
  });

  test('files of one name here and beside an extended file → both are read', () => {
    const others = { e: 'A=1', 'b/e': 'B=2', 'b/c.yml': 'services: {b: {env_file: e}}' };
    const { container } = read('extends: {file: b/c.yml, service: b}, env_file: e', others);
    assert.deepEqual(container.Env, ['A=1', 'B=2']);
  });

  test('label_file → labels, of which those in the Compose file win', () => {
    const { container } = read('label_file: e, labels: {b: own}', { e: 'a="1"\nb=2' });
    assert.deepEqual([container.Labels?.a, container.Labels?.b], ['1', 'own']);
  });
});

type Case = readonly [
  options: string | readonly string[],
  pick: (read: Read) => unknown,
  expected: unknown,
  warning?: RegExp,
];

const published = ({ spec }: Read): unknown =>
  spec.EndpointSpec?.Ports?.map((port) => `${port.HostIP ?? ''}|${port.PublishedPort}`);
const modes = ({ container }: Read): unknown => container.Secrets?.map(({ File }) => File?.Mode);
const sources = ({ container: { Mounts = [], Secrets = [], Configs = [] } }: Read): unknown => [
  ...Mounts.map(({ Source }) => Source),
  ...Secrets.map(({ SecretName }) => SecretName),
  ...Configs.map(({ ConfigName }) => ConfigName),
];
const inContainer =
  (key: keyof ContainerSpecJson) =>
  ({ container }: Read): unknown =>
    container[key];
const restart = ({ spec }: Read): unknown => spec.TaskTemplate.RestartPolicy?.Condition;
const networks = ({ spec }: Read): unknown => spec.TaskTemplate.Networks?.map((one) => one.Target);
const resources = ({ spec }: Read): unknown => spec.TaskTemplate.Resources;
const [hosts, mounts, args] = [inContainer('Hosts'), inContainer('Mounts'), inContainer('Args')];

const cases: readonly Case[] = [
  [
    'ports: ["${NONE}:80", "127.0.0.1::82", "::1:81:81"]',
    published,
    ['|0', '127.0.0.1|0', '::1|81'],
  ],
  ['ports: [{target: 80, published: "8000-8001"}]', published, ['|8000', '|8001'], /picks a free/],
  ['ports: [{target: 80, published: "${NONE}"}, 80]', published, ['|0']],
  [['ports: [80:80]', 'ports: [80:81]'], published, ['|80', '|80'], /2\.yml.* Write !override/],
  ['secrets: [{source: x, mode: "440"}, {source: y, mode: "${MODE}"}]', modes, [0o440, 0o440]],
  ['secrets: [{source: x, mode: 0440}, {source: y, mode: 256}]', modes, [0o440, 0o400]],
  ['stop_grace_period: 1d', inContainer('StopGracePeriod'), 86_400e9],
  [['extra_hosts: {x: 1.1.1.1}', 'extra_hosts: ["y:2.2.2.2"]'], hosts, ['1.1.1.1 x', '2.2.2.2 y']],
  [['extra_hosts: ["y:2.2.2.2"]', 'extra_hosts: {x: 1.1.1.1}'], hosts, ['1.1.1.1 x', '2.2.2.2 y']],
  [['extra_hosts: {x: 1.1.1.1}', 'extra_hosts: {x: 2.2.2.2}'], hosts, ['1.1.1.1 x', '2.2.2.2 x']],
  [['secrets: [x]', 'secrets: [{source: y, target: /run/secrets/x}]'], sources, ['y']],
  [['configs: [x]', 'configs: [{source: y, target: /x}]'], sources, ['y']],
  [['secrets: [x]', 'secrets: [{source: x, target: o}]'], sources, ['x', 'x'], /keep both entries/],
  [['volumes: [/a:/d/]', 'volumes: [/b:/d]'], sources, ['/b']],
  ['volumes: [/a:/d/, /b:/d]', sources, ['/b'], /volumes\[0\] is ignored: a later entry/],
  ['volumes: ["/a:/d:r0"]', sources, ['/a'], /has the unknown option "r0"/],
  [
    ['ulimits: {nofile: {soft: 1, hard: 9}}', 'ulimits: {nofile: {soft: 2}}'],
    inContainer('Ulimits'),
    [{ Name: 'nofile', Soft: 2, Hard: 9 }],
  ],
  ['environment: [SET=]', inContainer('Env'), ['SET=val'], /Compose leaves it empty/],
  ['command: a && b', args, ['a', '&&', 'b'], /has shell syntax outside quotes/],
  ['command: "a #b"', args, ['a', '#b'], /docker stack drops the rest/],
  [`command: 'a "b\\nc"'`, args, ['a', 'bnc'], /Compose makes a line break/],
  [`command: sh -c 'a && b\\n' "#"`, args, ['sh', '-c', 'a && b\\n', '#']],
  ['entrypoint: []', inContainer('Command'), [], /Write \[""\] to clear it/],
  ['restart: "no"', restart, 'none'],
  ['deploy: {restart_policy: {condition: unless-stopped}}', restart, 'any'],
  [
    'restart: "no", deploy: {restart_policy: {delay: 1s}}',
    restart,
    undefined,
    /restart is ignored/,
  ],
  ['restart: always, deploy: {restart_policy: {condition: any}}', restart, 'any'],
  ['tmpfs: /tmp', mounts, [{ Type: 'tmpfs', Target: '/tmp' }]],
  [
    'tmpfs: ["/run:rw,nosuid,exec,size=1m,mode=755,uid=7,x", tmp]',
    mounts,
    [
      {
        Type: 'tmpfs',
        Target: '/run',
        TmpfsOptions: { SizeBytes: 1 << 20, Mode: 0o755, Options: [['exec'], ['uid', '7']] },
      },
    ],
    /tmpfs\[0\] has the unknown option "x".*\n.*tmpfs\[1\] is ignored/,
  ],
  ['tmpfs: /d/, volumes: [/a:/d]', sources, ['/a'], /tmpfs is ignored: volumes has a mount at \/d/],
  ['network_mode: host', networks, ['host']],
  ['network_mode: none, ports: [80]', published, [], /ports is ignored: with network_mode none/],
  ['network_mode: host, sysctls: [net.a=1, b=2]', inContainer('Sysctls'), { b: '2' }, /set net\.a/],
  ['network_mode: host, networks: [front]', networks, ['s_front'], /network_mode is ignored/],
  ['network_mode: "service:db"', networks, ['s_default'], /cannot share another container's/],
  [
    'mem_limit: 1k, memswap_limit: 3k, mem_swappiness: 0, pids_limit: -1',
    resources,
    {
      Limits: { MemoryBytes: 1024, Pids: 0 },
      Reservations: {},
      SwapBytes: 2048,
      MemorySwappiness: 0,
    },
  ],
  [
    'scale: 2, deploy: {replicas: 3}',
    ({ spec }) => spec.Mode,
    { Replicated: { Replicas: 3 } },
    /scale/,
  ],
  ['pull_refresh_after: 1h', args, undefined, /unsupported options: pull_refresh_after$/],
];

describe('options', () => {
  for (const [options, pick, expected, warning = silent] of cases) {
    test(`${[options].flat().join(' and ')} → ${JSON.stringify(expected)}`, () => {
      const result = read(options);
      assert.deepEqual(pick(result), expected);
      assert.match(result.warnings, warning);
      const files = { 'c.yml': renderProject(result.loaded.project) };
      assert.deepEqual(stackSpecs('s', loadProject({ files }, 'c.yml')).services, [result.spec]);
    });
  }

  test('network_mode → no network of the stack is made for the service', () => {
    const { networks, externalNetworks } = stackSpecs('s', read('network_mode: none').loaded);
    assert.deepEqual([networks, externalNetworks], [[], ['none']]);
  });

  test('pre_start, or a swap limit without a memory limit → refused with advice', () => {
    assert.throws(() => read('pre_start: []'), /pre_start is not supported: make it a job/);
    assert.throws(() => read('memswap_limit: 1g'), /memswap_limit .* needs a memory limit/);
  });
});

describe('files', () => {
  const load = (files: ComposeProject['files']): Loaded =>
    loadProject({ files, profiles: ['p'] }, 'c.yml');

  test('a second YAML document → merged, with both readings; an empty one → nothing', () => {
    const first = '---\nservices: {web: {image: a}}\n---\n';
    const { project, warnings } = load({ 'c.yml': `${first}services: {web: {user: me}}\n` });
    assert.deepEqual([project.services.web?.image, project.services.web?.user], ['a', 'me']);
    assert.match(warnings.join(), /^c\.yml, line 4: a second YAML document .*only the first/);
    assert.deepEqual(load({ 'c.yml': first }).warnings, []);
  });

  test('a file changes what it includes → merged, and paths start at the file that has them', () => {
    const { project, warnings } = load({
      'c.yml':
        'include: [x/c.yml]\nservices: {db: {user: me, ports: !reset []}}\n' +
        'networks: {n: {driver: overlay}}\nsecrets: {k: {name: key}}',
      'x/c.yml':
        'services: {db: {image: a, ports: [80]}}\nnetworks: {n: }\nsecrets: {k: {file: k}}',
    });
    assert.deepEqual(project.services.db, { image: 'a', user: 'me', environment: {} });
    assert.deepEqual(
      [project.networks.n?.driver, project.secrets.k?.file],
      ['overlay', '/app/x/k'],
    );
    assert.deepEqual(warnings, []);
  });

  test('two included files have one service → the first wins, with a warning', () => {
    const { project, warnings } = load({
      'c.yml': 'include: [a.yml, b.yml]',
      'a.yml': 'services: {db: {image: a}}',
      'b.yml': 'services: {db: {image: b, user: me}}',
    });
    assert.deepEqual([project.services.db?.image, project.services.db?.user], ['a', 'me']);
    assert.match(warnings.join(), /b\.yml, line 1: services\.db is also in the included .*a\.yml/);
  });

  test('keys of an object that have no effect → a warning for each', () => {
    const { warnings } = load({
      'c.yml':
        'services: {web: {image: a}}\nnetworks: {n: {external: true, driver: bridge}}\n' +
        'configs: {c: {content: a, file: b}}',
    });
    assert.deepEqual(warnings, [
      'c.yml, line 2: networks.n.driver is ignored: the object is external',
      'c.yml, line 3: configs.c.file is ignored: the data comes from content',
    ]);
  });

  test('the merged file of an active profile → has the service without --profile', () => {
    const { project } = load({ 'c.yml': 'services: {web: {image: a, profiles: [p]}}' });
    const again = loadProject({ files: { 'c.yml': renderProject(project) } }, 'c.yml');
    assert.deepEqual(Object.keys(again.project.services), ['web']);
  });
});
