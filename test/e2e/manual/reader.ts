/** Follows a page of the manual in a lab: writes its files, runs its commands, compares output. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isShownOutput } from '../../manual/output.ts';
import { type CommandStep, type FileStep, stepsOf, withAddition } from '../../manual/steps.ts';
import { throughStandIns } from '../apps/stand-ins/upkeep.ts';
import type { CommandResult } from '../support/command.ts';
import type { Lab } from '../support/lab.ts';
import { type } from '../support/manual.ts';
import { waitFor } from '../support/wait.ts';

/** What a page asks for in words, such as a power cut, by a phrase of the page. */
export type Actions = Readonly<Record<string, () => Promise<unknown>>>;

/** A reader can safely repeat these commands until the swarm has caught up. */
const repeatable =
  /^(shoal (\w+ )?(ls|ps|status|events|services|history|logs|explain|volume rm)\b|curl(?!.* -d ) )/s;
/** A command must fail if its output has such a line, and must succeed otherwise. */
const failure = /^Error: |^\d+ problems?\. /m;

/** Shoal asks its questions only in a terminal. This command makes one, and types `y` into it. */
function confirmed(command: string): string {
  const quoted = `'set -e; ${command.replaceAll("'", "'\\''")}'`;
  return `SHELL=/bin/sh script --quiet --return --echo never --command ${quoted} /dev/null <<<y`;
}

export class Reader {
  /** Texts of the manual, such as addresses and tokens, with their values in the lab. */
  readonly values = new Map<string, string>();
  readonly home: string;
  readonly #lab: Lab;
  /** Keeps the exported variables and the working directory from one command to the next. */
  readonly #session: string;

  constructor(lab: Lab) {
    this.#lab = lab;
    this.home = join(lab.directory, 'home');
    this.#session = join(lab.directory, 'session');
    mkdirSync(this.home);
    writeFileSync(this.#session, `export HOME=${this.home} no_proxy='*'; cd`);
  }

  async follow(page: string, actions: Actions = {}): Promise<void> {
    const waiting = new Map(Object.entries(actions));
    const steps = stepsOf(page);
    assert.ok(
      steps.some(({ kind }) => kind === 'command'),
      'the page has no commands',
    );
    for (const step of steps) {
      if (step.kind === 'file') await this.#write(step);
      else if (step.kind === 'command') await this.#check(step);
      else {
        for (const [phrase, act] of waiting) {
          if (step.text.includes(phrase) && waiting.delete(phrase)) await act();
        }
      }
    }
    assert.deepEqual([...waiting.keys()], [], 'the page lacks these phrases');
  }

  /** Runs a command in the reader's shell. */
  run(host: string, command: string): Promise<CommandResult> {
    const save = `export -n DOCKER_HOST HOSTNAME PATH; export -p; echo 'cd "$PWD"'`;
    const script = [
      `source ${this.#session}`,
      `{ ${command}\n} 2>&1`,
      // `set -e` ignores a failure on the left of `&&`.
      '(exit $?)',
      `{ ${save}; } >${this.#session}`,
    ];
    return type(this.#lab, host, script.join('\n'));
  }

  async #write({ name, text, isAddition }: FileStep): Promise<void> {
    const path = join((await this.run('m1', 'pwd')).stdout.trim(), name);
    const whole = isAddition ? withAddition(readFileSync(path, 'utf8'), text) : text;
    writeFileSync(path, this.#forLab(whole));
  }

  async #check(step: CommandStep): Promise<void> {
    const { command, output } = step;
    await waitFor('the output of the page', repeatable.test(command) ? 60_000 : 0, async () => {
      const { code, printed } = await this.#enter(step);
      const isAsShown = isShownOutput(output, printed, await this.#availableNodes(step));
      if (isAsShown && failure.test(output) === (code !== 0)) return true;
      throw new Error(`${command}\nexited with ${code}:\n${printed}\nThe page shows:\n${output}`);
    });
  }

  async #enter({
    host = 'm1',
    command,
    output,
  }: CommandStep): Promise<{ code: number; printed: string }> {
    const line = this.#forLab(command);
    // Only a process outside the hosts can switch one off and on.
    const { code, stdout, stderr } = line.startsWith('shoal node reboot ')
      ? await throughStandIns(this.#lab, line.replace('shoal node ', ''), '2>&1')
      : await this.run(host, output.includes('[y/N] y') ? confirmed(line) : line);
    const screen = `${stdout}${stderr}`.replaceAll('[y/N] ', '[y/N] y\n');
    return { code, printed: this.#forPage(screen) };
  }

  #forLab(text: string): string {
    return [...this.values].reduce((done, [shown, real]) => done.replaceAll(shown, real), text);
  }

  #forPage(text: string): string {
    return [...this.values].reduce((done, [shown, real]) => done.replaceAll(real, shown), text);
  }

  async #availableNodes({ host }: CommandStep): Promise<string[]> {
    const nodes = await this.#lab.nodes(host?.startsWith('m') ? host : 'm1');
    return nodes
      .filter(({ Status, Spec }) => Status.State === 'ready' && Spec.Availability === 'active')
      .map(({ Description }) => Description.Hostname);
  }
}
