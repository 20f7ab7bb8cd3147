/**
 * Compares Shoal's reading of generated files with that of Compose. They must be equal unless Shoal
 * warns of the difference, and then its reading must be that of `docker stack`. Each case is one
 * service, so that one call of a client answers many.
 */
import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { essential, withNormalLists } from '#services/shared/service-spec/compare';
import { skipWithoutClients } from '#test/support/current-clients';
import { runs } from '#test/support/runs';
import type { Loaded } from './load.ts';
import { stackSpecs } from './specs/stack-specs.ts';
import { loadProject } from './testing/compose-project.ts';
import { envFile, objects, optionsFor, template, variables } from './testing/generators.ts';
import { composeConfig, type OracleProject, stackConfig } from './testing/oracle.ts';

/** `NAME` stands for the name of the service in all texts and paths. */
interface Case {
  /** The options of the service in the first file and in the second. */
  readonly options: readonly [string, string?];
  readonly include?: string;
  readonly files?: Readonly<Record<string, string>>;
}

type Named = readonly [name: string, one: Case];

function projectOf(cases: readonly Named[]): OracleProject {
  const named = (name: string, text: string): string => text.replace(/\bNAME\b/g, name);
  const services = (file: 0 | 1): string => {
    const lines = cases.map(([name, { options }]) =>
      named(name, `  NAME: {image: a, ${options[file] ?? ''}}\n`),
    );
    return `services:\n${lines.join('')}`;
  };
  const includes = cases.flatMap(([name, { include }]) => (include ? named(name, include) : []));
  const include = includes.length === 0 ? '' : `include: [${includes.join(', ')}]\n`;
  const others = cases.flatMap(([name, { files = {} }]) =>
    Object.entries(files).map((file) => file.map((text) => named(name, text))),
  );
  const files = { '1.yml': include + services(0) + objects, '2.yml': services(1) };
  return {
    files: { ...files, ...Object.fromEntries(others) },
    variables,
    names: Object.keys(files),
  };
}

interface Service {
  readonly environment?: Readonly<Record<string, string | null>>;
}

/** Returns the services as a client reads them. Cases that it refuses are found by halving. */
function readings(ask: typeof composeConfig, cases: readonly Named[]): [string, Service][] {
  const output = cases.length === 0 ? '{"services": {}}' : ask(projectOf(cases));
  if (output !== undefined) {
    return Object.entries((ask === composeConfig ? JSON.parse(output) : parse(output)).services);
  }
  if (cases.length === 1) return [];
  const half = cases.length >> 1;
  return [...readings(ask, cases.slice(0, half)), ...readings(ask, cases.slice(half))];
}

function load(named: Named): Loaded {
  const { files, names } = projectOf([named]);
  return loadProject({ files, variables, stack: 's' }, ...names);
}

/** Calls `check` for each case that Compose accepts, which must be most of them. */
async function forAll(
  generator: fc.Arbitrary<Case>,
  check: (named: Named, loaded: Loaded, expected: Service) => void,
): Promise<void> {
  const samples = await fc.sample(generator, { numRuns: runs(400) });
  const cases = samples.map((one, at): Named => [`c${at}`, one]);
  const expected = new Map(readings(composeConfig, cases));
  assert.ok(expected.size >= cases.length * 0.9, `Compose accepts only ${expected.size} cases`);
  const failures: string[] = [];
  for (const named of cases) {
    const service = expected.get(named[0]);
    try {
      if (service !== undefined) check(named, load(named), service);
    } catch (error) {
      failures.push(`${JSON.stringify(named[1])}\n${(error as Error).message}`);
    }
  }
  const shortest = failures.sort((a, b) => a.length - b.length).slice(0, 3);
  assert.ok(failures.length === 0, `${failures.length} cases differ:\n${shortest.join('\n')}`);
}

const ownEnvironment = ([name]: Named, { project }: Loaded): Service['environment'] =>
  project.services[name]?.environment;

function composeEnvironment({ environment = {} }: Service): Service['environment'] {
  const entries = Object.entries(environment);
  return Object.fromEntries(
    entries.map(([key, text]) => [key, text?.replaceAll('$$', '$') ?? null]),
  );
}

function checkEnvironment(named: Named, loaded: Loaded, expected: Service): void {
  assert.deepEqual(ownEnvironment(named, loaded), composeEnvironment(expected));
}

