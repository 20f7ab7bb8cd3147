/** The files in the folder of a bundle of tests. */
export const bundled = {
  /** test-process.ts: loads the tests. */
  start: 'start.js',
  tests: 'tests.js',
  reporter: 'reporter.js',
  /** Written when all tests have ended: the source file of each failure, as JSON; '' if unknown. */
  failures: 'failures.json',
} as const;
