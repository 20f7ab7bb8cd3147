/**
 * `/containers/{id}/archive`, `export` and `changes`: the files of a container of this node, as tar
 * archives and as a list of what differs from its image.
 */

import type { FileAccess, PathStat } from '#machine/containers/container-files';
import type { FileChange } from '#machine/runtime/types';
import { pathBytesMax } from '#model/base/limits';
import { type Answer, empty, fileStream, json } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Handler } from '../../http/router.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { withUpload } from '../upload.ts';
import { requireContainer } from './find.ts';

type CopiedFiles = Omit<FileAccess, 'readAll'>;

function pathParam(request: ApiRequest): string {
  const path = request.text('path');
  if (path === '') throw new HttpError(400, 'bad parameter: path cannot be empty');
  if (Buffer.byteLength(path) > pathBytesMax) {
    throw new HttpError(400, `bad parameter: path is longer than ${pathBytesMax} bytes`);
  }
  return path;
}

/** Clients read this header before the archive. */
function answerStat({ answerHeaders }: ApiRequest, stat: PathStat): void {
  const { name, sizeBytes: size, mode, modifiedMs, linkTarget } = stat;
  const mtime = new Date(modifiedMs).toISOString();
  const text = JSON.stringify({ name, size, mode, mtime, linkTarget });
  answerHeaders.set('X-Docker-Container-Path-Stat', Buffer.from(text).toString('base64'));
  answerHeaders.set('Shoal-Keep-Newer', 'yes');
}

export async function statFile(request: ApiRequest, files: CopiedFiles): Promise<Answer> {
  answerStat(request, await files.stat(pathParam(request)));
  return empty(200);
}

export async function readFiles(request: ApiRequest, files: CopiedFiles): Promise<Answer> {
  const { stat, archive } = await files.read(pathParam(request), request.signal);
  answerStat(request, stat);
  return fileStream(archive, 'application/x-tar');
}

export async function writeFiles(request: ApiRequest, files: CopiedFiles): Promise<Answer> {
  const wanted = {
    path: pathParam(request),
    keepsKinds: request.flag('noOverwriteDirNonDir'),
    keepsNewer: request.flag('keepNewer'),
    belongsToUser: request.flag('copyUIDGID'),
  };
  await withUpload(request, (upload) => files.write(wanted, upload, request.signal));
  return empty(200);
}

async function exportAll(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const container = await requireContainer(deps.backend, request.param('id'));
  const files = deps.backend.containers.files.of(container);
  const archive = await files.readAll(request.signal);
  deps.events.emitContainer('export', container);
  return fileStream(archive, 'application/octet-stream');
}

/** The numbers of Docker's API. */
const changeKinds: Readonly<Record<FileChange['kind'], number>> = {
  changed: 0,
  added: 1,
  deleted: 2,
};

async function changes({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { id } = await requireContainer(backend, request.param('id'));
  const found = await backend.containers.changes(id, request.signal);
  const listed = found.map(({ path, kind }) => ({ Path: path, Kind: changeKinds[kind] }));
  return json(listed.length === 0 ? null : listed);
}

const pattern = '/containers/{id}/archive';
const answerWith =
  (answer: typeof readFiles, event?: string): Handler<RouteDeps> =>
  async (deps, request) => {
    pathParam(request);
    const name = request.param('id');
    const container = await requireContainer(deps.backend, name);
    const files = deps.backend.containers.files.of({ id: container.id, name });
    const answered = await answer(request, files);
    if (event !== undefined) deps.events.emitContainer(event, container);
    return answered;
  };

export const containerArchiveRoutes: Routes = [
  route('HEAD', pattern, answerWith(statFile), { role: 'operator', enters: 'container' }),
  route('GET', pattern, answerWith(readFiles, 'archive-path'), {
    role: 'operator',
    enters: 'container',
  }),
  route('PUT', pattern, answerWith(writeFiles, 'extract-to-dir'), {
    role: 'operator',
    enters: 'container',
  }),
  route('GET', '/containers/{id}/export', exportAll, { role: 'operator', enters: 'container' }),
  route('GET', '/containers/{id}/changes', changes, { role: 'operator', enters: 'container' }),
];
