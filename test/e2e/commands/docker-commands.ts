/** The whole `docker` command: the exercises of a book, and each subcommand as the manual says. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { otherClient, readTranscript } from '../../conformance/commands/stored.ts';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import { clientCommands, documentedCommands } from './manual.ts';
import { readScript, runStep } from './script.ts';

export function dockerCommands(): void {
  before(() => lab.registry('up'));
  after(async () => {
    await lab.registry('down');
    await leaveAll();
    // The exercises prune an image that later tests need.
    await lab.loadImages(['m1']);
  });

  for (const name of ['book', 'subcommands']) {
    describe(name, () => {
      for (const { title, steps } of readScript(name)) {
        test(title, async () => {
          for (const step of steps) await runStep(step);
        });
      }
    });
  }

  test('manual: every subcommand of the client → listed', async (t) => {
    const reason = await otherClient(readTranscript('services'));
    if (reason !== undefined) return t.skip(reason);
    // The help counts `inspect` as a short form, though it has no long one.
    const commands = ['inspect', ...(await clientCommands())];
    assert.deepEqual([...documentedCommands().keys()].sort(), commands.sort());
  });

  test('manual: every subcommand that uses the engine → tried, with the stated outcome', () => {
    const steps = ['book', 'subcommands'].flatMap(readScript).flatMap((each) => each.steps);
    const untried = [...documentedCommands()].filter(([words, status]) => {
      const uses = new RegExp(`docker (-H \\S+ )?${words}(?![\\w-])`);
      const outcomes = steps
        .filter(({ command }) => uses.test(command))
        .map(({ result }) => result.code);
      if (status === 'refused') return outcomes.length === 0 || outcomes.includes(0);
      return status !== 'client' && !outcomes.includes(0);
    });
    // Unlocking needs a restart of the daemon: membership/autolock.ts tries it.
    assert.deepEqual(untried, [['swarm unlock', 'works']]);
  });
}
