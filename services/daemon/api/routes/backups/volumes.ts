/** `/shoal/v1/backups`: lists, makes and restores the backups in the targets. */

import { parseRfc3339 } from '#model/base/time';
import type { Timestamp } from '#proto/gen/google';
import { ListBackupsRequest, RestoreBackupRequest, RunBackupRequest } from '#proto/gen/swarm';
import type { BackupRunJson, BackupsJson } from '#services/shared/api-types/backups';
import { backupJson, backupStatusJson } from '../../convert/backups.ts';
import { invalidJson } from '../../convert/codec.ts';
import type { Reader } from '../../convert/reader.ts';
import { operationJson } from '../../convert/volume-operations.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions, listNodes } from '../cluster/control.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields, repositoryCallOptions } from '../volume-operations/calls.ts';

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const query = ListBackupsRequest.create({
    target: request.text('target'),
    volumeName: request.text('volume'),
  });
  const { backups, warnings } = await backend.swarm
    .control()
    .listBackups(query, repositoryCallOptions(request));
  return json({ Backups: backups.map(backupJson), Warnings: warnings } satisfies BackupsJson);
}

async function status({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const backups = await control.getBackupStatus({ all: request.flag('all') }, callOptions(request));
  return json(backupStatusJson(backups, await listNodes(control, request)));
}

async function run({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, ['Volume', 'Node', 'Target']);
  const query = RunBackupRequest.create({
    volumeName: body.text('Volume'),
    node: body.text('Node'),
    target: body.text('Target'),
  });
  const response = await control.runBackup(query, repositoryCallOptions(request));
  const unused = response.unusedVolumes.map(({ name, nodeId, hostname }) => ({
    Name: name,
    NodeID: nodeId,
    Hostname: hostname,
  }));
  return json({
    Operations: response.operations.map(operationJson),
    StateBackups: response.stateBackups.map(backupJson),
    Errors: response.errors,
    ...(unused.length > 0 && { Unused: unused }),
  } satisfies BackupRunJson);
}

/** Beside `BackupID`, it limits the backups of the task's other volumes. */
function timeOf(body: Reader): Timestamp | undefined {
  if (!body.has('At')) return undefined;
  const time = parseRfc3339(body.text('At'));
  if (time === undefined) throw invalidJson('At', 'want a time such as 2026-01-31T12:00:00Z');
  return time;
}

async function restore(
  { backend }: RouteDeps,
  request: ApiRequest,
  isRecovery: boolean,
): Promise<Answer> {
  const control = backend.swarm.control();
  const fields = ['From', 'To', 'At', 'BackupID', 'Target', 'DryRun'];
  const body = await readFields(request, [
    ...fields,
    ...(isRecovery ? ['AllowEmpty'] : ['Together', 'NewName', 'Into']),
  ]);
  const isInto = body.has('Into');
  const isCopy = isInto || body.has('NewName');
  if (isInto && body.has('NewName')) throw invalidJson('Into', 'send either Into or NewName');
  if (isCopy && body.flag('Together')) {
    throw invalidJson('Together', 'NewName and Into take one volume');
  }
  const query = RestoreBackupRequest.create({
    volumeName: request.param('name'),
    fromNode: body.text('From'),
    toNode: body.text('To'),
    at: timeOf(body),
    backupId: body.text('BackupID'),
    target: body.text('Target'),
    isRecovery,
    allowsEmpty: body.flag('AllowEmpty'),
    includesGroup: body.flag('Together'),
    isDryRun: body.flag('DryRun'),
    newName: body.text(isInto ? 'Into' : 'NewName'),
    isInto,
  });
  const options = repositoryCallOptions(request);
  const begun = await (isCopy
    ? control.restoreBackupCopy(query, options)
    : control.restoreBackup(query, options));
  return json(operationJson(begun), query.isDryRun ? 200 : 201);
}

const volume = '/shoal/v1/volumes/{name}';

export const volumeBackupRoutes: Routes = [
  route('GET', '/shoal/v1/backups', list, {
    role: 'viewer',
    description: 'Lists the backups in the repositories of the targets.',
  }),
  route('GET', '/shoal/v1/backups/status', status, {
    role: 'viewer',
    description:
      "Returns the last and next backup of each volume and of the cluster's state. `all` adds the volumes of services without backups, gives each a `State`, and sorts the worst first.",
  }),
  route('POST', '/shoal/v1/backups/run', run, {
    role: 'operator',
    description: "Starts a backup of a volume or, for admins, backs up the cluster's state.",
  }),
  route('POST', `${volume}/restore`, (deps, request) => restore(deps, request, false), {
    role: 'admin',
    action: 'restore a volume',
    description:
      "Starts to restore a volume's backup: in place, as `NewName`, or `Into` another volume.",
  }),
  route('POST', `${volume}/recover`, (deps, request) => restore(deps, request, true), {
    role: 'admin',
    action: 'recover a volume',
    description: 'Starts to restore the volume of a lost node on another node.',
  }),
];
