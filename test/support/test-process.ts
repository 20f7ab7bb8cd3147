/** The process that runs a bundle of tests; test/run.ts starts it. */
import { parseArgs } from 'node:util';
import { prepareTracking } from './promise-tracking.ts';

const { values } = parseArgs({
  options: {
    tests: { type: 'string', default: '' },
    /** For the property tests that name none. */
    seed: { type: 'string' },
    /** Report an uncaught error with the name of its test. */
    track: { type: 'boolean', default: false },
  },
});
if (values.seed !== undefined) {
  const fc = await import('fast-check');
  fc.configureGlobal({ seed: Number(values.seed) });
}
// End with `process.exit`, as shoald does, after all other listeners. Otherwise Node.js frees its
// native objects, and has aborted there because one was left (`base_object_count_`).
process.once('beforeExit', () => process.once('exit', () => process.exit()));
const endTracking = prepareTracking();
await import(values.tests);
if (!values.track) endTracking();
