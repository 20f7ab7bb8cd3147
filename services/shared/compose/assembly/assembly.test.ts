// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose files
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isShoalError } from '#lib/errors';
import type { ProjectService } from '../load.ts';
import { type ComposeProject, loadProject } from '../testing/compose-project.ts';

type Files = ComposeProject['files'];

const servicesOf = (files: Files, ...names: readonly string[]) =>
  loadProject({ files }, ...(names.length === 0 ? ['c.yml'] : names)).project.services;

/** The service `web` after the options of two files were merged. */
function merged(before: string, after: string): ProjectService | undefined {
  const file = (options: string): string => `services: {web: {${options}}}`;
  return servicesOf(
    { 'a.yml': file(`image: a, ${before}`), 'b.yml': file(after) },
    'a.yml',
    'b.yml',
  ).web;
}

function refuses(files: Files, message: RegExp): void {
  assert.throws(
    () => servicesOf(files),
    (error) => {
      assert.ok(isShoalError(error, 'invalid_argument'), String(error));
      assert.match(error.message, message);
      return true;
    },
  );
}

describe('two files', () => {
  const cases: readonly [string, string, object][] = [
    ['command: a b', 'command: [c]', { command: ['c'] }],
    ['entrypoint: [a]', 'entrypoint: ', { entrypoint: undefined }],
    ['environment: [A=1, B=2]', 'environment: {B: 3}', { environment: { A: '1', B: '3' } }],
    ['labels: {a: 1}', 'labels: [b=2]', { labels: { a: '1', b: '2' } }],
    ['dns: 1.1.1.1', 'dns: [8.8.8.8, 1.1.1.1]', { dns: ['1.1.1.1', '8.8.8.8'] }],
    [
      'secrets: [a]',
      'secrets: [b, {source: c, target: a}]',
      {
        secrets: [{ source: 'c', target: 'a' }, { source: 'b' }],
      },
    ],
    [
      'volumes: [a:/x, b:/y]',
      'volumes: [{type: tmpfs, target: /x}]',
      {
        volumes: [
          { type: 'tmpfs', target: '/x' },
          { type: 'volume', source: 'b', target: '/y' },
        ],
      },
    ],
    [
      'healthcheck: {test: a, retries: 2}',
      'healthcheck: {test: [NONE]}',
      {
        healthcheck: { test: ['NONE'], retries: 2 },
      },
    ],
    [
      'networks: [a]',
      'networks: {b: {aliases: [x]}}',
      { networks: { a: {}, b: { aliases: ['x'] } } },
    ],
    ['logging: {driver: a, options: {x: 1}}', 'logging: {driver: b}', { logging: { driver: 'b' } }],
    [
      'logging: {options: {x: 1}}',
      'logging: {driver: b}',
      {
        logging: { driver: 'b', options: { x: '1' } },
      },
    ],
    [
      'deploy: {replicas: 2, labels: [a]}',
      'deploy: {labels: {b: 1}}',
      {
        deploy: { replicas: 2, labels: { a: '', b: '1' } },
      },
    ],
    ['user: me', 'user: ', { user: 'me' }],
    ['cap_add: [A]', 'cap_add: !reset []', { cap_add: undefined }],
    ['environment: {A: 1, B: 2}', 'environment: {A: !reset null}', { environment: { B: '2' } }],
    ['cap_add: [A]', 'cap_add: !override [B]', { cap_add: ['B'] }],
    ['cpuset: 0', 'cpuset: !reset null', {}],
  ];
  for (const [before, after, expected] of cases) {
    test(`${before} and ${after} → merged as the specification says`, () => {
      const service = merged(before, after) as Record<string, unknown> | undefined;
      for (const [key, value] of Object.entries(expected)) assert.deepEqual(service?.[key], value);
    });
  }

  test('ports: one of a range is published again → only that one is replaced', () => {
    const ports = merged(
      'ports: ["80-82:80-82"]',
      'ports: [{target: 81, published: 81, mode: host}]',
    );
    assert.deepEqual(
      ports?.ports?.map(({ published, mode }) => [published, mode]),
      [
        [80, 'ingress'],
        [81, 'host'],
        [82, 'ingress'],
      ],
    );
  });

  test('a whole service or section has !reset → removed; a list item or another tag → refused', () => {
    const files = {
      'a.yml': 'services: {a: {image: a}, b: {image: b}}\nvolumes: {v: }',
      'b.yml': 'services: {b: !reset null}\nvolumes: !reset {}',
    };
    const { services, volumes } = loadProject({ files }, 'a.yml', 'b.yml').project;
    assert.deepEqual([Object.keys(services), volumes], [['a'], {}]);
    refuses({ 'c.yml': 'services: {a: {dns: [!reset a]}}' }, /dns\[0\] cannot have the tag !reset/);
    refuses({ 'c.yml': 'services: {a: !Ref b}' }, /has the tag !Ref, which is not supported/);
  });

  test('services that are named like options → merged as services', () => {
    const files = {
      'a.yml': 'services: {ports: {image: a}}',
      'b.yml': 'services: {ports: {tty: on}}',
    };
    const { ports } = servicesOf(files, 'a.yml', 'b.yml');
    assert.deepEqual([ports?.image, ports?.tty], ['a', true]);
  });
});

