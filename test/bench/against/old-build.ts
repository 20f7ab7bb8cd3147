/** Finds the commit that `--against` names, and builds it unless its build is in the cache. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { Build } from '../../measure/options.ts';
import { checkout, git } from '../checkout.ts';
import type { Suite } from '../suites.ts';

/** The command line asks for something that cannot be measured. */
export class Refusal extends Error {}

/** The files in which commits list their suites. */
const suiteLists = ['test/bench/main.ts', 'test/bench/suites.ts'];
const buildMs = 15 * 60 * 1000;

/** What the commit lacks for the suite; undefined if nothing. */
async function lackOf(commit: string, name: string, suite: Suite): Promise<string | undefined> {
  if (suite.against === 'labs') {
    const lab = await git('cat-file', '-e', `${commit}:infra/lab/lab`);
    return lab === undefined ? 'infra/lab' : undefined;
  }
  const entry = await git('grep', '-E', `^  '?${name}'?: `, commit, '--', ...suiteLists);
  return entry === undefined ? `suite ${name}` : undefined;
}

export async function buildOf(revision: string, name: string, suite: Suite): Promise<Build> {
  if (suite.against === undefined) {
    throw new Refusal(`the suite ${name} has no table to compare: run it without --against`);
  }
  const asCommit = `${revision}^{commit}`;
  const title = await git('rev-parse', '--verify', '--short', '--end-of-options', asCommit);
  if (title === undefined) {
    throw new Refusal(`this repository has no commit '${revision}': check the name, or fetch it`);
  }
  const lack = await lackOf(title, name, suite);
  if (lack !== undefined) throw new Refusal(`commit ${title} has no ${lack}: choose a later one`);
  const { status, stdout } = spawnSync(join(checkout.root, 'infra', 'commit-build.sh'), [title], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: buildMs,
  });
  if (status !== 0) throw new Refusal(`commit ${title} could not be built: see above`);
  return { title, root: stdout.trim() };
}
