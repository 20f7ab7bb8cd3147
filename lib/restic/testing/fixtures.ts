/** Values for the tests of repositories. */
import type { Exit } from '../child.ts';
import type { Repository, Snapshot } from '../types.ts';
import { quickPassword } from './quick-repository.ts';

export function repositoryAt(url: string, credentials: string | Uint8Array = ''): Repository {
  const password = Buffer.from(`${quickPassword}\n`);
  return {
    target: 'offsite',
    url,
    repositoryId: '',
    password,
    credentials: Buffer.from(credentials),
  };
}

export function exitWith(errorText: string, part: Partial<Exit> = {}): Exit {
  const errorLines = errorText.split('\n');
  return { code: 1, stop: undefined, output: Buffer.alloc(0), errorLines, ...part };
}

export function snapshotWith(part: Partial<Snapshot>): Snapshot {
  return {
    ...{ id: 'a'.repeat(64), timeMs: 0, sizeBytes: 0, clusterId: 'c1', lineage: '' },
    ...{ volumeId: '', volumeName: '', hostname: 'm1', operationId: '' },
    ...part,
  };
}
