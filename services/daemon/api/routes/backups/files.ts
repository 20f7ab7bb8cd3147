/**
 * `/shoal/v1/volumes/{name}/backup`: the files in a backup of a volume. The leader chooses the backup,
 * and the manager that has the client reads it.
 */
import { posix } from 'node:path';
import { isShoalError, ShoalError } from '#lib/errors';
import { damageIn } from '#lib/restic/damage';
import { archiveOf, type FileSource, filesAt } from '#lib/restic/files';
import { accessOf } from '#model/backups/targets';
import { parseRfc3339 } from '#model/base/time';
import { Backup, type GetBackupResponse, RestoreBackupRequest } from '#proto/gen/swarm';
import type { ChosenBackupJson } from '#services/shared/api-types/backups';
import { backupJson, storedFileJson } from '../../convert/backups.ts';
import { type Answer, fileStream, jsonLine, jsonType } from '../../http/answer.ts';
import type { Chunk } from '../../http/raw-connection.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { repositoryCallOptions } from '../volume-operations/calls.ts';

/** In the answer: a `ChosenBackupJson`, percent-encoded. */
const chosenHeader = 'shoal-backup';

function pathOf(request: ApiRequest): string {
  const path = request.text('path');
  if (path.includes('\0')) throw new ShoalError('invalid_argument', 'the path has a NUL character');
  return posix.resolve('/', path);
}

function wantedOf(request: ApiRequest): RestoreBackupRequest {
  const at = request.text('at') === '' ? undefined : parseRfc3339(request.text('at'));
  if (at === undefined && request.text('at') !== '') {
    throw new ShoalError('invalid_argument', '"at" must be a time such as 2026-01-31T12:00:00Z');
  }
  return RestoreBackupRequest.create({
    ...{ volumeName: request.param('name'), at, backupId: request.text('id') },
    ...{ fromNode: request.text('from'), target: request.text('target') },
  });
}

/** Calls `answer` with the backup that the request means. */
async function withBackup(
  { backend }: RouteDeps,
  request: ApiRequest,
  answer: (source: FileSource, chosen: ChosenBackupJson) => Promise<Answer>,
): Promise<Answer> {
  const find = (isDryRun: boolean): Promise<GetBackupResponse> =>
    backend.swarm
      .control()
      .getBackup({ ...wantedOf(request), isDryRun }, repositoryCallOptions(request));
  const { backup = Backup.create(), root, notes } = await find(false);
  const access = accessOf(backend.swarm.localStore().view, backup.target);
  const read: FileSource['read'] = (args) => backend.restic.read(access, args, request.signal);
  const source = { snapshotId: backup.id, volumeName: backup.volumeName, root, read };
  request.audited = { 'backup.id': backup.id };
  try {
    return await answer(source, { Backup: backupJson(backup), Notes: notes });
  } catch (error) {
    // A verification takes long, but its refusal names the newest intact backup.
    if (isShoalError(error) && damageIn(error) !== undefined) await find(true);
    throw error;
  }
}

/** Waits for the first chunk, so that the usual errors reach the client with their reason. */
async function answerWith(
  { log }: RouteDeps,
  request: ApiRequest,
  chosen: ChosenBackupJson,
  chunks: AsyncGenerator<Chunk>,
  contentType: string,
): Promise<Answer> {
  const first = await chunks.next();
  request.answerHeaders.set(chosenHeader, encodeURIComponent(JSON.stringify(chosen)));
  async function* all(): AsyncGenerator<Chunk> {
    try {
      if (first.done !== true) yield first.value;
      yield* chunks;
    } catch (error) {
      // The client only sees that the connection ends early.
      if (isShoalError(error) && !request.signal.aborted) {
        log.warn('cannot read a backup', { backup: chosen.Backup.ID, reason: error.message });
      }
      throw error;
    } finally {
      await chunks.return(undefined);
    }
  }
  return fileStream(all(), contentType);
}

async function* linesOf(source: FileSource, path: string): AsyncGenerator<string> {
  for await (const file of filesAt(source, path)) yield jsonLine(storedFileJson(file));
}

async function list(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const path = pathOf(request);
  return withBackup(deps, request, (source, chosen) =>
    answerWith(deps, request, chosen, linesOf(source, path), jsonType),
  );
}

async function archive(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const path = pathOf(request);
  return withBackup(deps, request, async (source, chosen) => {
    const { isDirectory, chunks } = await archiveOf(source, path, request.flag('content'));
    const described = { ...chosen, IsDirectory: isDirectory };
    return answerWith(deps, request, described, chunks, 'application/x-tar');
  });
}

export const backupFileRoutes: Routes = [
  route('GET', '/shoal/v1/volumes/{name}/backup/files', list, {
    role: 'admin',
    action: 'list the files of a backup',
    description: "Lists the files at `path` in a volume's backup, one JSON object per line.",
  }),
  route('GET', '/shoal/v1/volumes/{name}/backup/archive', archive, {
    role: 'admin',
    action: 'download files of a backup',
    description: "Returns the file or folder at `path` in a volume's backup as a tar archive.",
  }),
];
