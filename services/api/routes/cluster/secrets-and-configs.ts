/** `/secrets` and `/configs`. Both have the same routes; only their messages differ. */
import { must } from '#lib/assert';
import {
  type Config,
  type ConfigSpec,
  CreateConfigRequest,
  CreateSecretRequest,
  GetConfigRequest,
  GetSecretRequest,
  ListConfigsRequest,
  ListConfigsRequestFilters,
  ListSecretsRequest,
  ListSecretsRequestFilters,
  RemoveConfigRequest,
  RemoveSecretRequest,
  type Secret,
  type SecretSpec,
  UpdateConfigRequest,
  UpdateSecretRequest,
  Version,
} from '#proto/gen/swarm';
import type { ClusterCallOptions } from '../../backend.ts';
import type { Codec } from '../../convert/codec.ts';
import {
  configJson,
  configSpec,
  secretJson,
  secretSpec,
} from '../../convert/spec/secret-and-config.ts';
import { type Answer, empty, json, jsonList } from '../../http/answer.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import type { Route } from '../../http/router.ts';
import { requiredJson } from '../body.ts';
import type { RouteDeps } from '../deps.ts';
import { type Control, callOptions } from './control.ts';
import { resolve } from './resolve.ts';

const filterKeys = ['id', 'label', 'name', 'names'] as const;

interface Filters {
  readonly names?: readonly string[];
  readonly namePrefixes?: readonly string[];
  readonly idPrefixes?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
}

/** The calls for one kind of object: they differ in the names of methods and fields. */
interface Calls<T, S> {
  get(id: string): Promise<T | undefined>;
  list(filters: Filters): Promise<readonly T[]>;
  create(init: { readonly spec: S; readonly replace: boolean }): Promise<T | undefined>;
  update(id: string, version: Version, spec: S): Promise<unknown>;
  remove(id: string): Promise<unknown>;
}

interface Kind<T, S> {
  readonly name: 'secret' | 'config';
  readonly spec: Codec<S>;
  readonly toJson: (object: T) => unknown;
  readonly calls: (control: Control, options: ClusterCallOptions) => Calls<T, S>;
}

const secrets: Kind<Secret, SecretSpec> = {
  name: 'secret',
  spec: secretSpec,
  toJson: secretJson,
  calls: (control, options) => ({
    get: async (secretId) =>
      (await control.getSecret(GetSecretRequest.create({ secretId }), options)).secret,
    list: async (wanted) => {
      const filters = ListSecretsRequestFilters.create(wanted);
      return (await control.listSecrets(ListSecretsRequest.create({ filters }), options)).secrets;
    },
    create: async (init) =>
      (await control.createSecret(CreateSecretRequest.create(init), options)).secret,
    update: (secretId, secretVersion, spec) =>
      control.updateSecret(UpdateSecretRequest.create({ secretId, secretVersion, spec }), options),
    remove: (secretId) => control.removeSecret(RemoveSecretRequest.create({ secretId }), options),
  }),
};

const configs: Kind<Config, ConfigSpec> = {
  name: 'config',
  spec: configSpec,
  toJson: configJson,
  calls: (control, options) => ({
    get: async (configId) =>
      (await control.getConfig(GetConfigRequest.create({ configId }), options)).config,
    list: async (wanted) => {
      const filters = ListConfigsRequestFilters.create(wanted);
      return (await control.listConfigs(ListConfigsRequest.create({ filters }), options)).configs;
    },
    create: async (init) =>
      (await control.createConfig(CreateConfigRequest.create(init), options)).config,
    update: (configId, configVersion, spec) =>
      control.updateConfig(UpdateConfigRequest.create({ configId, configVersion, spec }), options),
    remove: (configId) => control.removeConfig(RemoveConfigRequest.create({ configId }), options),
  }),
};

function routesOf<T extends { readonly id: string }, S>(
  { backend }: RouteDeps,
  { name, spec: codec, toJson, calls }: Kind<T, S>,
): readonly Route[] {
  /** Throws `unavailable` if this node cannot answer for the cluster. */
  const callsFor = (request: ApiRequest): Calls<T, S> =>
    calls(backend.swarm.control(), callOptions(request));
  const find = (request: ApiRequest): Promise<T> =>
    resolve<T>({ ...callsFor(request), kind: name }, request.param('id'));
  const specOf = async (request: ApiRequest): Promise<S> =>
    codec.decode(await requiredJson(request), '');
  const list = async (request: ApiRequest): Promise<Answer> => {
    const wanted = request.filters(filterKeys);
    const found = await callsFor(request).list({
      names: wanted.get('names'),
      namePrefixes: wanted.get('name'),
      idPrefixes: wanted.get('id'),
      labels: wanted.pairs('label'),
    });
    return jsonList(found, toJson);
  };
  const create = async (request: ApiRequest): Promise<Answer> => {
    const init = { spec: await specOf(request), replace: request.flag('replace') };
    const created = await callsFor(request).create(init);
    return json({ ID: must(created, 'control returns the created object').id }, 201);
  };
  const inspect = async (request: ApiRequest): Promise<Answer> => json(toJson(await find(request)));
  const update = async (request: ApiRequest): Promise<Answer> => {
    const version = Version.create({ index: versionParam(request, name) });
    const spec = await specOf(request);
    await callsFor(request).update((await find(request)).id, version, spec);
    return empty();
  };
  const remove = async (request: ApiRequest): Promise<Answer> => {
    await callsFor(request).remove((await find(request)).id);
    return empty(204);
  };
  return [
    { verb: 'GET', pattern: `/${name}s`, role: 'viewer', handle: list },
    { verb: 'POST', pattern: `/${name}s/create`, role: 'operator', handle: create },
    { verb: 'GET', pattern: `/${name}s/{id}`, role: 'viewer', handle: inspect },
    { verb: 'POST', pattern: `/${name}s/{id}/update`, role: 'operator', handle: update },
    { verb: 'DELETE', pattern: `/${name}s/{id}`, role: 'operator', handle: remove },
  ];
}

export function secretAndConfigRoutes(deps: RouteDeps): readonly Route[] {
  return [...routesOf(deps, secrets), ...routesOf(deps, configs)];
}
