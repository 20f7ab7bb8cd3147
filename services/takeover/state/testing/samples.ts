/** Unpacks the state folders of real Engines in ../testdata, whose README describes them. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parseUnlockKey } from '#model/cluster/unlock-key';

export type SampleName = 'plain' | 'worker' | 'lagging' | 'locked';

export interface Sample {
  /** A temporary directory, like Docker's data directory. */
  readonly dockerRoot: string;
  readonly swarmDir: string;
  /** What the Engine's API answered, by path. */
  readonly api: Readonly<Record<string, unknown>>;
  readonly unlockKey: Uint8Array | undefined;
}

/** Returns the result of `use`, and removes the directory afterwards. */
export async function withSample<T>(
  name: SampleName,
  use: (sample: Sample) => Promise<T>,
): Promise<T> {
  const dockerRoot = await mkdtemp(join(tmpdir(), 'shoal-docker-'));
  try {
    const archive = join(import.meta.dirname, '..', 'testdata', `${name}.tar.gz`);
    await promisify(execFile)('tar', ['-xzf', archive, '-C', dockerRoot]);
    const api = JSON.parse(await readFile(join(dockerRoot, 'api.json'), 'utf8'));
    const key: string | undefined = api['/swarm/unlockkey']?.UnlockKey;
    const unlockKey = key ? parseUnlockKey(key) : undefined;
    return await use({ dockerRoot, swarmDir: join(dockerRoot, 'swarm'), api, unlockKey });
  } finally {
    await rm(dockerRoot, { recursive: true });
  }
}
