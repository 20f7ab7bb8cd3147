import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UsernsJson } from '#services/shared/api-types/userns';
import { checkUserns } from './checks/userns.ts';

type Service = UsernsJson['Services'][number];

function check(inits: readonly Partial<Service>[], NodeProblems: readonly string[] = []) {
  const usual = { Name: 'web', Label: '', IsPrivate: false, RunsAsRoot: true, Obstacle: '' };
  const Services = inits.map((init) => ({ ...usual, ...init }));
  return checkUserns({ userns: { Services, NodeProblems } });
}

test('doctor: no service runs as the root of a node, or no leader says so → nothing', () => {
  assert.deepEqual(check([{ RunsAsRoot: false }]), []);
  assert.deepEqual(checkUserns({}), []);
});

test('doctor: services run as the root of a node → counted, with a command for one that can change', () => {
  const fixed = [
    { Name: 'b', Obstacle: 'x' },
    { Name: 'a', Label: 'host' },
  ];
  const [finding] = check([...fixed, {}, { RunsAsRoot: false }], ['node w1: it is down']);
  assert.match(finding?.Text ?? '', /^3 of 4 services run as .*: a, b, web\..*on node w1/);
  assert.equal(finding?.Remedy, 'shoal service update --userns private web');
  assert.equal(check([{ IsPrivate: true }])[0]?.Remedy, 'shoal service update --force web');
  assert.equal(check(fixed)[0]?.Remedy, '');
});
