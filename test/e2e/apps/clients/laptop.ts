/** A machine with only the client: no root, no /proc, no native module, and few programs. */
import assert from 'node:assert/strict';
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type CommandResult, mustRun } from '../../support/command.ts';
import type { Lab } from '../../support/lab.ts';

const nobody = '65534';

async function pathOf(program: string): Promise<string> {
  return (await mustRun('sh', ['-c', 'command -v "$0"', program])).trim();
}

export class Laptop {
  /** Outside the lab's folder, which only root can enter. */
  readonly home = mkdtempSync(join(tmpdir(), 'shoal-laptop-'));
  readonly bin = join(this.home, 'bin');
  readonly #lab: Lab;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** `ssh` gets the settings in `ssh_config` of the home. */
  async provide(tools: 'bsdtar' | 'busybox'): Promise<void> {
    this.write('bin/ssh', `#!/bin/sh\nexec ${await pathOf('ssh')} -F ${this.home}/ssh_config "$@"`);
    const applets = tools === 'busybox' ? await mustRun('busybox', ['--list']) : 'tar';
    const links = new Map([['sh', '/bin/sh']]);
    // These programs may lie in a home that only its user can enter.
    const program = join(this.home, tools);
    copyFileSync(await pathOf(tools), program);
    for (const name of applets.trim().split('\n')) links.set(name, program);
    copyFileSync(process.execPath, join(this.bin, 'node'));
    const npm = realpathSync(await pathOf('npm'));
    const isPublic = npm.startsWith('/usr/');
    if (!isPublic) cpSync(join(npm, '..', '..'), join(this.home, 'npm'), { recursive: true });
    links.set('npm', isPublic ? npm : join(this.home, 'npm', 'bin', 'npm-cli.js'));
    for (const [name, target] of links) symlinkSync(target, join(this.bin, name));
  }

  write(name: string, content: string | Uint8Array): void {
    const file = join(this.home, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content, { mode: 0o700 });
  }

  /** Runs a script in the folder `project`, on the lab's switch. Stops at a failure. */
  async type(script: string, ...variables: readonly string[]): Promise<CommandResult> {
    await mustRun('chown', ['-hR', `${nobody}:${nobody}`, this.home]);
    return this.#lab.exec(
      'switch',
      ...['unshare', '--mount', 'sh', '-ec', 'mount -t tmpfs none /proc; exec "$@"', 'sh'],
      ...['setpriv', '--reuid', nobody, '--regid', nobody, '--clear-groups', 'env', '-i'],
      ...[`HOME=${this.home}`, `TMPDIR=${this.home}`, `PATH=${this.home}/.local/bin:${this.bin}`],
      ...[...variables, 'sh', '-ec', `cd ~/project\n${script}`],
    );
  }

  async mustType(script: string, ...variables: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.type(script, ...variables);
    assert.equal(code, 0, `${script}\n${stdout}${stderr}`);
    return stdout;
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
