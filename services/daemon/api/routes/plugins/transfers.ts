/** The routes of plugins that talk to a registry. */
import { isShoalError, ShoalError } from '#lib/errors';
import { nameOfRemote, pluginName } from '#machine/plugins/names';
import type { PullRequest } from '#machine/plugins/plugins';
import type { Grant } from '#machine/plugins/privileges';
import type { PluginRecord } from '#machine/plugins/types';
import { parseImageReference } from '#model/base/image-reference';
import { Reader } from '../../convert/reader.ts';
import { type Answer, json, jsonLine } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { progressAnswer, withProgress } from '../image/progress.ts';
import { registryAuth } from '../registry-auth.ts';
import { emitPluginEvent, pluginsOf, policyCheck } from './common.ts';

/** The client goes on to set and enable the plugin that this header names. */
const nameHeader = 'Docker-Plugin-Name';

function remoteOf(request: ApiRequest): string {
  const remote = request.text('remote');
  if (remote !== '') return remote;
  throw new ShoalError('invalid_argument', 'name the plugin in a registry with ?remote=');
}

/** As for images, a refusal of the registry is a 404: a 401 makes clients ask for a password. */
async function withoutChallenge<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (cause) {
    if (!isShoalError(cause, 'unauthenticated')) throw cause;
    throw new ShoalError('not_found', cause.message, { cause });
  }
}

export async function privileges(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const transfer = { auth: registryAuth(request), signal: request.signal, onProgress: () => {} };
  return json(await withoutChallenge(pluginsOf(deps).privileges(remoteOf(request), transfer)));
}

/** Clients send `null` for a plugin without privileges. */
async function readGrants(request: ApiRequest): Promise<readonly Grant[]> {
  const grants = new Reader({ Privileges: await request.json() }, '').objects('Privileges');
  return grants.map((grant) => ({ Name: grant.text('Name'), Value: grant.texts('Value') }));
}

type Pulled = { readonly record: PluginRecord; readonly dropped?: readonly string[] };

async function pullAnswer(
  deps: RouteDeps,
  request: ApiRequest,
  work: (pull: PullRequest) => Promise<Pulled>,
): Promise<Answer> {
  const { signal } = request;
  const remote = remoteOf(request);
  const granted = await readGrants(request);
  const given = { remote, granted, signal, auth: registryAuth(request) };
  async function* lines(): AsyncGenerator<string, void> {
    const { record, dropped = [] } = yield* withProgress(deps.clock, signal, (onProgress) =>
      work({ ...given, onProgress, checkPolicy: policyCheck(deps) }),
    );
    emitPluginEvent(deps, 'pull', { id: remote, name: record.name });
    yield jsonLine({ status: `Digest: ${record.manifest?.digest}` });
    if (dropped.length === 0) return;
    const status = `WARNING: settings that this version lacks were dropped: ${dropped.join(', ')}`;
    yield jsonLine({ status });
  }
  return withoutChallenge(progressAnswer(lines()));
}

export function pull(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const alias = request.text('name');
  const name = alias === '' ? nameOfRemote(remoteOf(request)) : pluginName(alias);
  request.answerHeaders.set(nameHeader, name);
  return pullAnswer(deps, request, async (wanted) => ({
    record: await pluginsOf(deps).install(name, wanted),
  }));
}

export function upgrade(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { id, name } = pluginsOf(deps).get(request.param('name'));
  request.answerHeaders.set(nameHeader, name);
  return pullAnswer(deps, request, (wanted) => pluginsOf(deps).upgrade(id, wanted));
}

export function push(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { signal } = request;
  const plugins = pluginsOf(deps);
  const record = plugins.get(request.param('name'));
  const auth = registryAuth(request);
  const { domain, path, tag } = parseImageReference(record.name);
  async function* lines(): AsyncGenerator<string, void> {
    yield jsonLine({ status: `The push refers to repository [${domain}/${path}]` });
    const { digest, size } = yield* withProgress(deps.clock, signal, (onProgress) =>
      plugins.push(record.id, { auth, signal, onProgress }),
    );
    emitPluginEvent(deps, 'push', record);
    yield jsonLine({ status: `${tag}: digest: ${digest} size: ${size}` });
    yield jsonLine({ progressDetail: {}, aux: { Tag: tag, Digest: digest, Size: size } });
  }
  return progressAnswer(lines());
}