test('a service that only removes options, and is in no other file → left out', () => {
  const files = {
    'a.yml': 'services: {a: {image: a}}',
    'b.yml': 'services: {b: {ports: !reset []}}',
  };
  assert.deepEqual(Object.keys(servicesOf(files, 'a.yml', 'b.yml')), ['a']);
});

test('a later file resets the only option of a volume, network or dependency → these stay', () => {
  const file = (labels: string, aliases: string, condition: string): string =>
    `services: {a: {image: a, networks: {n: ${aliases}}, depends_on: {b: ${condition}}}, b: {image: b}}
volumes: {dump: ${labels}}
networks: {n: ${labels}}`;
  const reset = file('{labels: !reset {}}', '{aliases: !reset []}', '{condition: !reset null}');
  for (const first of [
    file('{labels: {a: b}}', '{aliases: [x]}', '{condition: service_healthy}'),
    file('null', 'null', '{condition: service_started}'),
  ]) {
    const files = { 'a.yml': first, 'b.yml': reset };
    const { services, volumes, networks } = loadProject(
      { files },
      'a.yml',
      'b.yml',
      'b.yml',
    ).project;
    assert.deepEqual([volumes, networks], [{ dump: {} }, { n: {} }]);
    assert.deepEqual([services.a?.networks, services.a?.depends_on], [{ n: {} }, { b: {} }]);
  }
});

describe('extends', () => {
  test('a chain over two files → own options win, paths are relative to their file', () => {
    const { web } = servicesOf({
      'c.yml': 'services: {web: {extends: {service: base, file: x/base.yml}, user: me}}',
      'x/base.yml':
        'services:\n  base: {extends: low, image: a, user: you, env_file: a.env}\n' +
        '  low: {volumes: [./data:/d], image: b}\n',
      'x/a.env': 'A=1',
    });
    assert.deepEqual(
      [web?.image, web?.user, web?.environment, web?.volumes?.[0]?.source],
      ['a', 'me', { A: '1' }, '/app/x/data'],
    );
  });

  test('!reset and !override → act on the extended service', () => {
    const { web } = servicesOf({
      'c.yml':
        'services:\n  base: {image: a, ports: [80], dns: [a]}\n' +
        '  web: {extends: {service: base}, ports: !reset [], dns: !override [b]}\n',
    });
    assert.deepEqual([web?.ports, web?.dns], [undefined, ['b']]);
  });

  test('a circle, a missing service, a missing file → refused with the place', () => {
    refuses(
      {
        'c.yml': 'services:\n  a: {extends: b}\n  b:\n    extends: {service: c, file: d.yml}\n',
        'd.yml': 'services: {c: {extends: {service: a, file: c.yml}}}',
      },
      /extends leads in a circle: a \(c\.yml\) → b \(c\.yml\) → c \(\/app\/d\.yml\) → a /,
    );
    refuses(
      { 'c.yml': 'services:\n  a:\n    extends: b\n' },
      /^c\.yml, line 3: services\.a\.extends names the service b, which c\.yml lacks$/,
    );
    refuses(
      { 'c.yml': 'services:\n  a:\n    extends: {service: b, file: d.yml}\n' },
      /^c\.yml, line 3: services\.a\.extends cannot be read: /,
    );
  });

  test('a mistake in the other file → its own place', () => {
    refuses(
      {
        'c.yml': 'services: {a: {extends: {service: b, file: x/d.yml}}}',
        'x/d.yml': 'services:\n  b:\n    tty: perhaps\n',
      },
      /^\/app\/x\/d\.yml, line 3: services\.b\.tty must be true or false/,
    );
  });
});

