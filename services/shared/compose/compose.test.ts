// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose files
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { decodeText } from '#lib/text/text-file';
import { type Loaded, loadCompose } from './load.ts';
import { renderProject } from './render.ts';
import { type StackSpecs, stackSpecs } from './specs/stack-specs.ts';

const variables: Readonly<Record<string, string>> = { HOME: '/home/me', SET: 'value', EMPTY: '' };
const files: Readonly<Record<string, string>> = {
  '/app/a.env': '# comment\nA=1\nB=file\nSET\n',
  '/app/b.env': 'B=last\r\n',
  '/app/key.txt': 'secret',
};

function load(...texts: readonly string[]): Loaded {
  const named = texts.map((text, index) => ({ name: `${index + 1}.yml`, text }));
  return loadCompose(named, {
    variable: (name) => (Object.hasOwn(variables, name) ? variables[name] : undefined),
    resolvePath: (path) => `/app/${path.replace(/^\.\//, '')}`,
    readFile: (path) => {
      const text = Object.hasOwn(files, path) ? files[path] : undefined;
      if (text === undefined) throw Object.assign(new Error(`no ${path}`), { code: 'ENOENT' });
      return Buffer.from(text);
    },
  });
}

const specs = (...texts: readonly string[]): StackSpecs => stackSpecs('s', load(...texts));

/** The spec of a service with these options in flow style. */
function serviceOf(options: string, rest = '') {
  const [service] = specs(`services: {web: {image: a, ${options}}}\n${rest}`).services;
  assert.ok(service);
  return service;
}
const containerOf = (options: string, rest = '') =>
  serviceOf(options, rest).TaskTemplate.ContainerSpec;

function refuses(text: string, message: RegExp): void {
  assert.throws(
    () => specs(text),
    (error) => {
      assert.ok(isShoalError(error, 'invalid_argument'), String(error));
      assert.match(error.message, message);
      return true;
    },
  );
}

describe('variables', () => {
  const cases: [string, string][] = [
    ['$SET-x', 'value-x'],
    ['${SET}', 'value'],
    ['${NONE}', ''],
    ['${EMPTY:-d}${EMPTY-e}', 'd'],
    ['${NONE:-${SET}}', 'value'],
    ['${SET:+yes}${EMPTY:+no}', 'yes'],
    ['${SET?needed}', 'value'],
    ['$$SET $${SET}', '$SET ${SET}'],
    ['${NONE:-$2y$05$hash}', '$2y$05$hash'],
  ];
  for (const [text, value] of cases) {
    test(`${text} → "${value}"`, () => {
      assert.equal(containerOf(`hostname: '${text}'`).Hostname, value);
    });
  }

  test('a required variable is missing, or a brace is not closed → error with file, line and key', () => {
    refuses(
      'services:\n  web:\n    image: ${TAG:?set the tag}\n',
      /^1\.yml, line 3: services\.web\.image .*required variable TAG is missing a value: set the tag$/,
    );
    refuses('services:\n  web:\n    image: "${TAG"\n', /line 3: .*invalid interpolation format/);
  });

  test('any text → is filled in or refused, and text without a dollar sign stays', async () => {
    await fc.assert(
      fc.property(fc.string(), (text) => {
        const quoted = JSON.stringify(text.replaceAll('$', '$$$$'));
        const source = `services: {web: {image: a, hostname: ${quoted}}}`;
        assert.equal(specs(source).services[0]?.TaskTemplate.ContainerSpec.Hostname, text);
      }),
    );
  });
});

