/** Which commands the program loads for its arguments. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Command } from 'commander';
import { makeProgram } from './program.ts';

async function programFor(...args: string[]): Promise<Command> {
  return (await makeProgram({ version: '1.2.3', args })).command;
}

const namesOf = (command: Command): string[] => [command.name(), ...command.aliases()];
const childrenOf = (command: Command): string[] => command.commands.map((child) => child.name());

function childOf(parent: Command, name: string): Command {
  const child = parent.commands.find((each) => namesOf(each).includes(name));
  assert.ok(child !== undefined, name);
  return child;
}

const whole = await programFor();

describe('parts', () => {
  test('each name of a command → that command with the same help, and few others', async () => {
    for (const name of whole.commands.flatMap(namesOf).filter((each) => each !== 'completion')) {
      const program = await programFor(name);
      const help = childOf(program, name).helpInformation();
      assert.equal(help, childOf(whole, name).helpInformation());
      assert.ok(program.commands.length < whole.commands.length / 4, name);
    }
  });

  for (const group of ['node', 'service', 'stack']) {
    test(`each name of a command of ${group} → that command, and few others`, async () => {
      const all = childOf(whole, group);
      for (const name of all.commands.flatMap(namesOf)) {
        const some = childOf(await programFor(group, name), group);
        assert.equal(childOf(some, name).helpInformation(), childOf(all, name).helpInformation());
        assert.ok(some.commands.length < all.commands.length / 2, name);
      }
    });
  }

  test('--version → no command', async () => {
    assert.deepEqual(childrenOf(await programFor('--version')), []);
  });

  test('global options, also with a value that names a command → skipped', async () => {
    for (const options of [['--context', 'stack'], ['--context=stack'], ['--stale', '-H', 'run']]) {
      assert.deepEqual(childrenOf(await programFor(...options, 'node', 'ls')), ['node']);
    }
  });

  test('help, completion, a mistake or an unusual spelling → all commands', async () => {
    for (const first of ['--help', 'help', 'completion', 'servce', '-Hunix:///run/a.sock']) {
      assert.deepEqual(childrenOf(await programFor(first, 'node')), childrenOf(whole));
    }
  });
});
