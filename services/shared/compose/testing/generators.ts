// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose files
/** Generates parts of Compose files and env files. Compose accepts nearly all of them. */
import * as fc from 'fast-check';

type Texts = fc.Arbitrary<string>;

export const variables = { HOME: '/home/me', SET: 'val', EMPTY: '', MODE: '440' };

const one = (...texts: readonly string[]): Texts => fc.constantFrom(...texts);
const joined = (...parts: readonly Texts[]): Texts => fc.tuple(...parts).map((all) => all.join(''));
const some = (item: Texts, maxLength: number, separator = ''): Texts =>
  fc.array(item, { maxLength }).map((all) => all.join(separator));
const quoted = (texts: Texts): Texts => texts.map((text) => JSON.stringify(text));
const listOf = (item: Texts): Texts =>
  fc.uniqueArray(item, { minLength: 1, maxLength: 3 }).map((all) => `[${all.join(', ')}]`);

/** Some of the keys, as the inside of a mapping. */
function keys(values: Readonly<Record<string, Texts>>, ...required: readonly string[]): Texts {
  return fc.record(values, { requiredKeys: [...required] }).map((record) =>
    Object.entries(record)
      .map(([key, value]) => `${key}: ${value}`)
      .join(', '),
  );
}

const mapOf = (...given: Parameters<typeof keys>): Texts => keys(...given).map((all) => `{${all}}`);

const name = one('SET', 'EMPTY', 'NONE', 'A', 'COMPOSE_PROJECT_NAME');
// Compose miscounts `{{` and `{}` in a default, so every opening brace has a letter after it.
const literal = one('a', 'B', '1', ' ', '/', ':', '-', '+', '?', '#', 'ü', '{a}', '{a:{b}}');
const dollar = one('$$', '$1', '$ ', '$(', '$${SET}');

export const template: Texts = fc.letrec<{ text: string; piece: string }>((tie) => ({
  text: some(tie('piece'), 4),
  piece: fc.oneof(
    { maxDepth: 2 },
    literal,
    dollar,
    joined(one('$'), name),
    joined(one('${'), name, one('}')),
    joined(one('${'), name, one(':-', '-', ':+', '+'), tie('text'), one('}')),
    joined(one('${SET'), one(':?', '?'), tie('text'), one('}')),
  ),
})).text;

const plainValue = joined(
  one('', '', '#', '=', 'x"', "x'"),
  template,
  one('', '$', ' ', '\\', '\t#'),
);
const inQuotes = some(
  fc.oneof(literal, one('$SET', '${A}', '$$', '\n', '\\\\', '\\n', '\\t', '\\a', '\\$', '\\x')),
  5,
);
const envValue = fc.oneof(
  plainValue,
  joined(one('"'), inQuotes, one('', '\\"', "'", '\\0101'), one('"')),
  joined(one("'"), inQuotes, one('', "\\'", '"'), one("'")),
);
const envName = one('A', 'A', 'B', 'C', 'SET', 'a.b', 'a[0]');

function envFileOf(prefix: Texts, sign: Texts): Texts {
  const assignment = joined(prefix, envName, sign, envValue, one('', '', ' # note', ' '));
  const line = fc.oneof({ arbitrary: assignment, weight: 5 }, one('', '# note', 'SET', 'NONE'));
  return some(joined(line, one('\n')), 4);
}

/** Mostly files that `docker stack` accepts, too. */
export const envFile: Texts = fc.oneof(
  envFileOf(one(''), one('=')),
  envFileOf(one('', ' ', 'export '), one('=', '= ', ' = ', ': ')),
);

const number = one('1', '15', '1.5', '.5', '2.');
const duration = joined(number, one('ms', 's', 'm', 'h', 'd', 'us'), one('', '30s', '1w'));
const size = joined(number, one('', ' '), one('k', 'm', 'MB', 'MiB', 'g', 'Gb'));
const mode = one('0440', '440', '0o440', '0x100', '"440"', '"0400"', '"${MODE}"');

const port = fc.oneof(
  quoted(
    joined(
      one('', '', '127.0.0.1:', '0.0.0.0:', '[::1]:', '::1:'),
      one(':80', '80:80', '81:80', '80:81', '80-81:80-81', ':80-81', '${NONE}:80', '0:81'),
      one('', '', '/tcp', '/udp'),
    ),
  ),
  one('80', '"80-81"', '"81/udp"'),
  mapOf(
    {
      target: one('80', '81', '"80"'),
      published: one('80', '"81"', '""'),
      protocol: one('tcp', 'udp'),
      host_ip: one('127.0.0.1', '"::1"'),
    },
    'target',
  ),
);

