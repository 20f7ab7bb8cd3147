/** Users copy the examples, so these must name only images that still get fixes, and use them safely. */
import assert from 'node:assert/strict';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';

/** Each release compares these tags with those that their publishers still build. */
const maintained = [
  'balabit/syslog-ng:4.11.0',
  'debian:13-slim',
  'mariadb:11.4',
  'node:26-slim',
  'postgres:19',
  'prom/node-exporter:v1.12.1',
  'prom/prometheus:v3.13.2',
  'redis:7.2',
  'wordpress:7-apache',
];

/** The examples build these themselves. */
const own = /^(scratch$|(shop|shoal-postgres|greet):)/;

test('examples: the public images → exactly those that a release checks', () => {
  const images = ['examples', 'parts']
    .map((name) => join(import.meta.dirname, '../..', name))
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((path) => join(folder, path)),
    )
    .filter((path) => /(\.yml|Dockerfile)$/.test(path) && !path.includes('node_modules'))
    .flatMap((path) => readFileSync(path, 'utf8').split('\n'))
    .flatMap((line) => /^(?:image:|FROM) (\S+)/.exec(line.trim())?.[1] ?? [])
    .filter((image) => !own.test(image));
  assert.deepEqual([...new Set(images)].sort(), maintained);
});

interface Service {
  readonly image?: string;
  readonly environment?: Readonly<Record<string, unknown>>;
  readonly entrypoint?: readonly string[];
}

function servicesWith(repository: string): Service[] {
  const folder = join(import.meta.dirname, '../../examples');
  const services = readdirSync(folder)
    .filter((name) => name !== 'README.md')
    .map((name) =>
      parse(readFileSync(join(folder, name, 'compose.yml'), 'utf8'), { logLevel: 'error' }),
    )
    .flatMap((file) => Object.values<Service>(file.services))
    .filter(({ image }) => image?.startsWith(`${repository}:`));
  assert.ok(services.length > 0, `an example uses ${repository}`);
  return services;
}

test("examples: MariaDB → root's password is a secret, and root has no login from the network", () => {
  for (const { environment = {} } of servicesWith('mariadb')) {
    assert.equal(environment.MARIADB_RANDOM_ROOT_PASSWORD, undefined, 'the image would log it');
    assert.match(String(environment.MARIADB_ROOT_PASSWORD_FILE), /^\/run\/secrets\//);
    assert.equal(environment.MARIADB_ROOT_HOST, 'localhost');
  }
});

test('examples: syslog-ng → it is the first process, so that it gets the stop signal', () => {
  for (const { entrypoint } of servicesWith('balabit/syslog-ng'))
    assert.equal(entrypoint?.[0], '/usr/sbin/syslog-ng');
});

/** The texts that users copy from, by path. */
function copiedTexts(): (readonly [string, string])[] {
  const root = join(import.meta.dirname, '../..');
  return globSync(['docs/{guides,reference}/*.md', 'examples/*/compose.yml'], { cwd: root }).map(
    (path) => [path, readFileSync(join(root, path), 'utf8')],
  );
}

test('manual and examples: PostgreSQL → no mount at the path that its image refuses', () => {
  for (const [path, text] of copiedTexts()) {
    assert.doesNotMatch(text, /[:=]\/var\/lib\/postgresql\/data\b/, path);
  }
});

test("manual: curl → writes no file of the system itself, which AppArmor's profile denies", () => {
  for (const [path, text] of copiedTexts()) {
    assert.doesNotMatch(text, /\bcurl [^|\n]*(-o|--output) \/(etc|usr|var)\//, path);
  }
});
