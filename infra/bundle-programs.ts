/**
 * Bundles the programs. A small one is an ES module, main.js. A large one is program.js, which holds
 * functions: `node:vm` caches the compiled code of a script, but needs a flag for modules. Its
 * main.js is bundle-loader.ts.
 */
import { basename, join } from 'node:path';
import { type BuildOptions, build, type OutputFile, type Plugin, transform } from 'esbuild';
import { type Chunk, formatProgram, mainChunk } from '../lib/code-cache/program-file.ts';
import { bundleOptions, type Inputs, inputsOf } from './bundle-options.ts';

const small = ['resolver', 'output', 'files'];
const large = ['daemon', 'cli', 'git-deploy'];
/** The command line loads it on first use. */
const library = 'takeover';

export interface ProgramBundles {
  /** Contents by the path below dist/services. A loader comes after its program. */
  readonly files: ReadonlyMap<string, string>;
  readonly inputs: Inputs;
}

type Entry = readonly [name: string, value: string];
type Entries = readonly Entry[];

const entryOf = (name: string): Entry => [name, `services/${name}/main.ts`];
const helperOf = (name: string): Entry => [name, `services/daemon/helpers/${name}.ts`];

/** One chunk, because it can read no more chunks once it has given up root. */
const gitDeploy: Entry = ['git-deploy', 'services/workflows/git-deploy/main.ts'];

const separateTakeover: Plugin = {
  name: 'separate-takeover',
  setup: (bundler) => {
    const beside = { path: `../${library}/program.js`, external: true };
    bundler.onResolve({ filter: /^#services\/takeover\/main$/ }, () => beside);
  },
};

const commonJs = {
  format: 'cjs',
  define: { 'import.meta': 'shoalMeta' },
  supported: { 'dynamic-import': false },
} satisfies BuildOptions;

/** An `import` of a module of Node.js would also load all that the module loads on first use. */
const loaderBanner = 'const require = process.getBuiltinModule, shoalMeta = import.meta;';

/**
 * esbuild leaves other characters than ASCII in regular expressions and comments. With one of them,
 * V8 would keep the whole source in two bytes for each character.
 */
function toAscii(code: string): string {
  if (/\\[^\0-\x7f]/.test(code)) throw new Error('a backslash precedes a character beyond ASCII');
  const escaped = (unit: string): string =>
    `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return code.replaceAll(/[^\0-\x7f]/g, escaped);
}

function toProgram(chunks: readonly Chunk[]): string {
  return formatProgram(
    chunks.map((chunk) => ({ ...chunk, code: toAscii(chunk.code.replace(/^#!.*/, '')) })),
  );
}

/** Splits the command line at each `import()`. esbuild can split only into ES modules. */
async function commandLineChunks(root: string, inputs: Inputs[]): Promise<Chunk[]> {
  const { outputFiles, metafile } = await build({
    ...bundleOptions,
    absWorkingDir: root,
    entryPoints: { main: 'services/cli/main.ts' },
    outdir: '.',
    splitting: true,
    chunkNames: '[hash]',
    banner: {},
    plugins: [separateTakeover],
    metafile: true,
    write: false,
  });
  inputs.push(inputsOf(metafile, () => 'cli'));
  const { target, minifyWhitespace, lineLimit } = bundleOptions;
  const options = { ...commonJs, platform: 'node', target, minifyWhitespace, lineLimit } as const;
  const toChunk = async ({ path, text }: OutputFile): Promise<Chunk> => ({
    name: `./${basename(path)}`,
    code: (await transform(text, options)).code,
    imports: (metafile.outputs[basename(path)]?.imports ?? [])
      .filter(({ kind, external }) => kind === 'import-statement' && external !== true)
      .map((imported) => `./${imported.path}`),
  });
  return Promise.all(outputFiles.map(toChunk));
}

export async function bundlePrograms(root: string): Promise<ProgramBundles> {
  const inputs: Inputs[] = [];
  /** Returns the code by name. One build for several entries parses what they share only once. */
  const bundle = async (entries: Entries, options: BuildOptions): Promise<Entries> => {
    const { outputFiles, metafile } = await build({
      ...bundleOptions,
      ...options,
      absWorkingDir: root,
      entryPoints: Object.fromEntries(entries),
      outdir: 'dist',
      metafile: true,
      write: false,
    });
    inputs.push(inputsOf(metafile, (output) => basename(output, '.js')));
    return outputFiles.map(({ path, text }) => [basename(path, '.js'), text]);
  };
  const files = new Map<string, string>();
  for (const [name, code] of await bundle(small.map(helperOf), {})) {
    files.set(join(name, 'main.js'), code);
  }
  const asScript = { ...commonJs, banner: {}, plugins: [separateTakeover] };
  for (const [name, code] of await bundle(
    [entryOf(library), entryOf('daemon'), gitDeploy],
    asScript,
  )) {
    files.set(join(name, 'program.js'), toProgram([{ name: mainChunk, code, imports: [] }]));
  }
  files.set(join('cli', 'program.js'), toProgram(await commandLineChunks(root, inputs)));
  const asLoader = { ...commonJs, banner: { js: loaderBanner }, minifyWhitespace: false };
  const loaders: Entries = large.map((name) => [name, 'infra/bundle-loader.ts']);
  for (const [name, code] of await bundle(loaders, asLoader))
    files.set(join(name, 'main.js'), code);
  return { files, inputs: inputs.flat() };
}
