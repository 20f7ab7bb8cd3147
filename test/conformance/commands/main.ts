/**
 * `npm run conformance [-- --record | --live] [NAME ...]`: runs the commands of the transcripts in
 * a lab. Needs root. With another major version of the client, only `--live` compares them.
 */
import { parseArgs } from 'node:util';
import { dockerDaemon } from '../../bench/cluster/clusters.ts';
import { Lab } from '../../e2e/support/lab.ts';
import { Comparison } from './comparison.ts';
import { runStep } from './run-step.ts';
import {
  clientVersion,
  otherClient,
  readDifferences,
  readTranscript,
  serverVersion,
  transcriptNames,
  writeTranscript,
} from './stored.ts';
import type { Transcript } from './transcript.ts';

const hosts = ['m1', 'w1'];

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Starts a lab, passes the address of its manager to `use`, and removes the lab. */
async function withLab<T>(
  environment: Readonly<Record<string, string>>,
  use: (dockerHost: string) => Promise<T>,
): Promise<T> {
  const lab = new Lab();
  Object.assign(lab.environment, environment);
  try {
    await lab.up('--managers', '1', '--workers', '1');
    await lab.loadImages(hosts);
    return await use(`unix://${lab.socket('m1')}`);
  } finally {
    await lab.down();
  }
}

async function recordOne(name: string, dockerHost: string): Promise<Transcript> {
  const { scenarios } = readTranscript(name);
  const recorded = [];
  for (const { title, steps } of scenarios) {
    const results = [];
    for (const step of steps) {
      results.push({ ...step, result: await runStep(step, dockerHost) });
    }
    recorded.push({ title, steps: results });
  }
  const engine = await serverVersion(dockerHost);
  const versions = `client ${await clientVersion()}, Docker Engine ${engine}`;
  const preface = [`Recorded by "npm run conformance -- --record" with ${versions}.`];
  return { preface, scenarios: recorded };
}

/** The results of a real Docker Swarm, by the name of the transcript. */
function record(names: readonly string[]): Promise<ReadonlyMap<string, Transcript>> {
  return withLab(dockerDaemon, async (dockerHost) => {
    const transcripts = new Map<string, Transcript>();
    for (const name of names) {
      transcripts.set(name, await recordOne(name, dockerHost));
      say(`${name}: recorded`);
    }
    return transcripts;
  });
}

/** Runs the commands on Shoal and prints all differences. Returns their number. */
function compare(expected: ReadonlyMap<string, Transcript>, isComplete: boolean): Promise<number> {
  return withLab({}, async (dockerHost) => {
    const comparison = new Comparison(readDifferences());
    const problems: string[] = [];
    let passed = 0;
    for (const [name, { scenarios }] of expected) {
      const steps = scenarios.flatMap((scenario) => scenario.steps);
      const found: string[] = [];
      for (const step of steps) {
        const problem = comparison.problem(step, await runStep(step, dockerHost));
        if (problem !== undefined) found.push(problem);
      }
      say(`${name}: ${steps.length} commands, ${found.length} unexpected results`);
      problems.push(...found);
      passed += steps.length - found.length;
    }
    if (isComplete) problems.push(...comparison.unused().map((text) => `not needed: ${text}`));
    for (const problem of problems) say(`\nFAILED: ${problem}`);
    say(`${passed} passed, ${problems.length} failed`);
    return problems.length;
  });
}

const { values, positionals } = parseArgs({
  options: { record: { type: 'boolean' }, live: { type: 'boolean' } },
  allowPositionals: true,
});
const names = positionals.length === 0 ? transcriptNames() : positionals;
if (values.record === true) {
  for (const [name, transcript] of await record(names)) writeTranscript(name, transcript);
} else {
  const stored = new Map(names.map((name) => [name, readTranscript(name)]));
  const expected = values.live === true ? await record(names) : stored;
  const reason = (await Promise.all([...expected.values()].map(otherClient))).find(Boolean);
  if (reason !== undefined) say(`skipped: the transcripts were ${reason}`);
  else process.exitCode = (await compare(expected, positionals.length === 0)) === 0 ? 0 : 1;
}
