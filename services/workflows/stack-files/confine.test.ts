import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { readBuild } from '#services/shared/compose/build/settings';
import { bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import type { FilesContext } from './context.ts';
import { partsDirectory } from './parts.ts';
import { sourceOf } from './source.ts';

const folder = mkdtempSync(join(tmpdir(), 'shoal-confine-'));
after(() => rmSync(folder, { recursive: true }));
const directory = join(folder, 'repo');
const outside = join(folder, 'repo-2');
const services = 'services: {other: {image: a}}';
const files = {
  'repo-2/file': services,
  'repo/Dockerfile': 'FROM a',
  'repo/..env': 'A=b',
  'repo/c/c.yml': services,
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}
for (const name of ['link', 'a/Dockerfile', 'b/.dockerignore', 'c/.env', 'D.dockerignore']) {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  symlinkSync(join(outside, 'file'), join(directory, name));
}
symlinkSync(outside, join(directory, 'away'));
symlinkSync('..env', join(directory, 'near'));

/** Reads all that a deployment of a service with these keys would read. */
async function load(keys: string, top = ''): Promise<void> {
  const file = join(directory, 'compose.yml');
  writeFileSync(file, `services: {web: {image: a, ${keys}}}\n${top}`);
  const context = { checkout: { directory }, variable: () => undefined, note: () => undefined };
  const flags = { composeFile: [file], envFile: [], profile: [], resolveImage: 'never' };
  const source = await sourceOf(context as unknown as FilesContext, 'shop', flags);
  const { project } = source.loaded;
  project.secrets.key?.data?.();
  for (const { source: path } of bindMountsOf(source.loaded)) source.files.kindOf(path);
  for (const { build } of Object.values(project.services)) {
    if (build) await source.checkBuild(readBuild(build, project).settings);
  }
}

test('a checkout: links inside it, a missing optional file, a folder of the nodes → accepted', () =>
  load('build: ., env_file: [near, {path: none, required: false}], volumes: ["/srv:/srv"]'));

test('a checkout: a part of Shoal with its build → accepted', () =>
  load('', 'include: [shoal:postgres-17]'));

for (const [keys = '', top] of [
  ['env_file: link'],
  ['env_file: [{path: ../none, required: false}]'],
  ['label_file: away/file'],
  ['extends: {file: ../repo-2/file, service: other}'],
  ['', 'include: [link]'],
  ['', 'include: [c/c.yml]'],
  ['', `secrets: {key: {file: ${directory}/away/../repo-2/file}}`],
  ['', `secrets: {key: {file: ${partsDirectory}/../package.json}}`],
  ['volumes: ["./link:/a"]'],
  ['volumes: ["./away/file:/a"]'],
  ['build: away'],
  ['build: a'],
  ['build: b'],
  ['build: {dockerfile: link}'],
  ['build: {dockerfile: D}'],
  ['build: {additional_contexts: {x: ..}}'],
]) {
  test(`a checkout: ${keys || top?.replace(folder, '').replace(partsDirectory, 'parts')} → refused`, () =>
    assert.rejects(load(keys, top), /leads out of the repository/));
}

test('a checkout: a remote context, an ssh agent → refused', async () => {
  await assert.rejects(load('build: "https://git.test/a.git"'), /directory of the repository/);
  await assert.rejects(load('build: {ssh: [default]}'), /no ssh agent/);
});
