/**
 * Bundles shoald, its resolver and shoal with their npm packages, into one file each below dist/.
 * The programs then need only Node.js, and start faster than from hundreds of modules. Collects the
 * licenses of the packages, which a copy of their code must include. With `--all-architectures`,
 * dist/ also runs on machines of the other supported architectures.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build, type OutputFile, type Plugin } from 'esbuild';
import { bundleDashboard } from './bundle-dashboard.ts';
import { architectures, nativeBinary } from './bundle-native.ts';
import { bundleOptions } from './bundle-options.ts';

const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');
const programs = ['daemon', 'cli', 'resolver', 'output', 'files', 'takeover'];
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

/** The command line imports the bundle of a takeover from beside its own. */
const separateTakeover: Plugin = {
  name: 'separate-takeover',
  setup: (bundler) => {
    const beside = { path: '../takeover/main.js', external: true };
    bundler.onResolve({ filter: /^#services\/takeover\/main$/ }, () => beside);
  },
};

const { outputFiles, metafile } = await build({
  ...bundleOptions,
  absWorkingDir: root,
  entryPoints: programs.map((name) => `services/${name}/main.ts`),
  outbase: root,
  outdir: dist,
  plugins: [separateTakeover],
  metafile: true,
  write: false,
});
for (const file of outputFiles) save(file);
const isPortable = process.argv.includes('--all-architectures');
for (const architecture of architectures.filter((each) => isPortable || each === process.arch)) {
  const path = join(dist, 'native', `koffi-${architecture}.node`);
  save({ path, contents: readFileSync(nativeBinary(root, architecture)) });
}
const dashboard = await bundleDashboard(root);
const assets = join(dist, 'dashboard');
for (const [name, contents] of dashboard.files) save({ path: join(assets, name), contents });
for (const name of readdirSync(assets)) if (!dashboard.files.has(name)) rmSync(join(assets, name));
const inputs = [...Object.keys(metafile.inputs), ...dashboard.inputs, 'node_modules/koffi'];
const licenses = packagesOf(inputs).map(licenseOf);
const notice = `${relative(root, dist)}/ contains code of these packages:`;
const separator = `\n\n${'-'.repeat(80)}\n\n`;
save({
  path: join(dist, 'licenses.txt'),
  contents: Buffer.from(`${[notice, ...licenses].join(separator)}\n`),
});