describe('include', () => {
  const included = 'services: {db: {image: "db:${TAG}", volumes: [./d:/d], environment: [TAG]}}';

  test('short form → its own directory and .env, whose values the user can change', () => {
    const files = { 'c.yml': 'include: [x/c.yml]', 'x/c.yml': included, 'x/.env': 'TAG="1" # one' };
    const { db } = servicesOf(files);
    assert.deepEqual(
      [db?.image, db?.volumes?.[0]?.source, db?.environment],
      ['db:1', '/app/x/d', { TAG: '1' }],
    );
    const own = loadProject({ files, variables: { TAG: '2' } }, 'c.yml').project.services.db;
    assert.equal(own?.image, 'db:2');
  });

  test('long form → files are merged, paths start in project_directory, env files are joined', () => {
    const { db } = servicesOf({
      'c.yml':
        'include:\n  - path: [x/c.yml, y.yml]\n    project_directory: ..\n' +
        '    env_file: [1.env, 2.env]\nservices: {web: {image: a}}',
      'x/c.yml': included,
      'y.yml': 'services: {db: {user: "${USER_NAME}"}}',
      '1.env': 'TAG=1\nUSER_NAME=a',
      '2.env': 'export USER_NAME=${TAG}b',
    });
    assert.deepEqual([db?.image, db?.volumes?.[0]?.source, db?.user], ['db:1', '/d', '1b']);
  });

  test('a later file → changes an included service', () => {
    const files = {
      'c.yml': 'include: [x.yml]',
      'x.yml': 'services: {db: {image: a, ports: [80]}}',
      'd.yml': 'services: {db: {ports: !reset null}}',
    };
    assert.equal(servicesOf(files, 'c.yml', 'd.yml').db?.ports, undefined);
  });

  test('the same file by two ways → once; a circle, or a remote file → refused', () => {
    const x = 'services: {db: {image: a}}\nnetworks: {n: }';
    const two = { 'x.yml': x, 'y.yml': 'include: [x.yml]' };
    const both = servicesOf({ ...two, 'c.yml': 'include: [x.yml, y.yml]\nnetworks: {n: }' });
    assert.deepEqual(Object.keys(both), ['db']);
    refuses(
      { 'c.yml': 'include: [d.yml]', 'd.yml': 'include: [d.yml]' },
      /^\/app\/d\.yml, line 1: include\[0\] leads in a circle: c\.yml → \/app\/d\.yml → /,
    );
    refuses({ 'c.yml': 'include: ["https://a/b.yml"]' }, /names the remote file .*: download it/);
  });

  test('files that include others again and again → refused before they fill the memory', () => {
    const level = (n: number): string => `include: [{path: ${n}.yml}, {path: ./${n}.yml}]`;
    const files = Object.fromEntries([...Array(20).keys()].map((n) => [`${n}.yml`, level(n + 1)]));
    refuses({ ...files, '20.yml': '{}', 'c.yml': level(0) }, /limit of 1000 files/);
  });
});

test('profiles: one of them is active, * or none → the service is kept or left out', () => {
  const files = { 'c.yml': 'services: {a: {image: a}, b: {cpuset: 0, profiles: [x, y]}}' };
  const { project, warnings } = loadProject({ files, profiles: ['z'] }, 'c.yml');
  assert.deepEqual(Object.keys(project.services), ['a']);
  assert.match(warnings.join(), /service b is left out/);
  for (const profiles of [['z', 'y'], ['*']]) {
    assert.throws(() => loadProject({ files, profiles }, 'c.yml'), /cpuset is not supported/);
  }
});

test('a later file names an env file again → it keeps its place, unless it is spelled differently', () => {
  const valueWith = (path: string): unknown => {
    const files = {
      '1.yml': 'services: {web: {env_file: [a, b]}}',
      '2.yml': `services: {web: {env_file: [${path}]}}`,
      a: 'FROM=a',
      b: 'FROM=b',
    };
    return loadProject({ files }, '1.yml', '2.yml').project.services.web?.environment.FROM;
  };
  assert.deepEqual(['a', './a'].map(valueWith), ['b', 'a']);
});
