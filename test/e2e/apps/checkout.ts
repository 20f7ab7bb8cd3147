/** A copy of one of the projects beside this file, which a story edits and deploys. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun } from '../support/command.ts';
import type { AppsLab } from './lab.ts';

export interface CheckoutOptions {
  readonly project: string;
  readonly stack: string;
  /** Of each `stack deploy`. */
  readonly flags: string;
  readonly env?: Readonly<Record<string, string>>;
}

export class Checkout {
  readonly #lab: AppsLab;
  readonly #options: CheckoutOptions;
  readonly #folder: string;

  constructor(lab: AppsLab, options: CheckoutOptions) {
    this.#lab = lab;
    this.#options = options;
    this.#folder = join(lab.directory, options.stack);
    cpSync(join(import.meta.dirname, options.project), this.#folder, { recursive: true });
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.#folder, name), text);
  }

  read(name: string): string {
    return readFileSync(join(this.#folder, name), 'utf8');
  }

  edit(name: string, from: string, to: string): void {
    assert.ok(this.read(name).includes(from), `${name} has ${from}`);
    this.write(name, this.read(name).replace(from, to));
  }

  /** Runs without a terminal, as in a pipeline. Throws unless the exit code is 0. */
  deploy(...more: readonly string[]): Promise<string> {
    const { flags, stack, env = {} } = this.#options;
    const words = ['stack', 'deploy', ...flags.split(' '), stack, ...more];
    const command = ['-C', this.#folder, 'node', ...this.#lab.cliArguments(words)];
    return mustRun('env', command, { env, timeoutMs: 15 * 60_000 });
  }
}
