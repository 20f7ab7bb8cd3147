/** `/shoal/v1/backup-targets`: the restic repositories of the swarm. */
import { plainCronForm } from '#lib/cron/plain-form';
import { ShoalError } from '#lib/errors';
import { retention } from '#model/settings/types/retention';
import { type BackupTargetResponse, BackupTargetSpec, TargetCheck } from '#proto/gen/swarm';
import type { BackupTargetJson, SavedTargetJson } from '#services/shared/api-types/backups';
import { targetJson } from '../../convert/backups.ts';
import type { Reader } from '../../convert/reader.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions } from '../cluster/control.ts';
import { asJson, type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields, repositoryCallOptions } from '../volume-operations/calls.ts';

const pattern = '/shoal/v1/backup-targets';
const fields = ['URL', 'PasswordSecret', 'Secret', 'Schedule', 'Keep', 'CheckSchedule'] as const;

async function all({ backend }: RouteDeps, request: ApiRequest): Promise<BackupTargetJson[]> {
  const { targets } = await backend.swarm
    .control()
    .getBackupStatus({ all: false }, callOptions(request));
  return targets.map(targetJson);
}

async function named(deps: RouteDeps, request: ApiRequest): Promise<BackupTargetJson> {
  const name = request.param('name');
  const target = (await all(deps, request)).find(({ Name }) => Name === name);
  if (target === undefined) throw new ShoalError('not_found', `backup target ${name} not found`);
  return target;
}

/** A field that the body lacks keeps its value. */
function specOf(name: string, body: Reader, before?: BackupTargetJson): BackupTargetSpec {
  const text = (field: (typeof fields)[number]): string =>
    body.has(field) ? body.text(field) : (before?.[field] ?? '');
  const times = (field: (typeof fields)[number]): string =>
    plainCronForm(text(field)).replace(/^off$/i, 'off');
  return BackupTargetSpec.create({
    name,
    url: text('URL'),
    passwordSecret: text('PasswordSecret'),
    secret: text('Secret'),
    schedule: times('Schedule'),
    keep: retention.plain(text('Keep')),
    checkSchedule: times('CheckSchedule'),
  });
}

function savedJson({ target, isNew, warnings }: BackupTargetResponse): SavedTargetJson {
  return { Target: targetJson({ target, warning: '' }), IsNew: isNew, Warnings: warnings };
}

async function create({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, ['Name', ...fields]);
  const spec = specOf(body.text('Name'), body);
  const response = await control.createBackupTarget({ spec }, repositoryCallOptions(request));
  return json(savedJson(response), 201);
}

async function update(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const body = await readFields(request, fields);
  const before = await named(deps, request);
  const spec = specOf(before.Name, body, before);
  const response = await control.updateBackupTarget({ spec }, repositoryCallOptions(request));
  return json(savedJson(response));
}

async function remove({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const name = request.param('name');
  await backend.swarm.control().removeBackupTarget({ name }, callOptions(request));
  return empty(204);
}

async function check(
  { backend }: RouteDeps,
  request: ApiRequest,
  repairs: boolean,
): Promise<Answer> {
  const body = await readFields(request, repairs ? ['ReadData', 'Remove'] : ['ReadData']);
  const wanted = TargetCheck.create({
    repairs,
    readsAll: body.flag('ReadData'),
    removeBackupIds: body.texts('Remove'),
  });
  const { target } = await backend.swarm
    .control()
    .checkBackupTarget({ name: request.param('name'), check: wanted }, callOptions(request));
  return json(targetJson({ target, warning: '' }), 202);
}

export const targetRoutes: Routes = [
  route('GET', pattern, asJson(all), {
    role: 'admin',
    description: 'Lists the backup targets.',
  }),
  route('POST', `${pattern}/create`, create, {
    role: 'admin',
    description: 'Creates a backup target, and its repository if there is none.',
  }),
  route('GET', `${pattern}/{name}`, asJson(named), {
    role: 'admin',
    description: 'Returns a backup target.',
  }),
  route('POST', `${pattern}/{name}/update`, update, {
    role: 'admin',
    description: 'Changes the fields of a backup target that the body names.',
  }),
  route('POST', `${pattern}/{name}/check`, (deps, request) => check(deps, request, false), {
    role: 'admin',
    description: 'Starts to check a backup target. The target has `Pending` until the check ends.',
  }),
  route('POST', `${pattern}/{name}/repair`, (deps, request) => check(deps, request, true), {
    role: 'admin',
    description: 'Starts to repair a backup target, and then checks it.',
  }),
  route('DELETE', `${pattern}/{name}`, remove, {
    role: 'admin',
    description: 'Removes a backup target. Its repository is not deleted.',
  }),
];
