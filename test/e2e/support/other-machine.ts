/** Runs `shoal` in a checkout that the hosts of a lab cannot see, although they share its disk. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type CommandResult, run } from './command.ts';
import type { Lab } from './lab.ts';

const main = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');

export class Checkout {
  /** Has the files. */
  readonly directory: string;
  /** Where the client finds them. For all other processes, this directory is empty. */
  readonly #view: string;
  readonly #lab: Lab;

  constructor(lab: Lab, name: string) {
    this.#lab = lab;
    this.directory = join(lab.directory, 'checkouts', `${name}.files`);
    this.#view = join(lab.directory, 'checkouts', name);
  }

  write(files: Readonly<Record<string, string | Uint8Array>>, mode = 0o644): void {
    for (const [name, content] of Object.entries(files)) {
      const path = join(this.directory, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content, { mode });
    }
  }

  shoal(line: string): Promise<CommandResult> {
    mkdirSync(this.#view, { recursive: true });
    const script = 'mount --bind "$0" "$1" && cd "$1" && shift && exec "$@"';
    const client = ['node', '--', main, '-H', `unix://${this.#lab.socket('m1')}`];
    const words = [this.directory, this.#view, ...client, ...line.split(' ')];
    return run('unshare', ['--mount', 'sh', '-c', script, ...words]);
  }

  /** Returns all that the command has printed. Throws if its exit code is another one. */
  async must(line: string, expected = 0): Promise<string> {
    const { code, stdout, stderr } = await this.shoal(line);
    if (code === expected) return stdout + stderr;
    throw new Error(`shoal ${line} has ended with ${code}:\n${stdout}${stderr}`);
  }
}
