/** Answers of the daemon about backups and the operations on volumes, for tests of commands. */
import type { BackupJson } from '#services/shared/api-types/backups';
import type { OperationJson, ReplicaJson } from '#services/shared/api-types/volume-operations';
import type { Answer } from './shoal.ts';

/** Two hours before the clock of the tests starts. */
export const backup: BackupJson = {
  ID: '1a2b3c4d5e6f',
  Target: 'offsite',
  Time: '2025-12-31T22:00:00.25Z',
  VolumeName: 'db',
  Hostname: 'w1',
};

export function on(Hostname: string): OperationJson['From'] {
  return { NodeID: `id-${Hostname}`, Hostname };
}

export function operation(fields: Partial<OperationJson> = {}): OperationJson {
  return {
    ID: 'op1',
    Kind: 'move',
    Phase: 'copying',
    Volumes: [{ ID: 'v1', Name: 'db' }],
    From: on('w1'),
    To: on('w2'),
    CreatedAt: '2026-01-01T00:00:00Z',
    ...fields,
  };
}

export function replica(State: string, fields: Partial<ReplicaJson> = {}): Answer {
  return { body: [{ Name: 'pg.1', TaskID: 't1', State, ...fields }] };
}

export function refusal(status: number, message: string): Answer {
  return { status, body: { message } };
}
