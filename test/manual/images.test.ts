/** Users copy the examples, so these must name only images that still get fixes. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

/** Each release compares these tags with those that their publishers still build. */
const maintained = [
  'balabit/syslog-ng:4.11.0',
  'debian:13-slim',
  'mariadb:11.4',
  'node:22-slim',
  'postgres:17',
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
