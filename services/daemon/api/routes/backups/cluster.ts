/** `/shoal/v1/cluster`: saves the whole cluster to one encrypted file, and restores it. */

import { Readable } from 'node:stream';
import type { Chunks } from '#lib/chunks';
import { ShoalError } from '#lib/errors';
import { chunksAtMost } from '#lib/read-at-most';
import { stateBytesMaxIn, stateTooLargeText } from '#lib/restic/state-size';
import { msOfTimestamp, parseRfc3339 } from '#model/base/time';
import type { TargetRestoredJson } from '#services/shared/api-types/target-restore';
import { invalidJson } from '../../convert/codec.ts';
import type { Reader } from '../../convert/reader.ts';
import { rebuildJson } from '../../convert/rebuild.ts';
import { type Answer, fileStream, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RebuildOptions } from '../../target-restore.ts';
import { machinesIn } from '../cluster/rebuild.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from '../volume-operations/calls.ts';

/** Carries the passphrase in base64, because a header cannot hold every character. */
const passphraseHeader = 'shoal-passphrase';

function passphraseOf(request: ApiRequest): string {
  const text = request.header(passphraseHeader);
  if (text !== '') return Buffer.from(text, 'base64').toString();
  const message = 'send the passphrase of the backup, base64, in the Shoal-Passphrase header';
  throw new ShoalError('invalid_argument', message);
}

async function backup({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const chunks = await backend.swarm.backup(passphraseOf(request), request.signal);
  return fileStream(Readable.from(chunks), 'application/octet-stream');
}

async function readBackup({ backend }: RouteDeps, request: ApiRequest): Promise<Chunks> {
  const { memoryBytes } = backend.machine();
  const chunks = await chunksAtMost(request.body, stateBytesMaxIn(memoryBytes));
  if (chunks !== undefined) return chunks;
  throw new ShoalError('resource_exhausted', stateTooLargeText('the file', memoryBytes));
}

function bytesIn(body: Reader, name: string): Uint8Array {
  const text = body.text(name);
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') !== text) throw invalidJson(name, 'want base64');
  return bytes;
}

function timeIn(body: Reader): number | undefined {
  if (!body.has('At')) return undefined;
  const time = parseRfc3339(body.text('At'));
  if (time === undefined) throw invalidJson('At', 'want a time such as 2026-01-31T12:00:00Z');
  return msOfTimestamp(time);
}

const rebuildFields = [
  'Rebuild',
  'Rehearsal',
  'Machines',
  'SkipVolumes',
  'AllowEmpty',
  'AllowOlder',
  'DryRun',
];

function rebuildOptionsIn(body: Reader, backend: RouteDeps['backend']): RebuildOptions | undefined {
  if (!body.flag('Rebuild')) {
    const stray = rebuildFields.slice(1).find((field) => body.has(field));
    if (stray !== undefined) throw invalidJson(stray, 'it needs Rebuild');
    return undefined;
  }
  return {
    isRehearsal: body.flag('Rehearsal'),
    machines: machinesIn(body),
    skippedVolumes: body.texts('SkipVolumes'),
    allowsEmpty: body.flag('AllowEmpty'),
    allowsOlder: body.flag('AllowOlder'),
    isDryRun: body.flag('DryRun'),
    hostname: backend.machine().hostname,
  };
}

async function restoreFromTarget({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const fields = ['URL', 'Password', 'Credentials', 'Passphrase', 'At', 'BackupID'];
  const body = await readFields(request, [...fields, ...rebuildFields]);
  if (body.has('BackupID') && !/^[0-9a-f]{1,64}$/.test(body.text('BackupID'))) {
    throw invalidJson('BackupID', 'want the id of a snapshot or its beginning, such as 4f1c09ab');
  }
  const wanted = {
    listenAddr: request.text('listenAddr'),
    advertiseAddr: request.text('advertiseAddr'),
    url: body.text('URL'),
    password: bytesIn(body, 'Password'),
    credentials: bytesIn(body, 'Credentials'),
    passphrase: body.text('Passphrase'),
    atMs: timeIn(body),
    backupId: body.text('BackupID'),
    rebuild: rebuildOptionsIn(body, backend),
  };
  const { nodeId, snapshot, warnings, nextSteps, plan } = await backend.swarm.restoreFromTarget(
    wanted,
    request.signal,
  );
  return json({
    NodeID: nodeId,
    ClusterID: snapshot.clusterId,
    BackupID: snapshot.id,
    Time: new Date(snapshot.timeMs).toISOString(),
    Warnings: warnings,
    NextSteps: nextSteps,
    Plan: plan && rebuildJson(plan),
  } satisfies TargetRestoredJson);
}

async function restore(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const from = request.text('from');
  if (from === 'target') return restoreFromTarget(deps, request);
  if (from !== '') throw new ShoalError('invalid_argument', '"from" must be "target" or empty');
  const passphrase = passphraseOf(request);
  const NodeID = await deps.backend.swarm.restore({
    listenAddr: request.text('listenAddr'),
    advertiseAddr: request.text('advertiseAddr'),
    file: await readBackup(deps, request),
    passphrase,
  });
  return json({ NodeID });
}

export const backupRoutes: Routes = [
  route('POST', '/shoal/v1/cluster/backup', backup, {
    role: 'admin',
    description: "Returns a backup of the cluster's state.",
  }),
  route('POST', '/shoal/v1/cluster/restore', restore, {
    role: 'admin',
    description:
      'Creates a swarm on this node from a backup, or with `from=target` from a restic repository.',
  }),
];
