/** A real nats-server on loopback, with its files in a temporary directory. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** Debian installs it outside the PATH of ordinary users. */
export const natsProgram: string | undefined = `${process.env.PATH}:/usr/sbin`
  .split(':')
  .map((folder) => join(folder, 'nats-server'))
  .find((path) => existsSync(path));

const anyPort = -1;

export class NatsServer {
  readonly folder = mkdtempSync(join(tmpdir(), 'shoal-nats-'));
  #child: ChildProcess | undefined;
  /** Stays the same over restarts. */
  port = anyPort;

  /** Returns the path. */
  write(name: string, content: string | Uint8Array): string {
    const path = join(this.folder, name);
    writeFileSync(path, content);
    return path;
  }

  /** `config` is added to the server's configuration file. */
  async start(config = '', hasJetStream = true): Promise<void> {
    const store = `jetstream { store_dir: "${this.folder}", max_file_store: 10G }`;
    const lines = ['host: 127.0.0.1', `port: ${this.port}`, hasJetStream ? store : '', config];
    const args = ['-c', this.write('conf', `${lines.join('\n')}\n`)];
    const child = spawn(natsProgram ?? 'nats-server', args, {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#child = child;
    let output = '';
    for await (const line of createInterface(child.stderr)) {
      output += `${line}\n`;
      if (line.includes('Server is ready')) break;
    }
    child.stderr.resume();
    const port = /client connections on .*:(\d+)/.exec(output)?.[1];
    if (port === undefined) throw new Error(`nats-server did not start:\n${output}`);
    this.port = Number(port);
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