describe('files', () => {
  const text = 'services:\n  web:\n    image: nginx\n    environment:\n      V: 1.10\n';

  test('byte-order mark, UTF-16, Windows line ends → the same specs', () => {
    const variants = [
      Buffer.from(`\uFEFF${text}`),
      Buffer.from(`\uFEFF${text}`, 'utf16le'),
      Buffer.from(text.replaceAll('\n', '\r\n')),
    ];
    for (const bytes of variants) assert.deepEqual(specs(decodeText(bytes, 'f')), specs(text));
  });

  test('mistakes in YAML → errors that name the line and the cause', () => {
    refuses('services:\n\tweb:\n', /^1\.yml, line 2: .*[Tt]ab/);
    refuses('services:\n  a: {image: b}\n  a: {image: c}\n', /^1\.yml, line 3: .*unique/);
    refuses('services: {a: *none}\n', /line 1: .*none/);
    refuses('services: &a {b: *a}\n', /nested more than 100 levels/);
    refuses('just text', /must be a mapping with the key services/);
    refuses('\n', /^1\.yml, line 1: the file is empty$/);
    refuses('services:\n  a:\n    image:\u00a0b\n', /services\.a must be a mapping: .*no-break/);
    refuses('x-a: b\nname:\u00a0b\nc: d', /^1\.yml, line 2: A no-break .*space is here/);
    refuses('```yaml\nservices: {}\n```\n', /^1\.yml, line 1: Remove the lines with ```/);
  });

  test('typographic quotes → part of the text, with a warning', () => {
    const { warnings } = load('services:\n  a:\n    image: “b”\n');
    assert.match(warnings.join(), /^1\.yml, line 3: services\.a\.image has typographic quotes/);
  });

  test('anchors, merge keys and x- fields → own keys win over merged ones', () => {
    const { services } = specs(
      'x-base: &base {image: a, user: me, x-note: 1}\nservices:\n  web: {<<: *base, user: you}\n',
    );
    const { Image, User } = services[0]?.TaskTemplate.ContainerSpec ?? {};
    assert.deepEqual([Image, User], ['a:latest', 'you']);
  });

  test('two files → later values win, lists are joined, commands are replaced', () => {
    const { services } = specs(
      'services: {web: {image: a, command: [x, y], cap_add: [NET_ADMIN], ports: ["80:80"]}}',
      'services: {web: {image: b, command: [z], cap_add: [SYS_TIME], ports: ["81:81", "80:80"]}}',
    );
    const [service] = services;
    const container = service?.TaskTemplate.ContainerSpec;
    assert.deepEqual([container?.Image, container?.Args], ['b:latest', ['z']]);
    assert.deepEqual(container?.CapabilityAdd, ['CAP_NET_ADMIN', 'CAP_SYS_TIME']);
    assert.deepEqual(
      service?.EndpointSpec?.Ports?.map(({ PublishedPort }) => PublishedPort),
      [80, 81],
    );
  });
});

describe('options of a service', () => {
  test('numbers and switches in texts → stay as they are written', () => {
    const options = 'environment: {V: 1.10, M: 0022, D: yes, N: "null"}';
    assert.deepEqual(containerOf(options).Env, ['D=yes', 'M=0022', 'N=null', 'V=1.10']);
  });

  test('env_file in all forms → later files and environment win; missing optional ones are skipped', () => {
    const all = '[a.env, {path: b.env}, {path: none.env, required: false}]';
    const { Env } = containerOf(`env_file: ${all}, environment: [C=own, SET, NONE]`);
    assert.deepEqual(Env, ['A=1', 'B=last', 'C=own', 'NONE', 'SET=value']);
    assert.deepEqual(containerOf('env_file: b.env').Env, ['B=last']);
    refuses('services:\n  web:\n    image: a\n    env_file: none.env\n', /line 4: .*env_file/);
  });

  test('ports in long form, published as text → as the short form', () => {
    const long = serviceOf('ports: [{target: 80, published: "8080", protocol: tcp}]');
    assert.deepEqual(long, serviceOf('ports: ["8080:80"]'));
  });

  test('ports with an address → published there only; 0.0.0.0 means everywhere', () => {
    const given =
      'ports: ["127.0.0.1:80:80", "0.0.0.0:81:81", {target: 82, published: 82, host_ip: "[::1]"}]';
    const { Ports } = serviceOf(given).EndpointSpec ?? {};
    assert.deepEqual(
      Ports?.map(({ HostIP }) => HostIP),
      ['127.0.0.1', undefined, '::1'],
    );
  });

  test('volumes: short and long forms → the same mounts', () => {
    const volumes = 'volumes: {data: }';
    const short = containerOf('volumes: [data:/d:ro, ./x:/x, ~/y:/y]', volumes).Mounts;
    assert.deepEqual(
      short?.map(({ Source }) => Source),
      ['s_data', '/app/x', '/home/me/y'],
    );
    const long = containerOf(
      'volumes: [{type: volume, source: data, target: /d, read_only: true}]',
      volumes,
    ).Mounts;
    assert.deepEqual(long, short?.slice(0, 1));
  });

  test('a volume of type image, a network with IPv6 → their options are sent', () => {
    const volumes = 'volumes: [{type: image, source: i, target: /i, image: {subpath: d}}]';
    const [mount] = containerOf(volumes).Mounts ?? [];
    assert.deepEqual(mount, {
      Type: 'image',
      Source: 'i',
      Target: '/i',
      ImageOptions: { Subpath: 'd' },
    });
    const network = 'networks: {default: {enable_ipv6: true}}';
    assert.equal(specs(`services: {web: {image: a}}\n${network}`).networks[0]?.EnableIPv6, true);
  });

  test('options without effect → a warning that names them', () => {
    const loaded = load('services: {web: {image: a, attach: false, develop: {}}}');
    assert.deepEqual(loaded.warnings, ['Ignoring unsupported options: attach, develop']);
  });

  test('profiles → the service is left out, with a warning', () => {
    const text = 'services: {web: {image: a}, debug: {image: b, profiles: [debug]}}';
    assert.deepEqual(
      specs(text).services.map(({ Name }) => Name),
      ['s_web'],
    );
    assert.match(load(text).warnings.join(), /service debug is left out/);
  });

  const refused: [string, RegExp][] = [
    ['cpuset: "1"', /services\.web\.cpuset is not supported: /],
    ['imagee: a', /services\.web\.imagee is not a key of the Compose specification/],
    ['tty: maybe', /services\.web\.tty must be true or false, not "maybe"/],
    ['deploy: {replicas: -1}', /services\.web\.deploy\.replicas must not be negative/],
    [
      'deploy: {mode: global, replicas: 2}',
      /replicas can only be used|only be used with replicated/,
    ],
    ['networks: [none-such]', /services\.web\.networks has the undefined network "none-such"/],
    ['volumes: ["none:/x"]', /services\.web\.volumes has the undefined volume "none"/],
    ['secrets: [none]', /services\.web\.secrets has the undefined secret "none"/],
    ['restart: often', /services\.web\.restart must be/],
    ['stop_grace_period: 10', /services\.web\.stop_grace_period is not valid: .*10s/],
  ];
  for (const [option, message] of refused) {
    test(`${option} → refused with its place`, () => {
      refuses(`services:\n  web:\n    image: a\n    ${option}\n`, message);
      refuses(`services:\n  web:\n    image: a\n    ${option}\n`, /^1\.yml, line 4: /);
    });
  }
});

test('secrets and configs: file, content, environment → their data', () => {
  const { configs, secrets } = specs(
    'services: {web: {image: a}}\nsecrets: {k: {file: key.txt}}\n' +
      'configs: {c: {content: "x=${SET}"}, e: {environment: SET}, out: {external: true}}',
  );
  const dataOf = ({ Data = '' }: { Data?: string }) => Buffer.from(Data, 'base64').toString();
  assert.deepEqual([...secrets, ...configs].map(dataOf), ['secret', 'x=value', 'value']);
});

test('the merged file → gives the same specs, whatever texts it contains', async () => {
  const text = fc.string();
  await fc.assert(
    fc.property(text, text, fc.integer({ min: 1, max: 1e12 }), (value, word, delay) => {
      const quote = (item: string): string => JSON.stringify(item.replaceAll('$', '$$$$'));
      const original =
        `services: {web: {image: a, environment: {X: ${quote(value)}}, command: [${quote(word)}], ` +
        `labels: {delay: "5"}, extra_hosts: ["a:::1"], cpus: 0.5, ` +
        `deploy: {update_config: {delay: ${delay}ns}}}}`;
      const loaded = load(original);
      assert.deepEqual(specs(renderProject(loaded.project)), stackSpecs('s', loaded));
    }),
  );
});

test('security_opt: no-new-privileges in any spelling → in the spec, also after stack config', () => {
  const privilegesOf = ({ services }: StackSpecs): unknown =>
    services[0]?.TaskTemplate.ContainerSpec.Privileges;
  const file = (options: string): string => `services: {a: {image: a, security_opt: ${options}}}`;
  for (const end of ['', ':true', '=true', ': true', ':True', '=1', ':false, no-new-privileges']) {
    const text = file(`[no-new-privileges${end}]`);
    for (const each of [text, renderProject(load(text).project)]) {
      assert.deepEqual(privilegesOf(specs(each)), { NoNewPrivileges: true }, each);
      assert.deepEqual(load(each).warnings, []);
    }
  }
  for (const options of ['[]', '["$EMPTY"]', '[no-new-privileges:false]', '[label=disable]']) {
    assert.equal(privilegesOf(specs(file(options))), undefined, options);
  }
  const mixed = file('[seccomp:unconfined, no-new-privileges]');
  assert.match(load(mixed).warnings.join(), /security_opt\[0\] is ignored: only no-new-priv/);
  assert.throws(() => load(file('[no-new-privileges:maybe]')), /\[0\] must be true or false/);
  assert.throws(() => load(file('[no_new_privilege]')), /did you mean no-new-privileges\?/);
});

test('several wrong keys → one error that names each, with the key that was probably meant', () => {
  const text = `services:
  a: {image: a, enviroment: {}, deploy: {replica: 1}}
  b: {image: a, ports: [{taget: 1}], cpuset: "1", colour: red}
  c: {image: a, tty: maybe}`;
  const unknown = 'is not a key of the Compose specification';
  const lines = [
    `1.yml, line 2: services.a.enviroment ${unknown}: did you mean environment?`,
    `1.yml, line 2: services.a.deploy.replica ${unknown}: did you mean replicas?`,
    `1.yml, line 3: services.b.ports[0].taget ${unknown}: did you mean target?`,
    '1.yml, line 3: services.b.cpuset is not supported: use deploy.resources',
    `1.yml, line 3: services.b.colour ${unknown}`,
  ];
  assert.throws(() => load(text), { code: 'invalid_argument', message: lines.join('\n') });
  assert.throws(() => load('service: {}\nvolume: {}'), /mean services\?\n.*mean volumes\?$/);
  const many = Array.from({ length: 50 }, (_, at) => `s${at}: {x: 1, y: 1, z: 1}`);
  assert.throws(() => load(`services: {${many}}`), { message: /^(.*\n){9}.*$/ });
});
