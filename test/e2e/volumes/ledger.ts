/** A service that writes to SQLite and logs each acknowledged row outside of its node's disk. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
const script = join(import.meta.dirname, 'testdata', 'ledger.sh');

/** The program and the libraries of this machine save an image. */
const programMounts = ['/usr/bin/sqlite3', script, '/lib', '/lib64', '/usr/lib']
  .filter((path) => existsSync(path))
  .flatMap((path) => ['--mount', `type=bind,src=${path},dst=${path},readonly`]);

export const checkQuery =
  'PRAGMA busy_timeout = 10000; PRAGMA integrity_check; SELECT id FROM rows';

/** `output` is that of `checkQuery`. */
export function assertHasRows(output: string, rows: readonly string[]): void {
  const [, integrity, ...found] = output.trim().split('\n');
  assert.equal(integrity, 'ok');
  assert.ok(rows.length > 0, 'rows were acknowledged');
  const present = new Set(found);
  assert.deepEqual(
    rows.filter((row) => !present.has(row)),
    [],
  );
}

export class Ledger {
  /** Of the service and of its volume. */
  readonly name: string;
  lab: Lab;
  readonly #shared: string;

  /** `shared` outlives the lab. */
  constructor(lab: Lab, shared: string, name: string) {
    this.lab = lab;
    this.#shared = shared;
    this.name = name;
  }

  /** Starts on `host`, without staying tied to it. */
  async create(host: string, volumeLabels: readonly string[], ...flags: string[]): Promise<void> {
    const { lab, name } = this;
    const labels = volumeLabels.map((label) => `,"volume-label=${label}"`).join('');
    mkdirSync(this.#shared, { recursive: true });
    await lab.mustDocker(host, 'volume', 'create', name);
    await lab.mustDocker(
      ...['m1', 'service', 'create', '--detach', '--name', name, '--no-resolve-image'],
      ...['--restart-delay', '1ms', '--stop-grace-period', '5m', ...flags],
      ...['--constraint', `node.hostname==${host}`, ...programMounts],
      ...['--mount', `type=bind,src=${this.#shared},dst=/shared`],
      ...['--mount', `type=volume,src=${name},dst=/data${labels}`, 'busybox', script, name],
    );
    await this.writesOn(host);
    const unpin = ['--constraint-rm', `node.hostname==${host}`];
    await lab.mustDocker('m1', 'service', 'update', '--detach', ...unpin, name);
  }

  file(suffix: 'acks' | 'hold' | 'held'): string {
    return join(this.#shared, `${this.name}.${suffix}`);
  }

  acknowledged(): string[] {
    const text = existsSync(this.file('acks')) ? readFileSync(this.file('acks'), 'utf8') : '';
    return [...text.matchAll(/^ack (.*)\n/gm)].map(([, row = '']) => row);
  }

  /** The containers of the service that run or are frozen on a host. */
  async containersOn(host: string): Promise<string[]> {
    const all = await this.lab.containers(host);
    return all
      .filter(({ Labels }) => Labels?.['com.docker.swarm.service.name'] === this.name)
      .filter(({ State }) => State === 'running' || State === 'paused')
      .map(({ Id }) => Id);
  }

  /** Waits until a task runs on one of the hosts and acknowledges rows. Returns that host. */
  async writesOn(...hosts: readonly string[]): Promise<string> {
    const host = await waitFor(
      `${this.name} runs on ${hosts.join(' or ')}`,
      deadlineMs,
      async () => {
        for (const one of hosts) if ((await this.containersOn(one)).length > 0) return one;
        return undefined;
      },
    );
    const before = this.acknowledged().length;
    await waitFor('new rows', deadlineMs, async () => this.acknowledged().length > before + 1);
    return host;
  }

  /** Runs a command in the task on `host`. */
  async exec(host: string, ...command: readonly string[]): Promise<string> {
    const [container = 'none'] = await this.containersOn(host);
    return this.lab.mustDocker(host, 'exec', container, ...command);
  }

  /** The database is whole and has these rows, by default all that were ever acknowledged. */
  async assertWhole(host: string, rows = this.acknowledged()): Promise<void> {
    assertHasRows(await this.exec(host, 'sqlite3', '/data/ledger.db', checkQuery), rows);
  }

  /** Keeps the next stop from ending. Resolves the result when the task has been told to stop. */
  holdStop(): () => Promise<unknown> {
    rmSync(this.file('held'), { force: true });
    writeFileSync(this.file('hold'), '');
    return () => waitFor('the stop', deadlineMs, async () => existsSync(this.file('held')));
  }

  releaseStop(): void {
    rmSync(this.file('hold'), { force: true });
  }
}
