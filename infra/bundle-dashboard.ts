/** Bundles the dashboard for browsers. Terminal and charts are chunks that load on first use. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { type Inputs, inputsOf } from './bundle-options.ts';

/** Of all scripts together, compressed. The build fails above it. */
const scriptBytesMax = 164_000;

export interface DashboardBundle {
  /** Compressed contents by name. The page is last, because it refers to the others. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly inputs: Inputs;
}

export async function bundleDashboard(root: string): Promise<DashboardBundle> {
  const web = join(root, 'services/dashboard/web');
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: ['main.tsx', 'styles/style.css', 'logo.svg'].map((name) => join(web, name)),
    entryNames: '[name]-[hash]',
    loader: { '.svg': 'copy' },
    outdir: 'dist/dashboard',
    bundle: true,
    splitting: true,
    minify: true,
    format: 'esm',
    target: ['chrome123', 'firefox120', 'safari17.5'],
    conditions: ['source'],
    legalComments: 'none',
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  const files = new Map<string, Uint8Array>();
  let page = readFileSync(join(web, 'index.html'), 'utf8');
  let scriptBytes = 0;
  for (const { path, contents } of outputFiles) {
    const name = basename(path);
    const gzipped = gzipSync(contents, { level: 9 });
    files.set(`${name}.gz`, gzipped);
    page = page.replace(`"${name.replace(/-\w+\./, '.')}"`, `"${name}"`);
    if (name.endsWith('.js')) scriptBytes += gzipped.length;
  }
  if (scriptBytes > scriptBytesMax) {
    throw new Error(
      `the dashboard has ${scriptBytes} bytes of compressed script: at most ${scriptBytesMax}`,
    );
  }
  files.set('index.html.gz', gzipSync(page));
  return { files, inputs: inputsOf(metafile, () => 'dashboard') };
}
