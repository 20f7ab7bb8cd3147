import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type ArchiveEntry, packArchive, unpackArchive } from '#model/files/archive';
import { bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import { loadProject } from '#services/shared/compose/testing/compose-project';
import { runs } from '#test/support/runs';
import { layOut } from './layout.ts';
import { keyOf, liesIn, pathFrom, pathOfKey } from './names.ts';
import { type HomeMount, homeMountsOf } from './rewrite.ts';
import type { Layout, ProjectFiles } from './types.ts';

/** The project lies in /app. An empty file is a data file. */
function projectWith(
  texts: Readonly<Record<string, string>>,
): Pick<ProjectFiles, 'kindOf' | 'read' | 'follow'> {
  const files = new Map(Object.entries(texts).map(([name, text]) => [`/app/${name}`, text]));
  const below = (path: string): string[] => [...files.keys()].filter((one) => liesIn(one, path));
  const entryOf = (path: string, text?: string): ArchiveEntry => ({
    ...{ path, mode: 0o755, data: Buffer.from(text ?? '') },
    kind: text === undefined ? 'folder' : 'file',
  });
  return {
    kindOf: (path) => {
      if (files.has(path)) return files.get(path) === '' ? 'data-file' : 'file';
      return below(path).length > 0 ? 'folder' : 'missing';
    },
    follow: (_, path) => path,
    read: (path, skipped) => {
      const names = below(path)
        .filter((one) => !skipped.some((other) => one === other || liesIn(one, other)))
        .map((one) => pathFrom(path, one).split('/'))
        .flatMap((parts) => parts.map((_, at) => parts.slice(0, at + 1).join('/')));
      const entries = ['', ...new Set(names)].map((name) =>
        entryOf(name, files.get(posix.join(path, name))),
      );
      return { kind: 'read', entries };
    },
  };
}

interface Result {
  readonly layout: Layout;
  readonly mounts: readonly (readonly HomeMount[])[];
}

function layOutFor(
  services: readonly (readonly string[])[],
  files: Readonly<Record<string, string>> = {},
  existing: readonly string[] = [],
): Result {
  const entries = services.map((volumes, at) => [`s${at}`, { image: 'a', volumes }]);
  const text = JSON.stringify({ services: Object.fromEntries(entries) });
  const loaded = loadProject({ files: { 'c.yml': text } }, 'c.yml');
  const layout = layOut({
    ...{ directory: '/app', mounts: bindMountsOf(loaded), files: projectWith(files) },
    ...{ volumeKeys: existing, archiveKeys: existing },
  });
  const all = Object.entries(loaded.project.services);
  return { layout, mounts: all.map(([key, service]) => homeMountsOf(key, service, layout)) };
}

/** A line for each service. A plus sign marks a volume that has an archive. */
function outline(...input: Parameters<typeof layOutFor>): string[] {
  const { layout, mounts } = layOutFor(...input);
  const textOf = ({ target, home }: HomeMount): string => {
    const { key } = home;
    if (home.kind === 'archive') return `${target}=${key}`;
    return `${target}=${posix.join(key + (layout.archives.has(home.key) ? '+' : ''), home.subpath)}`;
  };
  return mounts.map((all) => all.map(textOf).join(' '));
}

test('layout: each kind of path → an archive if it is configuration, else a volume', () => {
  const files = { conf: 'x', 'html/i': 'x', 'www/i': 'x', acme: '', notes: 'x' };
  const mounts = ['./conf:/c', './html:/h:ro', './www:/w', './data:/d', './none:/n:ro'];
  assert.deepEqual(outline([mounts, ['./acme:/a', './notes:/n:rw']], files), [
    '/c=ro.conf /d=path.data /h=ro.html /n=path.none /w=path.www+',
    '/a=file.acme+/acme /n=file.notes+/notes',
  ]);
});

test('layout: a reader of a folder inside a written one → that part of the volume', () => {
  assert.deepEqual(outline([['./www:/w'], ['./www/static:/s:ro']], { 'www/static/a': 'x' }), [
    '/w=path.www+',
    '/s=path.www+/static',
  ]);
});

test('layout: a file is mounted read-only on top of its folder → its edits leave the volume alone', () => {
  const services = [['./config:/c', './config/app:/c/app:ro'], ['./config:/x:ro']];
  const archiveWith = (app: string) =>
    layOutFor(services, { 'config/app': app }).layout.archives.get('path.config');
  assert.deepEqual(archiveWith('1'), archiveWith('2'));
  assert.equal(
    outline(services, { 'config/app': '1' })[1],
    '/x=path.config+ /x/app=ro.config--app',
  );
});

test('layout: a checkout lacks a data file, or has filled it → the same volume', () => {
  for (const files of [{}, { db: 'rows' }] as Record<string, string>[])
    assert.match(outline([['./db:/db']], files, ['file.db']).join(), /^\/db=file\.db\+?\/db$/);
});

test('layout: a checkout lacks what the services read → unfit, instead of an empty folder', () => {
  const { layout } = layOutFor([['./certs:/c:ro']], {}, ['ro.certs']);
  assert.match(layout.unfit.get('/app/certs') ?? '', /is missing, but/);
});

const sources = ['.', './a', './a/b', './a/b/c', './a/d', './e'];
const mountLists = fc
  .array(fc.tuple(fc.constantFrom(...sources), fc.boolean()), { minLength: 1, maxLength: 3 })
  .map((all) => all.map(([source, isRo], at) => `${source}:/m${at}${isRo ? ':ro' : ''}`));
const stacks = fc.array(mountLists, { minLength: 1, maxLength: 3 });
const contents = fc
  .subarray(sources.map((source) => posix.join(source, 'file')))
  .map((names) => Object.fromEntries(names.map((name) => [name, name])));

/** Where the containers find each file of the project that they mount: `KEY/PATH` of its home. */
function placesOf(services: readonly (readonly string[])[], { mounts }: Result) {
  return services.flatMap((written, at) =>
    written.flatMap((text) => {
      const [source = '', target = '', option] = text.split(':');
      const seen = sources
        .map((folder) => posix.join('/app', folder, 'file'))
        .filter((file) => liesIn(file, posix.join('/app', source)));
      return seen.map((file) => {
        const path = posix.join(target, pathFrom(posix.join('/app', source), file));
        const mount = mounts[at]?.findLast((one) => liesIn(path, one.target)) ?? assert.fail(path);
        const { home } = mount;
        const inner = posix.join(
          'subpath' in home ? home.subpath : '',
          pathFrom(mount.target, path),
        );
        const writes = home.kind === 'volume' && !mount.isReadOnly;
        assert.equal(writes, option === undefined, `${text} may write to ${file}`);
        return { file, home, inner, writes, place: `${home.key}/${inner}` };
      });
    }),
  );
}

test('layout: any mounts → all services see the same files, with the content of the project', async () => {
  const property = fc.property(stacks, contents, (services, files) => {
    const result = layOutFor(services, files);
    const places = placesOf(services, result);
    for (const { file, home, inner, place } of places) {
      const writer = places.find((other) => other.file === file && other.writes);
      assert.equal(place, writer?.place ?? place, file);
      const { entries } = result.layout.archives.get(home.key) ?? {};
      const found = entries && unpackArchive(packArchive(entries)).find((e) => e.path === inner);
      assert.equal(found && Buffer.from(found.data).toString(), files[pathFrom('/app', file)]);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: runs(1000) });
});

test('layout: the mounts and the checkout change → a writer finds the data where it was written', async () => {
  const versions = fc.array(fc.tuple(stacks, contents), { minLength: 2, maxLength: 3 });
  const property = fc.property(versions, (all) => {
    const existing: string[] = [];
    const written = new Map<string, string>();
    for (const [services, files] of all) {
      const result = layOutFor(services, files, existing);
      for (const { file, place } of placesOf(services, result).filter(({ writes }) => writes)) {
        assert.equal(place, written.get(file) ?? place, file);
        written.set(file, place);
      }
      existing.push(...result.layout.paths.map(({ home }) => home.key));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: runs(1000) });
});

test('keys: → as released, the same in every checkout, and different for different paths', () => {
  const keyAt = (directory: string, path: string): string =>
    keyOf('path', directory, posix.join(directory, path));
  const paths = ['data', 'data/db', 'conf.d', '../my-data', 'data--db', '.', 'Daten/ü ñ'];
  const keys = paths.map((path) => keyAt('/srv/one', path));
  assert.deepEqual(keys, [
    ...['path.data', 'path.data--db', 'path.conf.d', 'path...--my-data'],
    ...['path.data-db---921054b4', 'path.project---e3b0c442', 'path.Daten---06f48408'],
  ]);
  assert.deepEqual(
    keys.flatMap((key) => pathOfKey('/srv/one', key) ?? []),
    ['/srv/one/data', '/srv/one/data/db', '/srv/one/conf.d', '/srv/my-data'],
  );
  assert.deepEqual(
    paths.map((path) => keyAt('/home/ann/two', path.normalize('NFD'))),
    keys,
  );
});
