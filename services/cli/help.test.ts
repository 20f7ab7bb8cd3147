import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Command } from 'commander';
import { commonCommands } from './overview.ts';
import { makeProgram } from './program.ts';

function allCommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(allCommands)];
}

function helpAt(command: Command, helpWidth: number): string {
  return command.configureHelp({ helpWidth }).helpInformation();
}

const commands = allCommands((await makeProgram({ version: '1.2.3' })).command);

describe('help', () => {
  const find = (name: string, parent: string): Command => {
    const found = commands.find((one) => one.name() === name && one.parent?.name() === parent);
    assert.ok(found !== undefined);
    return found;
  };
  test('every command: 80 or 120 columns → lines fit, no trailing space, no empty defaults', () => {
    for (const width of [80, 120]) {
      for (const command of commands) {
        const text = helpAt(command, width);
        const bad = text.split('\n').filter((line) => line.length > width || / $/.test(line));
        assert.deepEqual(bad, [], command.name());
        assert.doesNotMatch(text, /default \[\]|undefined/);
      }
    }
  });
  test('every command: without subcommands → has an example that names it', () => {
    for (const command of commands.filter((one) => one.commands.length === 0)) {
      const examples = helpAt(command, 80).split('\nExamples:\n')[1] ?? '';
      assert.match(examples, new RegExp(`^ .*shoal .*${command.name()}`), command.name());
    }
  });
  test('every command: names a package file → without a version that would age', () => {
    for (const command of commands) assert.doesNotMatch(helpAt(command, 80), /shoal_\d/);
  });
  test('options: with a value, choices and a default → docker’s layout', () => {
    const text = helpAt(find('create', 'service'), 120);
    assert.match(text, /^Usage: shoal service create \[OPTIONS\] IMAGE \[ARG\.\.\.\]\n/);
    assert.match(text, /\n {2}-e, --env list +Set a variable in the environment \(NAME=VALUE\)\n/);
    assert.match(text, /\n {6}--replicas uint +How many tasks to run \(default 1\)\n/);
    assert.match(text, / its tasks\s+\("vip", "dnsrr"\)\s+\(default "vip"\)\n/);
  });
  test('shoal → begins with common commands that exist, and names every command', () => {
    const root = find('volume', 'shoal').parent ?? assert.fail();
    const [, , common = '', ...groups] = helpAt(root, 80).split('\n\n');
    for (const term of Object.keys(commonCommands)) {
      const [name = '', parent = 'shoal'] = term.split(' ').reverse();
      find(name, parent);
      assert.ok(common.includes(`\n  ${term}  `), term);
    }
    assert.match(groups[0] ?? '', /^Swarm commands:.*volume/s);
    const named = groups.slice(0, 3).flatMap((group) => group.split(':')[1]?.match(/[\w-]+/g));
    assert.deepEqual(named.sort(), root.commands.map((one) => one.name()).sort());
  });
  test('a command with subcommands → points to their help', () => {
    const text = helpAt(find('swarm', 'shoal'), 80);
    assert.match(text, /\nEach command has its own help: shoal swarm COMMAND --help\n$/);
  });
});
