/** A repository in a temporary directory, for tests that run the installed restic. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sleep, systemClock } from '../../clock.ts';
import { removeTrees } from '../../disk/remove-trees.ts';
import { systemDisk } from '../../disk/system-disk.ts';
import { systemRandom } from '../../random.ts';
import { ignoreRejection } from '../../signal.ts';
import { Restic, type ResticOptions } from '../restic.ts';
import type { Repository, Upload } from '../types.ts';
import { repositoryAt } from './fixtures.ts';
import { createQuickRepository, quickPassword } from './quick-repository.ts';

export const environment = { PATH: '/usr/local/bin:/usr/bin:/bin' };
const succeeds = (script: string): boolean =>
  spawnSync('sh', ['-c', script], { env: environment }).status === 0;
export const skip = !succeeds('restic version') && 'restic is not installed';
export const needsRoot =
  skip || (!succeeds('unshare --uts --pid --fork true') && 'it needs namespaces');
export const { signal } = new AbortController();

export async function until<T>(find: () => T | undefined | false): Promise<T> {
  const deadline = AbortSignal.timeout(30_000);
  for (;;) {
    const found = find();
    if (found) return found;
    await sleep(systemClock, 10, deadline);
  }
}

export function commandLineOf(pid: number | string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}

export class Bench {
  readonly directory: string;
  readonly repository: Repository;
  readonly restic: Restic;

  constructor(root: string) {
    this.directory = mkdtempSync(join(root, 'case-'));
    this.repository = repositoryAt(join(this.directory, 'repository'));
    createQuickRepository(this.repository.url);
    mkdirSync(join(this.directory, 'db/_data'), { recursive: true });
    this.restic = this.daemon();
  }

  daemon(options: Partial<ResticOptions> = {}, PATH = environment.PATH): Restic {
    const deps = { clock: systemClock, random: systemRandom, disk: systemDisk };
    const directory = join(this.directory, 'own');
    return new Restic(
      { directory, memoryDirectories: ['/dev/shm'], lockGraceMs: 0, ...options },
      { ...deps, environment: { PATH } },
    );
  }

  get shell() {
    const variables = { RESTIC_REPOSITORY: this.repository.url, RESTIC_PASSWORD: quickPassword };
    return { cwd: this.directory, env: { ...environment, ...variables } };
  }

  sh(script: string): string {
    return execFileSync('bash', ['--norc', '-ec', script], { ...this.shell, encoding: 'utf8' });
  }

  upload(part: Partial<Upload> = {}): Upload {
    const labels = { clusterId: 'c1', volumeId: 'v1', volumeName: 'db', hostname: 'w1' };
    const directory = join(this.directory, 'db/_data');
    return { ...labels, operationId: '', timeMs: 1_500, directory, ...part };
  }

  locks(): string[] {
    return readdirSync(join(this.repository.url, 'locks')).filter((name) => name.length === 64);
  }

  /** Begins an upload that takes minutes, and returns once restic has its lock. */
  async beginLongUpload(abort: AbortSignal) {
    this.sh('truncate -s 500G db/_data/large');
    const ended = ignoreRejection(this.restic.upload(this.repository, this.upload(), abort));
    await until(() => this.locks().length > 0);
    const pattern = new RegExp(`^[^\0]*/restic\0backup\0.*${this.directory}`);
    const pid = await until(() =>
      readdirSync('/proc').find((id) => pattern.test(commandLineOf(id))),
    );
    await until(() => /rchar: \d{8}/.test(readFileSync(`/proc/${pid}/io`, 'utf8')));
    this.sh('rm db/_data/large');
    return { ended, pid: Number(pid) };
  }
}

let root: string | undefined;

export function newBench(): Bench {
  root ??= mkdtempSync(join(tmpdir(), 'shoal-restic-'));
  return new Bench(root);
}

export function removeBenches(): Promise<void> {
  const paths = root === undefined ? [] : [root];
  root = undefined;
  return removeTrees(paths);
}
