/**
 * Each fault of one machine or link hits the machine that has all roles under the example
 * `postgres-ha`. Nobody types a command.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Receiver } from '../clients/receiver.ts';
import { faults } from '../faults/table.ts';
import { runTrial } from '../faults/trial.ts';
import { HaLab } from '../postgres-ha.ts';

const lab = new HaLab();
lab.upFlags = ['--disk', '4G'];
const receiver = new Receiver(lab);

describe('a machine that half works', () => {
  before(async () => {
    await lab.startShop();
    await receiver.start();
  });
  after(() => lab.down());

  for (const fault of faults) {
    test(`${fault.name} → orders succeed while it lasts, and one problem names it`, async (t) => {
      const { faulty, moves, alerts, seconds } = await runTrial(lab, receiver, fault);
      t.diagnostic(`${faulty}: seconds ${JSON.stringify(seconds)}`);
      for (const { Text } of alerts) t.diagnostic(Text);
      for (const { Actor } of moves) t.diagnostic(`${Actor.Attributes.message}`);
      const owners = {
        leader: await lab.leader('m1'),
        address: await lab.floating.awaitHolder(),
        primary: (await lab.database.primary()).host,
      };
      for (const [role, owner] of Object.entries(owners)) {
        const first = faulty[role === 'primary' && fault.link?.primary === 'peer' ? 1 : 0];
        const last = moves.findLast(({ Action }) => Action === role);
        assert.equal(last?.Actor.Attributes['node.name'] ?? first, owner, `the events of ${role}`);
      }
      const roots = alerts.flatMap(({ Begun }) => Begun).filter(({ RootID }) => !RootID);
      assert.equal(new Set(roots.map(({ ID }) => ID)).size, 1);
      for (const { Object: object, Cause } of roots) {
        assert.ok(faulty.includes(object.Name), object.Name);
        for (const host of faulty) assert.ok(`${object.Name} ${Cause}`.includes(host), Cause);
      }
    });
  }
});
