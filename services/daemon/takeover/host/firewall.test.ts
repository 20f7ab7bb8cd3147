import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding } from '../finding.ts';
import { firewallFindings } from './firewall.ts';

const ofDocker = '-N DOCKER-USER\n-A FORWARD -j DOCKER-USER\n-A DOCKER-USER -j RETURN\n';

/** Only IPv6 has the chain. */
function findingsWith(stdout: string, code = 0): Promise<Finding[]> {
  return firewallFindings('w1', {
    hasChain: async (family) => family === 'ip6',
    readProcNet: async () => '',
    runCommand: async () => ({ code, stdout, stderr: '' }),
  });
}

test('firewall: the operator has rules in DOCKER-USER → finish opens access', async () => {
  const [finding, ...others] = await findingsWith(`${ofDocker}-A DOCKER-USER -i eth0 -j DROP\n`);
  assert.deepEqual([finding?.Harm, finding?.AtFinish, others], ['access', true, []]);
  assert.match(finding?.Text ?? '', /1 rule in the chain DOCKER-USER of ip6tables$/);
});

test('firewall: the rules were moved to FORWARD → no finding', async () => {
  assert.deepEqual(await findingsWith(`${ofDocker}-A FORWARD -i eth0 -j DROP\n`), []);
});

test('firewall: the table cannot be read → unknown harm', async () => {
  assert.deepEqual(
    (await findingsWith('', 4)).map(({ Harm }) => Harm),
    ['unknown'],
  );
});
