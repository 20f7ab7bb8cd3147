/**
 * `/plugins`: the volume plugins of this node. Only admins reach them, because a plugin has the
 * rights of root and its settings may be credentials.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { listenMsDefault } from '#machine/plugins/supervisor';
import type { PluginRecord } from '#machine/plugins/types';
import { type Answer, empty, json, stream } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Handler } from '../../http/router.ts';
import { readBody, requiredJson } from '../body.ts';
import { logQueryOf } from '../container/logs.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { withUpload } from '../upload.ts';
import { emitPluginEvent, pluginJson, pluginsOf, policyCheck } from './common.ts';
import { privileges, pull, push, upgrade } from './transfers.ts';

/** Other changes of the plugin wait for this time. */
const timeoutSecondsMax = 3_600;

/** `docker.volumedriver/1.0` has the capability `volumedriver`. */
function hasCapability({ config }: PluginRecord, capability: string): boolean {
  return config.Interface.Types.some((type) => type.includes(`.${capability}/`));
}

function list(deps: RouteDeps, request: ApiRequest): Answer {
  const filters = request.filters(['capability', 'enabled']);
  const isEnabled = filters.flag('enabled');
  const { plugins } = deps.backend;
  if (plugins === undefined) return json([]);
  const chosen = plugins
    .list()
    .filter((record) => isEnabled === undefined || record.isEnabled === isEnabled)
    .filter((record) => filters.allows('capability', (value) => hasCapability(record, value)));
  return json(chosen.map((record) => pluginJson(plugins, record)));
}

/**
 * Other users get a 404, because `docker inspect NAME` asks for every kind of object in turn, and
 * any other error would end its search.
 */
function inspect({ backend: { plugins }, user }: RouteDeps, request: ApiRequest): Answer {
  const name = request.param('name');
  const isAdmin = user === undefined || user.role === 'admin';
  if (isAdmin && plugins !== undefined) return json(pluginJson(plugins, plugins.get(name)));
  const why = isAdmin ? '' : ': only admins see plugins';
  throw new ShoalError('not_found', `plugin "${printable(name, 300)}" not found${why}`);
}

async function create(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const record = await withUpload(request, (archive) =>
    pluginsOf(deps).create(request.text('name'), archive, request.signal),
  );
  emitPluginEvent(deps, 'create', record);
  return empty(204);
}

async function set(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await requiredJson(request);
  // The errors of a codec would quote the values.
  if (!Array.isArray(body) || !body.every((item) => typeof item === 'string')) {
    throw new ShoalError('invalid_argument', 'want a list of strings such as ["NAME=VALUE"]');
  }
  await pluginsOf(deps).set(request.param('name'), body);
  return empty(204);
}

async function enable(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const seconds = request.integer('timeout') ?? 0;
  if (seconds < 0 || seconds > timeoutSecondsMax) {
    const message = `invalid timeout ${seconds}: want 0 to ${timeoutSecondsMax} seconds`;
    throw new ShoalError('invalid_argument', message);
  }
  const wanted = { timeoutMs: seconds * 1_000 || listenMsDefault, checkPolicy: policyCheck(deps) };
  emitPluginEvent(deps, 'enable', await pluginsOf(deps).enable(request.param('name'), wanted));
  return empty();
}

async function disable(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const record = await pluginsOf(deps).disable(request.param('name'), request.flag('force'));
  emitPluginEvent(deps, 'disable', record);
  return empty();
}

async function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const record = await pluginsOf(deps).remove(request.param('name'), request.flag('force'));
  emitPluginEvent(deps, 'remove', record);
  return empty();
}

function logs(deps: RouteDeps, request: ApiRequest): Answer {
  const hasTimes = request.flag('timestamps');
  const batches = pluginsOf(deps).logs(request.param('name'), logQueryOf(request), request.signal);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const lines of batches) {
      yield Buffer.concat(
        lines.flatMap(({ timestamp, data }) => [
          Buffer.from(hasTimes ? `${timestamp} ` : ''),
          data,
        ]),
      );
    }
  }
  return stream(chunks(), 'text/plain; charset=utf-8');
}

async function adopt(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readBody(request);
  const wanted = { dockerRoot: body.absolutePath('DockerRoot'), id: body.text('ID') };
  const { record, hasFiles } = await pluginsOf(deps).adopt(wanted, request.signal);
  return json({ Name: record.name, ID: record.id, Enabled: record.isEnabled, HasFiles: hasFiles });
}

/** Docker's status for a plugin that is in use, enabled or disabled is 409. */
function withConflicts(handle: Handler<RouteDeps>): Handler<RouteDeps> {
  return async (deps, request) => {
    try {
      return await handle(deps, request);
    } catch (error) {
      const isConflict = isShoalError(error) && error.details.isConflict !== undefined;
      throw isConflict ? new HttpError(409, error.message) : error;
    }
  };
}

const plugin = '/plugins/{name*}';
const admin = { role: 'admin' } as const;

export const pluginRoutes: Routes = [
  route('GET', '/plugins', list, admin),
  route('GET', '/plugins/privileges', privileges, admin),
  route('POST', '/plugins/pull', pull, admin),
  route('POST', '/plugins/create', create, admin),
  route('GET', `${plugin}/json`, inspect, { role: 'viewer' }),
  route('DELETE', plugin, withConflicts(remove), admin),
  route('POST', `${plugin}/enable`, withConflicts(enable), admin),
  route('POST', `${plugin}/disable`, withConflicts(disable), admin),
  route('POST', `${plugin}/upgrade`, withConflicts(upgrade), admin),
  route('POST', `${plugin}/push`, push, admin),
  route('POST', `${plugin}/set`, withConflicts(set), admin),
  route('GET', `/shoal/v1${plugin}/logs`, logs, {
    ...admin,
    description:
      'Returns the output of a plugin as plain text. Takes the parameters of container logs.',
  }),
  route('POST', '/shoal/v1/plugins/adopt', withConflicts(adopt), {
    ...admin,
    description: "Copies a volume plugin of this node's Docker Engine, with its settings.",
  }),
];
