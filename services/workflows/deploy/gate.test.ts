import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Finding } from '#model/base/finding';
import { runs } from '#test/support/runs';
import { Gate, Refusal, withKeys } from './gate.ts';

const finding = fc
  .record({
    Name: fc.constantFrom('a', 'b', 'c'),
    Harm: fc.constantFrom('none', 'data', 'access', 'value', 'unknown'),
  })
  .map(({ Name, Harm }): Finding => ({ Kind: Harm, Name, Harm, Text: Harm + Name, Remedy: '' }));
const plan = fc.uniqueArray(finding, { selector: ({ Text }) => Text, maxLength: 4 });

test('gate: plans in a row → each harm passes only with consent, and is asked for once', async () => {
  const property = fc.property(
    fc.array(fc.tuple(plan, fc.boolean()), { minLength: 1, maxLength: 4 }),
    plan,
    fc.record({ yes: fc.boolean(), hasTerminal: fc.boolean() }),
    async (plans, stored, { yes, hasTerminal }) => {
      const agreed = new Set(stored.map(({ Text }) => Text));
      let [answer, questions] = [false, 0];
      const notes: string[] = [];
      const confirm = async (): Promise<boolean> => ++questions > 0 && answer;
      const gate = new Gate(
        { note: (text) => void notes.push(text), confirm: hasTerminal ? confirm : undefined },
        { yes, accepted: withKeys(stored).map(({ key }) => key) },
      );
      for (const [findings, isYes] of plans) {
        [answer, questions] = [isYes, 0];
        const open = findings.filter(({ Harm, Text }) => Harm !== 'none' && !agreed.has(Text));
        const needsAnswer = open.length > 0 && !yes;
        const hasPassed = await gate.pass(findings).then(
          () => true,
          () => false,
        );
        assert.equal(hasPassed, !needsAnswer || (hasTerminal && isYes));
        assert.equal(questions, needsAnswer && hasTerminal ? 1 : 0);
        for (const { Text } of findings)
          assert.equal(notes.filter((note) => note.includes(Text)).length, 1);
        for (const { Text } of hasPassed ? open : []) agreed.add(Text);
      }
    },
  );
  await fc.assert(property, { numRuns: runs(1_000) });
});

const advice: Finding = { Kind: 'k', Name: 'a', Text: 'a', Remedy: '', Harm: 'none' };
const silent = { note: (): void => undefined };

test('gate: --strict → refuses advice, also with --yes and in a dry run', async () => {
  const gate = new Gate(silent, { strict: true, yes: true, dryRun: true });
  await assert.rejects(gate.pass([advice]), Refusal);
});

test('gate: a finding that refuses → --yes does not help', async () => {
  const gate = new Gate(silent, { yes: true });
  await assert.rejects(gate.pass([{ ...advice, Refuses: true }]), AggregateError);
});

test('gate: a key that 0.6.0 has stored → still accepts its finding', async () => {
  const pointer: Finding = { ...advice, Kind: 'lfs-pointer', Harm: 'value', Lasts: true };
  await new Gate(silent, { accepted: ['lasting/lfs-pointer/19e3f2dfdf76e0b4'] }).pass([pointer]);
});
