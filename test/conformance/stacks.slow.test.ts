/** Deploys the published stack files of real users with the requests of the stock client. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { publishedData } from '../support/published-data.ts';
import { replay } from './stack-replay.ts';

const { folder, skip } = publishedData('stacks');

interface Cause {
  readonly problem: RegExp;
  readonly reason: string;
  /** The stacks in which it must occur. */
  readonly stacks: readonly string[];
}

/** Refusals and warnings that stay, with the reason. */
const knownCauses: readonly Cause[] = [
  {
    problem: /replicas on different nodes see different files/,
    reason: 'several replicas mount one local volume',
    stacks: ['caddy'],
  },
  {
    problem: /needs volume driver \S+, which|missing plugin on 6 nodes: volume driver/,
    reason: 'the nodes of this test have no volume plugins',
    stacks: ['elk', 'harbor', 'mattermost', 'monitoring', 'swarmstack', 'vault'],
  },
  {
    problem: /option size of volume \S+ does nothing/,
    reason: 'volumes have no size limit',
    stacks: ['traefik-consul'],
  },
  {
    problem: /address management by "overlay"/,
    reason: 'no such driver exists in Docker either: the file is a test of the parser',
    stacks: ['full-example'],
  },
  {
    problem: /network full-example_other-network not found/,
    reason: 'follows from the refusal of that network',
    stacks: ['full-example'],
  },
];

describe('published stack files', { skip }, () => {
  const names = skip === false ? readdirSync(folder).sort() : [];
  // The stock client refuses some of the files and sends nothing.
  const stacks = names.filter((name) => existsSync(join(folder, name, 'requests.json')));
  for (const stack of stacks) {
    test(`${stack}: deploy, deploy again, remove → only known problems`, async () => {
      const text = readFileSync(join(folder, stack, 'requests.json'), 'utf8');
      const problems = await replay(JSON.parse(text.replaceAll('@DIR@', '/srv/stack')));
      const causes = knownCauses.filter((cause) => cause.stacks.includes(stack));
      const isKnown = (text: string): boolean => causes.some(({ problem }) => problem.test(text));
      assert.deepEqual(
        problems.filter((text) => !isKnown(text)),
        [],
      );
      for (const { problem, reason } of causes) {
        const occurs = problems.some((text) => problem.test(text));
        assert.ok(occurs, `gone, remove it from the list: ${problem} (${reason})`);
      }
    });
  }
});