/** For texts that both clients may accept. `isComparable` says which ones `docker stack` knows. */
async function checkBothReadings(
  generator: fc.Arbitrary<Case>,
  isComparable: (one: Case) => boolean,
): Promise<void> {
  const warned: Named[] = [];
  await forAll(generator, (named, loaded, expected) => {
    if (!loaded.warnings.some((text) => text.includes('Compose'))) {
      checkEnvironment(named, loaded, expected);
      return;
    }
    assert.notDeepEqual(ownEnvironment(named, loaded), composeEnvironment(expected));
    if (isComparable(named[1])) warned.push(named);
  });
  const expected = new Map(readings(stackConfig, warned));
  for (const named of warned) {
    const own = ownEnvironment(named, load(named));
    assert.deepEqual(own, expected.get(named[0])?.environment ?? {}, JSON.stringify(named[1]));
  }
}

/** Returns the spec without what the two write differently for the same container. */
function comparable(loaded: Loaded): unknown {
  const [first] = stackSpecs('s', loaded).services;
  assert.ok(first);
  const spec = withNormalLists(first);
  const container = spec.TaskTemplate.ContainerSpec;
  const files = { '/run/secrets': container.Secrets ?? [], '/': container.Configs ?? [] };
  for (const [directory, references] of Object.entries(files)) {
    for (const { File } of references) if (File) File.Name = posix.resolve(directory, File.Name);
  }
  for (const mount of container.Mounts ?? []) {
    mount.Target = posix.resolve(mount.Target);
    mount.BindOptions = { Propagation: mount.BindOptions?.Propagation ?? '' };
  }
  container.Hosts?.sort();
  return essential(withNormalLists(spec));
}

/** Compose writes each option in its long form, which Shoal then reads. */
function checkSpec([name]: Named, loaded: Loaded, expected: Service): void {
  const files = { 'c.yml': `services: {${name}: ${JSON.stringify(expected)}}${objects}` };
  assert.deepEqual(comparable(loaded), comparable(loadProject({ files }, 'c.yml')));
}

describe('generated files', { skip: skipWithoutClients }, () => {
  test('variables in a value → as in Compose, or as in docker stack with a warning', async () => {
    const cases = template.map(
      (text): Case => ({
        options: [`environment: {X: ${JSON.stringify(text)}}`],
      }),
    );
    // `docker stack` has no nested variables, alternatives, lone dollar signs or project name.
    const unknown = /\$\{\w+[-:?][^}]*\$\{|\$\{\w+:?[+?]|\$[ (1]|PROJECT|\$\{\w+-[^}]*:-/;
    await checkBothReadings(cases, ({ options }) => !unknown.test(options[0]));
  });

  test('env_file as a path → as in Compose, or as in docker stack with a warning', async () => {
    const cases = envFile.map(
      (text): Case => ({
        options: ['env_file: NAME.env'],
        files: { 'NAME.env': text },
      }),
    );
    await checkBothReadings(cases, () => true);
  });

  test('env_file in the long form → as in Compose', async () => {
    const format = fc.constantFrom('', ', required: false');
    const cases = fc.tuple(envFile, envFile, format).map(
      ([a, b, more]): Case => ({
        options: [`env_file: [{path: NAME.a}, {path: NAME.b${more}}], environment: {C: own}`],
        files: { 'NAME.a': a, 'NAME.b': b },
      }),
    );
    await forAll(cases, checkEnvironment);
  });

  test('two files of variables → as in Compose', async () => {
    const cases = fc.tuple(envFile, envFile).map(
      ([a, b]): Case => ({
        options: [''],
        include: '{path: NAME.yml, env_file: [NAME.a, NAME.b]}',
        files: {
          'NAME.yml': 'services: {NAME: {environment: {X: "$A|$B|$C|$SET"}}}',
          'NAME.a': a,
          'NAME.b': b,
        },
      }),
    );
    await forAll(cases, checkEnvironment);
  });

  test('short and long forms in two files → the spec of what Compose makes of them', async () => {
    await forAll(
      optionsFor(2).map(([a = '', b = '']): Case => ({ options: [a, b] })),
      checkSpec,
    );
  });

  test('extends from another directory → the spec of what Compose makes of it', async () => {
    const cases = optionsFor(2).map(
      ([base, own]): Case => ({
        options: [`extends: {file: sub/NAME.yml, service: base}, ${own}`],
        files: { 'sub/NAME.yml': `services: {base: {${base}}}` },
      }),
    );
    await forAll(cases, checkSpec);
  });

  test('a file changes what it includes → the spec of what Compose makes of it', async () => {
    const cases = optionsFor(2).map(
      ([base, own = '']): Case => ({
        options: [own],
        include: 'sub/NAME.yml',
        files: { 'sub/NAME.yml': `services: {NAME: {${base}}}` },
      }),
    );
    await forAll(cases, checkSpec);
  });
});
