/**
 * Runs command lines in a shell on the first host, as a user would type them. Scripts have the format
 * of transcripts; only the exit code and the condition of a step are checked.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  parseTranscript,
  type Scenario,
  type Step,
} from '../../conformance/commands/transcript.ts';
import { bareLab as lab } from '../support/bare-lab.ts';
import { waitFor } from '../support/wait.ts';

const untilMs = 60_000;
const registryAddress = '10.77.0.254:5000';

export function readScript(name: string): readonly Scenario[] {
  const path = join(import.meta.dirname, 'testdata', `${name}.txt`);
  return parseTranscript(readFileSync(path, 'utf8')).scenarios;
}

/** The condition applies to both output streams. A wrong exit code fails at once. */
export async function runStep({ command, until = '', result }: Step): Promise<void> {
  const home = lab.path('m1', 'home');
  mkdirSync(home, { recursive: true });
  const variables = [
    `HOME=${home}`,
    `REGISTRY=${registryAddress}`,
    `W1=unix://${lab.socket('w1')}`,
    `W2=unix://${lab.socket('w2')}`,
  ];
  const shell = ['env', '-C', home, ...variables, 'sh', '-ec', `exec 2>&1; ${command}`];
  const { code, stdout } = await waitFor(`${command}: ${until}`, untilMs, async () => {
    const ended = await lab.exec('m1', ...shell);
    if (ended.code === result.code) assert.match(ended.stdout, new RegExp(until, 'm'));
    return ended;
  });
  assert.equal(code, result.code, `${command}\n${stdout}`);
}
