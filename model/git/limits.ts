/** The limits of stacks that follow a repository. `docs/reference/git.md` states them. */

export const gitLimits = {
  /** Each costs the leader a few processes and one connection in each period. */
  stacks: 100,
  periodMs: 60_000,
  /** For the server to name its commit. */
  lookMs: 20_000,
  fetchMs: 120_000,
  /** For a pipeline to test a commit and push its images, unless the user sets another time. */
  imageWaitMs: 1_800_000,
  imageWaitMsMax: 86_400_000,
  imagePeriodMs: 20_000,
  /** The record of a commit keeps the names of this many variables. */
  variables: 200,
  /** After this many superseded commits in a row, the next has time to finish. That doubles each time. */
  supersededFreely: 2,
  graceMs: 300_000,
  /** For the tasks to start. It leaves time for a rollback. */
  waitMs: 1_800_000,
  /** For one commit, with its builds and its rollback. */
  runMs: 3_600_000,
  /** Each has a Node.js process, and its checkout in memory. */
  runsAtOnce: 4,
  /** The packed commit and its files together. */
  checkoutMiB: 256,
  checkoutFiles: 100_000,
  /** For git, and for the heap of a deployment: a small input may expand. */
  processMiB: 512,
  secretBytes: 32 * 1024,
  /** Every manager holds the following in memory. */
  nameChars: 255,
  listEntries: 10,
  warnings: 20,
  accepted: 200,
  outputChars: 4_000,
} as const;
