/** The files in the folder of a bundle of tests. */
export const bundled = {
  /** test-process.ts: loads the tests. */
  start: 'start.js',
  tests: 'tests.js',
  reporter: 'reporter.js',
} as const;