/** Compose's result for a target that is twice in one list depends on the earlier files. */
const listWithEach = (...items: readonly Texts[]): Texts =>
  fc
    .tuple(...items)
    .chain((all) => fc.shuffledSubarray(all, { minLength: 1 }))
    .map((all) => `[${all.join(', ')}]`);

const volumeAt = (target: string): Texts =>
  fc.oneof(
    quoted(
      joined(
        one('data:', './x:', './a/../x:', '/x:', '~/x:', '${NONE:-$HOME/x}:'),
        one(target, `${target}/`),
        one('', '', ':ro', ':rw', ':ro,nocopy', ':rshared'),
      ),
    ),
    one(
      target,
      `{type: volume, source: data, target: ${target}, read_only: true}`,
      `{type: bind, source: ./y, target: ${target}}`,
    ),
    size.map((text) => `{type: tmpfs, target: ${target}, tmpfs: {mode: 01777, size: ${text}}}`),
  );

const referenceTo = (target: string): Texts =>
  mapOf({ source: one('x', 'y'), target: one(target), mode }, 'source', 'target');

const references = (directory: string): Texts =>
  listWithEach(fc.oneof(one('x'), referenceTo(`${directory}/x`)), one('y'), referenceTo('/other'));

const pairs = fc.oneof(
  one('A=1', 'A=2').chain((first) => listOf(one(first, 'B=x=y', 'C', 'SET'))),
  mapOf({ A: one('3', '""'), B: one('z', 'null'), SET: one('null', 'own') }),
);

const hosts = fc.oneof(
  listOf(quoted(joined(one('a', 'b'), one(':', '='), one('1.1.1.1', '2.2.2.2', '[::1]')))),
  mapOf({ a: one('1.1.1.1', '[3.3.3.3, 2.2.2.2]'), c: one('"::2"') }),
);

const textOrList = (item: Texts): Texts => fc.oneof(item, listOf(item));

const forms: Readonly<Record<string, Texts>> = {
  ports: listOf(port),
  volumes: listWithEach(volumeAt('/d'), volumeAt('/e')),
  secrets: references('/run/secrets'),
  configs: references(''),
  environment: pairs,
  labels: pairs,
  sysctls: fc.oneof(listOf(one('a=1', 'b=2')), mapOf({ a: one('3') })),
  extra_hosts: hosts,
  dns: textOrList(one('1.1.1.1', '8.8.8.8')),
  tmpfs: textOrList(one('/run', '/tmp:size=1m')),
  cap_add: listOf(one('NET_ADMIN', 'SYS_TIME')),
  command: one('a b', '[c]', `"d 'e f' \\"g h\\""`),
  user: one('me', 'you'),
  restart: one('"no"', 'always', 'on-failure:2'),
  stop_grace_period: duration,
  shm_size: size,
  ulimits: one('{nofile: 5}', '{nofile: {soft: 1, hard: 2}}', '{nproc: 0x10}'),
  logging: mapOf({ driver: one('local', 'syslog'), options: one('{a: b}', '{c: d}') }),
  healthcheck: mapOf({
    test: one('a b', '[CMD, c]'),
    interval: duration,
    retries: one('3', '"010"'),
  }),
  networks: one('[front]', '[back]', '{front: {aliases: [a]}}', '{front: {aliases: [b]}, back: }'),
  deploy: mapOf({
    replicas: one('2', '010', '"3"'),
    labels: pairs,
    resources: joined(one('{limits: {memory: '), size, one('}}')),
    placement: one('{constraints: [a==b]}', '{constraints: [c==d]}'),
  }),
};

/** The objects that generated services refer to. */
export const objects = `
volumes: {data: }
networks: {front: , back: }
secrets: {x: {external: true}, y: {external: true}}
configs: {x: {external: true}, y: {external: true}}
`;

/** Options of a service for `count` files. They have the same few keys, so that these meet. */
export function optionsFor(count: number): fc.Arbitrary<string[]> {
  return fc.subarray(Object.entries(forms), { minLength: 1, maxLength: 3 }).chain((chosen) => {
    const tag = one('', '', '', '', '', '', '!override ', '!reset ');
    const tagged = chosen.map(([key, value]) => [key, joined(tag, value)]);
    const later = keys(Object.fromEntries(tagged));
    const first = keys(Object.fromEntries(chosen), ...chosen.map(([key]) => key));
    return fc.tuple(first, ...Array.from({ length: count - 1 }, () => later));
  });
}
