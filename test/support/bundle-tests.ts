/**
 * Writes all test files of a run into one file. Loading more than a thousand modules one by one takes
 * longer than bundling them, and half as much processor time as all tests.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type BuildOptions, build, type Plugin, stop } from 'esbuild';
import { bundled } from './bundled.ts';

/** Tests find their data beside their source, not beside the bundle. */
const locations: Plugin = {
  name: 'locations',
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const source = readFileSync(path, 'utf8');
      if (!source.includes('import.meta.')) return undefined;
      const contents = source
        .replaceAll('import.meta.dirname', JSON.stringify(dirname(path)))
        .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href));
      return { contents, loader: 'ts' };
    });
  },
};

function optionsOf(root: string): BuildOptions {
  return {
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20.19',
    packages: 'external',
    conditions: ['source'],
    logLevel: 'warning',
  };
}

const withSources = { sourcemap: 'linked', sourcesContent: false } as const;

/** `outfile` lies below `root`, so that the bundle finds the npm packages. */
export async function bundleProgram(root: string, entry: string, outfile: string): Promise<void> {
  const options = { ...optionsOf(root), ...withSources, plugins: [locations] };
  await build({ ...options, entryPoints: [entry], outfile });
  await stop();
}

/** `folder` lies below `root`, so that the bundle finds the npm packages. */
export async function bundleTests(
  root: string,
  files: readonly string[],
  folder: string,
): Promise<void> {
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
    stdin: { contents: files.map((file) => `import './${file}';`).join('\n'), resolveDir: root },
    outfile: join(folder, bundled.tests),
    ...withSources,
    plugins: [locations],
  });
  // The compiler would keep its memory until the tests end.
  await stop();
}
