/** The subcommands of `docker`: those that the client has, and what the manual says about them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun } from '../support/command.ts';

const page = join(import.meta.dirname, '..', '..', '..', 'docs/reference/compatibility.md');
const row = /^\|(?: `(\w+)`)? \| (.+?) \| (works|differs|refused|client) \|(.*)\|$/gm;

/** The status of each command, by its words: `image tag`. */
export function documentedCommands(): ReadonlyMap<string, string> {
  const commands = new Map<string, string>();
  const rows = readFileSync(page, 'utf8').matchAll(row);
  for (const [line, group = '', names = '', status = '', note = ''] of rows) {
    assert.ok(status === 'works' || note.trim() !== '', `${line}: say how or why`);
    for (const [, name] of names.matchAll(/`([\w-]+)`/g)) {
      commands.set(`${group} ${name}`.trim(), status);
    }
  }
  return commands;
}

/** Leaves out short forms such as `docker ps`, and plugins, which the help marks with a star. */
async function commandsBelow(...words: readonly string[]): Promise<string[]> {
  // The client hides commands that its engine lacks, so it must not reach one.
  const env = {
    DOCKER_HOST: 'unix:///nonexistent',
    DOCKER_HIDE_LEGACY_COMMANDS: '1',
    DOCKER_BUILDKIT: '0',
  };
  const help = await mustRun('docker', [...words, '--help'], { env });
  const sections = help.split('\n\n').filter((section) => /^[\w ]*Commands:\n/.test(section));
  return sections.join('\n').match(/(?<=^ {2})[a-z-]+(?= )/gm) ?? [];
}

/** The help shows these short forms in any case. */
const commonShortForms = ['run', 'exec', 'ps', 'build', 'pull', 'push', 'images', 'info'];

export async function clientCommands(): Promise<string[]> {
  const commands: string[] = [];
  for (const group of await commandsBelow()) {
    if (commonShortForms.includes(group)) continue;
    const names = await commandsBelow(group);
    commands.push(...(names.length === 0 ? [group] : names.map((name) => `${group} ${name}`)));
  }
  return commands;
}
