/** Fetches the files of one commit into the sandbox, without history, hooks or submodules. */
import { readdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { complaintOf, gitCommand } from '#model/git/command';
import { gitLimits } from '#model/git/limits';
import { type GitOrder, type GitOutcome, sandbox } from '#model/git/order';

export interface Checkout {
  readonly directory: string;
  /** The first line of the commit's message. */
  readonly subject: string;
  /** The name of the commit's author. */
  readonly author: string;
  /** Their paths from `directory`. */
  readonly submodules: readonly string[];
}

const sha1Digits = 40;
/** git removes its locks after a failure, which frees a few blocks and files. */
const freeMin = 16;
const { checkoutMiB, checkoutFiles, fetchMs } = gitLimits;
/** Enough to list all files with their ids and paths. */
const outputBytesMax = checkoutFiles * 300;

const tooLarge: GitOutcome = {
  result: 'failed',
  error: `it takes more than ${checkoutMiB} MiB or ${checkoutFiles} files: follow a smaller repository`,
};

/** git writes runs of zeros as holes, which the file system does not count. */
function isTooLarge(listing: string): boolean {
  const sizes = Array.from(listing.matchAll(/(?:^|\0)\d+ blob \w+ +(\d+)\t/g), (row) =>
    Number(row[1]),
  );
  return sizes.reduce((sum, size) => sum + size, 0) > checkoutMiB * 2 ** 20;
}

/** Returns the output, or the outcome of a failure. */
async function git(
  result: GitOutcome['result'],
  ...args: readonly string[]
): Promise<string | GitOutcome> {
  const command = gitCommand(
    `--git-dir=${sandbox.home}/git`,
    `--work-tree=${sandbox.checkout}`,
    ...args,
  );
  const { code, isLate, isTooLong, stdout, stderr } = await runProgram(command, {
    ...smallJob,
    outputBytesMax,
    deadlineMs: fetchMs,
  });
  const { bavail, ffree } = await statfs(sandbox.root);
  if (isTooLong || Math.min(bavail, ffree) < freeMin) return tooLarge;
  if (code === 0) return stdout;
  const why = isLate ? `not finished after ${fetchMs / 1000} s` : complaintOf(stderr);
  return { result, error: `git ${args[0]}: ${why.slice(0, gitLimits.outputChars)}` };
}

export async function checkOut({ spec, commit }: GitOrder): Promise<Checkout | GitOutcome> {
  const format = commit.length === sha1Digits ? 'sha1' : 'sha256';
  const steps = [
    ['postponed', 'init', '--quiet', '--template=', `--object-format=${format}`],
    ['postponed', 'fetch', '--quiet', '--depth=1', '--no-tags', '--', spec.url, commit],
    ['failed', 'ls-tree', '-r', '-z', '--long', commit],
    ['failed', 'reset', '--quiet', '--hard', commit],
  ] as const;
  let submodules: string[] = [];
  for (const [result, ...args] of steps) {
    const answer = await git(result, ...args);
    if (typeof answer !== 'string') return answer;
    if (args[0] !== 'ls-tree') continue;
    if (isTooLarge(answer)) return tooLarge;
    submodules = answer.split('\0').flatMap((row) => /^160000 [^\t]+\t(.+)/s.exec(row)?.[1] ?? []);
  }
  const log = await git('failed', 'log', '-1', '--format=%an%n%s');
  if (typeof log !== 'string') return log;
  const [author = '', subject = ''] = log
    .split('\n')
    .map((line) => line.trim().slice(0, gitLimits.nameChars));
  // The credentials are gone before any file of the repository is read.
  for (const name of await readdir(sandbox.home))
    await rm(join(sandbox.home, name), { recursive: true });
  return { directory: sandbox.checkout, subject, author, submodules };
}
