/** How esbuild makes one file of a program and its npm packages, which then needs only Node.js. */
import type { BuildOptions, Metafile } from 'esbuild';

export const bundleOptions = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  format: 'esm',
  conditions: ['source'],
  // Without indentation the daemon needs 7 MB less memory. Short lines keep the positions in stack
  // traces useful. No separate chunks: a running daemon could not load them after an upgrade.
  minifyWhitespace: true,
  lineLimit: 100,
  // CommonJS packages call require(), which ES modules lack.
  banner: {
    js: `import { createRequire as shoalCreateRequire } from 'node:module';
const require = shoalCreateRequire(import.meta.url);`,
  },
  logLevel: 'warning',
} satisfies BuildOptions;

/** Pairs of a program and a source file, relative to the root, of which the program has code. */
export type Inputs = readonly (readonly [program: string, path: string])[];

/** Leaves out the files that esbuild has read, but whose code is not used. */
export function inputsOf({ outputs }: Metafile, programOf: (output: string) => string): Inputs {
  return Object.entries(outputs).flatMap(([output, { inputs }]) =>
    Object.entries(inputs)
      .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
      .map(([path]) => [programOf(output), path] as const),
  );
}
