/**
 * Bundles shoald, its resolver and shoal with their npm packages, into one file each below dist/.
 * The programs then need only Node.js, and start faster than from hundreds of modules. Collects the
 * licenses of the packages, which a copy of their code must include. With `--all-architectures`,
 * dist/ also runs on machines of the other supported architectures.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { OutputFile } from 'esbuild';
import { bundleDashboard } from './bundle-dashboard.ts';
import { architectures, nativeBinary } from './bundle-native.ts';
import { bundlePrograms } from './bundle-programs.ts';

const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');
const licenseFile = /^(licen[cs]e|notice|copying)/i;

/** Renames the new file into place, so that a program that starts meanwhile reads a whole file. */
function save({ path, contents }: Pick<OutputFile, 'path' | 'contents'>): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, contents);
  renameSync(`${path}.new`, path);
}

/** The directories of the npm packages that the given source files belong to. */
function packagesOf(inputs: readonly string[]): string[] {
  const folders = inputs.map((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0]);
  return [...new Set(folders.filter((folder) => folder !== undefined))].sort();
}

function licenseOf(folder: string): string {
  const { name, version, license } = JSON.parse(
    readFileSync(join(root, folder, 'package.json'), 'utf8'),
  );
  const texts = readdirSync(join(root, folder))
    .filter((file) => licenseFile.test(file))
    .map((file) => readFileSync(join(root, folder, file), 'utf8').trim());
  return [`${name} ${version} (${license})`, ...texts].join('\n\n');
}

const services = join(dist, 'services');
const programs = await bundlePrograms(root);
for (const [name, text] of programs.files) {
  save({ path: join(services, name), contents: Buffer.from(text) });
}
for (const name of readdirSync(services, { recursive: true, encoding: 'utf8' })) {
  if (name.endsWith('.js') && !programs.files.has(name)) rmSync(join(services, name));
}
const isPortable = process.argv.includes('--all-architectures');
for (const architecture of architectures.filter((each) => isPortable || each === process.arch)) {
  const path = join(dist, 'native', `koffi-${architecture}.node`);
  save({ path, contents: readFileSync(nativeBinary(root, architecture)) });
}
const dashboard = await bundleDashboard(root);
const assets = join(dist, 'dashboard');
for (const [name, contents] of dashboard.files) save({ path: join(assets, name), contents });
for (const name of readdirSync(assets)) if (!dashboard.files.has(name)) rmSync(join(assets, name));
const inputs = [...programs.inputs, ...dashboard.inputs, 'node_modules/koffi'];
const licenses = packagesOf(inputs).map(licenseOf);
const notice = `${relative(root, dist)}/ contains code of these packages:`;
const separator = `\n\n${'-'.repeat(80)}\n\n`;
save({
  path: join(dist, 'licenses.txt'),
  contents: Buffer.from(`${[notice, ...licenses].join(separator)}\n`),
});
