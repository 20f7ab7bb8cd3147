/**
 * Writes all test files of a run into one file. Loading more than a thousand modules one by one takes
 * longer than bundling them, and half as much processor time as all tests.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { bundled } from './bundled.ts';
import { markerModule } from './progress.ts';

/** Changes one source file on its way into a bundle. */
export interface Edit {
  /** Relative to the root. */
  readonly path: string;
  apply(source: string): string;
}

/** Applies the edits. Tests find their data beside their source, not beside the bundle. */
function sources(root: string, edits: readonly Edit[]): Plugin {
  return {
    name: 'sources',
    setup({ onLoad, onEnd }) {
      let isEdited = false;
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const own = edits.filter((edit) => path === join(root, edit.path));
        const source = own.reduce((text, edit) => edit.apply(text), readFileSync(path, 'utf8'));
        if (own.length === 0 && !/import\.meta/.test(source)) return undefined;
        isEdited ||= own.length > 0;
        // Patterns rather than texts, because this file is bundled, too.
        const url = JSON.stringify(pathToFileURL(path).href);
        const contents = source
          .replaceAll(/import\.meta\.dirname/g, JSON.stringify(dirname(path)))
          .replaceAll(/import\.meta\.url/g, url)
          .replaceAll(/\{ url \} = import\.meta;/g, `url = ${url};`);
        return { contents, loader: 'ts' };
      });
      onEnd(({ errors }) => {
        if (edits.length === 0 || isEdited || errors.length > 0) return undefined;
        return { errors: [{ text: `nothing in the bundle imports ${edits[0]?.path}` }] };
      });
    },
  };
}

function optionsOf(root: string): BuildOptions {
  return {
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    packages: 'external',
    conditions: ['source'],
    logLevel: 'warning',
  };
}

const withSources = { sourcemap: 'linked', sourcesContent: false } as const;

/** `outfile` lies below `root`, so that the bundle finds the npm packages. */
export async function bundleProgram(
  root: string,
  entry: string,
  outfile: string,
  edits: readonly Edit[] = [],
): Promise<void> {
  const options = { ...optionsOf(root), ...withSources, plugins: [sources(root, edits)] };
  await build({ ...options, entryPoints: [entry], outfile });
}

interface TestOptions {
  readonly edits?: readonly Edit[];
  /** The process then needs the pipe that progress.ts describes. */
  readonly reportsProgress?: boolean;
}

/** `folder` lies below `root`, so that the bundle finds the npm packages. */
export async function bundleTests(
  root: string,
  files: readonly string[],
  folder: string,
  { edits = [], reportsProgress = false }: TestOptions = {},
): Promise<void> {
  const contents = files
    .flatMap((file) => (reportsProgress ? [`./${file}`, markerModule(file)] : [`./${file}`]))
    .map((module) => `import ${JSON.stringify(module)};`)
    .join('\n');
  const options = optionsOf(root);
  await build({
    ...options,
    outdir: folder,
    entryPoints: {
      start: join(root, 'test/support/test-process.ts'),
      reporter: join(root, 'test/support/summary-reporter.ts'),
    },
  });
  await build({
    ...options,
    stdin: { contents, resolveDir: root },
    outfile: join(folder, bundled.tests),
    ...withSources,
    plugins: [sources(root, edits)],
  });
}
