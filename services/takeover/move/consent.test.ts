/** No harm that a takeover finds passes without the operator's consent. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Finding as SharedFinding } from '#model/base/finding';
import type { Finding } from '#services/daemon/takeover/finding';
import { differs } from '#services/daemon/takeover/findings';
import { agreeToFinish } from './finish-harms.ts';
import { moveGroups } from './move.ts';
import {
  answering,
  assertRunsIn,
  attempt,
  type Command,
  move,
  settled,
  textOf,
  timeoutMs,
} from './testing/shop.ts';
import { specOf } from './testing/world.ts';

const specs = [specOf('web')];
const lost = differs(
  { kind: 'container', name: 'tool' },
  'files stay behind',
  'Copy them.',
  'data',
);

const anyFinding = fc
  .record({
    subject: fc.constantFrom(
      ...([
        { kind: 'service', name: 'web' },
        { kind: 'service', name: 'other' },
        { kind: 'container', name: 'tool' },
        { kind: 'node', name: 'w1' },
      ] as const),
    ),
    harm: fc.constantFrom(...(['none', 'data', 'access', 'value', 'unknown'] as const)),
    AtFinish: fc.boolean(),
  })
  .map(
    ({ subject, harm, AtFinish }): Finding => ({ ...differs(subject, 'p', 'r', harm), AtFinish }),
  );

test('move: any findings and any answer → the group stops if and only if it is harmless or agreed', () =>
  fc.assert(
    fc.property(
      fc.array(anyFinding, { maxLength: 2 }),
      fc.constantFrom(true, false, undefined),
      fc.constantFrom('shop', undefined),
      async (findings, answer, name) => {
        const world = settled(1, specs);
        world.findings = findings;
        const command = answering(answer, [], (all) => moveGroups(all, name, timeoutMs));
        const message = await attempt(world, command);
        const harms = findings.some(
          (one) => one.Harm !== 'none' && one.Name !== 'other' && !one.AtFinish,
        );
        const isRefused = harms && answer !== true;
        assert.match(message, isRefused ? /^nothing was changed$|add --yes/ : /^$/);
        assertRunsIn(world, isRefused ? 'docker' : 'shoal', specs);
        assert.equal(world.starts.get('web'), isRefused ? 1 : 2);
      },
    ),
    { seed: 1, numRuns: 40 },
  ));

test('move: the same harm in each survey → one question, which names the object', async () => {
  const world = settled(1, specs);
  world.findings = [lost];
  const shown: SharedFinding[] = [];
  assert.equal(await attempt(world, answering(true, shown, move)), '');
  assert.deepEqual(
    shown.map(({ Text, Remedy }) => [Text, Remedy]),
    [['container tool: files stay behind', 'Copy them']],
  );
});

test('move: harm appears while a question is open → it needs an answer of its own', async () => {
  const world = settled(1, specs);
  world.findings = [differs({ kind: 'node', name: 'w1' }, 'p', 'r', 'unknown')];
  const command: Command = (systems) => {
    const consent = async (findings: readonly SharedFinding[]): Promise<void> => {
      if (findings.some(({ Harm }) => Harm === 'data')) throw new Error('declined');
      world.findings = [...world.findings, lost];
    };
    return move({ ...systems, consent });
  };
  assert.equal(await attempt(world, command), 'declined');
  assertRunsIn(world, 'docker', specs);
});

test("finish: a node's firewall rules would end → refused whatever the answer", async () => {
  const world = settled(1, specs);
  const rules = differs({ kind: 'node', name: 'w1' }, 'rules end', 'Move them', 'access');
  world.findings = [{ ...rules, AtFinish: true }];
  const message = await attempt(world, answering(true, [], agreeToFinish));
  assert.match(message, /cannot finish yet:\s+node w1: rules end. Move them$/);
});

test("finish: a node's firewall cannot be read → named in the question, and a script is refused", async () => {
  const world = settled(1, specs);
  const rules = differs({ kind: 'node', name: 'w1' }, 'unread', 'Move them', 'unknown');
  world.findings = [lost, { ...rules, AtFinish: true }];
  const shown: SharedFinding[] = [];
  assert.match(await attempt(world, answering(undefined, shown, agreeToFinish)), /add --yes/);
  assert.match(textOf(shown), /^this stops and disables the Docker Engine.*\nnode w1: unread$/);
});
