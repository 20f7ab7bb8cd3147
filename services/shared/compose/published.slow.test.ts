/** Compares the specs with the requests that the stock client makes of published stack files. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, test } from 'node:test';
import { settings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { publishedData } from '#test/support/published-data';
import { loadCompose } from './load.ts';
import { stackSpecs } from './specs/stack-specs.ts';

const { folder, skip } = publishedData('stacks');

type Json = Readonly<Record<string, unknown>>;

/** Zeros that mean the same as nothing. Elsewhere, for example in Replicas, 0 is a value. */
const zeroIsNothing = new Set(['MaxFailureRatio', 'ForceUpdate', 'PublishedPort']);
/** Ids that only the daemon knows, and the address of a port, which the stock client ignores. */
const unknown = ['SecretID', 'ConfigID', 'HostIP'];
/** Equal published ports and references come in random order from the stock client. */
const unordered = new Set(['Ports', 'Configs', 'Secrets']);

function isNothing(key: string, value: unknown): boolean {
  if (value === 0) return zeroIsNothing.has(key);
  if (key === 'Protocol' && value === 'tcp') return true;
  if (value === null || value === undefined || value === false || value === '') return true;
  // Empty objects say which mode a service has.
  return typeof value === 'object' && Object.keys(value).length === 0 && !/Global|Repl/.test(key);
}

/** The stock client sends several mounts of one target, which a daemon refuses. Compose takes the last. */
function lastOfEachTarget(mounts: readonly Json[]): Json[] {
  return [...new Map(mounts.map((mount) => [mount.Target, mount])).values()];
}

/** Removes what says nothing, and the ids that only the daemon knows. */
function essential(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) {
    const items = (key === 'Mounts' ? lastOfEachTarget(value) : value).map((item) =>
      essential(item),
    );
    const text = (item: unknown): string => JSON.stringify(item);
    return unordered.has(key) ? items.sort((a, b) => (text(a) < text(b) ? -1 : 1)) : items;
  }
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value)
    .filter(([name]) => !unknown.includes(name))
    .map(([name, item]) => [name, essential(item, name)] as const)
    .filter(([name, item]) => key === 'Labels' || key === 'Options' || !isNothing(name, item))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries);
}

/** The stock client drops `depends_on`. */
function withoutDependencies(spec: ServiceSpecJson): ServiceSpecJson {
  const { [settings.dependsOn.name]: _, ...Labels } = spec.Labels ?? {};
  return { ...spec, Labels };
}

function byName(a: ServiceSpecJson, b: ServiceSpecJson): number {
  return a.Name < b.Name ? -1 : 1;
}

function variablesOf(path: string): Readonly<Record<string, string>> {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  const given = lines.filter((line) => /^\w+=/.test(line));
  return Object.fromEntries(
    given.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  );
}

/** `later` is the text of a further file. */
function load(stack: string, later = '{}') {
  const directory = join(folder, stack);
  const files = readdirSync(directory).filter((name) => /^compose(\.\d+)?\.yml$/.test(name));
  const sorted = files.sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const variables = { HOME: '/home/user', ...variablesOf(join(directory, 'vars.env')) };
  const texts = sorted.map((name) => ({ name, text: readFileSync(join(directory, name), 'utf8') }));
  const outside = {
    variable: (name: string) =>
      Object.hasOwn(variables, name) ? variables[name as 'HOME'] : undefined,
    resolvePath: (path: string) => resolve(directory, path),
    readFile: (path: string) => readFileSync(path),
  };
  return loadCompose([...texts, { name: 'later.yml', text: later }], outside, ['*']);
}

describe('published stack files', { skip }, () => {
  const names = skip === false ? readdirSync(folder).sort() : [];
  const has = (stack: string, file: string): boolean => existsSync(join(folder, stack, file));

  for (const stack of names.filter((name) => has(name, 'message.txt'))) {
    const isBroken = readFileSync(join(folder, stack, 'message.txt'), 'utf8').includes('invalid');
    test(`${stack}, which the stock client refuses → ${isBroken ? 'refused' : 'accepted'}`, () => {
      if (isBroken) {
        assert.throws(() => load(stack), /^ShoalError: compose\.yml, line \d+: .*no closing brace/);
        return;
      }
      const services = Object.keys(load(stack).project.services);
      const images = services.map((name) => `${name}: {image: busybox}`);
      const specs = stackSpecs(stack, load(stack, `services: {${images.join(', ')}}`));
      assert.equal(specs.services.length, services.length);
    });
  }

  for (const stack of names.filter((name) => has(name, 'requests.json'))) {
    test(`${stack} → the specs of the stock client`, () => {
      const text = readFileSync(join(folder, stack, 'requests.json'), 'utf8');
      const recorded = JSON.parse(text.replaceAll('@DIR@', join(folder, stack))) as {
        path: string;
        body: Json;
      }[];
      // The stock client drops these keys.
      const services = Object.keys(load(stack).project.services);
      const dropped = ['tmpfs', 'container_name', 'links', 'external_links'];
      const keys = dropped.map((key) => `${key}: !reset null`).join(', ');
      const resets = services.map((name) => `${name}: {${keys}}`);
      const made = stackSpecs(stack, load(stack, `services: {${resets.join(', ')}}`));
      const specs = { ...made, services: made.services.map(withoutDependencies).sort(byName) };
      for (const kind of ['networks', 'secrets', 'configs', 'services'] as const) {
        const expected = recorded.filter(({ path }) => path === `/${kind}/create`);
        assert.deepEqual(
          specs[kind].map((spec) => essential(spec)),
          expected.map(({ body }) => essential(body)),
        );
      }
    });
  }
});
