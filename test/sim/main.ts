/**
 * `npm run sim`: bundles the simulator and runs it; `batch.ts` has the options. A bundle starts
 * sooner than a thousand modules, and runs without the loader's wrapper around each function.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundleProgram } from '../support/bundle-tests.ts';

const root = join(import.meta.dirname, '../..');
const cache = join(root, 'node_modules/.cache');
mkdirSync(cache, { recursive: true });
const folder = mkdtempSync(join(cache, 'sim-'));
process.on('exit', () => rmSync(folder, { recursive: true }));
const bundle = join(folder, 'batch.js');
await bundleProgram(root, join(import.meta.dirname, 'batch.ts'), bundle);
process.setSourceMapsEnabled(process.argv.includes('--trace'));
await import(pathToFileURL(bundle).href);
