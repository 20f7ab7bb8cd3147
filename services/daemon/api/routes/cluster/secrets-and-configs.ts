/** `/secrets` and `/configs`. Both have the same routes; only their messages differ. */
import { must } from '#lib/assert';
import {
  type Config,
  type ConfigSpec,
  CreateConfigRequest,
  CreateSecretRequest,
  ListConfigsRequestFilters,
  ListSecretsRequestFilters,
  type Secret,
  type SecretSpec,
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
import { empty, json, jsonList } from '../../http/answer.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import type { Handler } from '../../http/router.ts';
import { requiredJson } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { type Control, callOptions } from './control.ts';
import { resolve } from './resolve.ts';
import { newDataWarnings } from './secret-warnings.ts';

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
  list(filters: Filters, withoutData?: boolean): Promise<readonly T[]>;
  create(init: { readonly spec: S; readonly replace: boolean }): Promise<T | undefined>;
  update(id: string, version: Version, spec: S): Promise<unknown>;
  remove(id: string): Promise<unknown>;
}

interface Kind<T, S> {
  readonly name: 'secret' | 'config';
  readonly spec: Codec<S>;
  readonly toJson: (object: T) => unknown;
  readonly warningsOf?: (deps: RouteDeps, spec: S) => readonly string[];
  readonly calls: (control: Control, options: ClusterCallOptions) => Calls<T, S>;
}

const secrets: Kind<Secret, SecretSpec> = {
  name: 'secret',
  spec: secretSpec,
  toJson: secretJson,
  warningsOf: newDataWarnings,
  calls: (control, options) => ({
    get: async (secretId) => (await control.getSecret({ secretId }, options)).secret,
    list: async (wanted) => {
      const filters = ListSecretsRequestFilters.create(wanted);
      return (await control.listSecrets({ filters }, options)).secrets;
    },
    create: async (init) =>
      (await control.createSecret(CreateSecretRequest.create(init), options)).secret,
    update: (secretId, secretVersion, spec) =>
      control.updateSecret({ secretId, secretVersion, spec }, options),
    remove: (secretId) => control.removeSecret({ secretId }, options),
  }),
};

const configs: Kind<Config, ConfigSpec> = {
  name: 'config',
  spec: configSpec,
  toJson: configJson,
  calls: (control, options) => ({
    get: async (configId) => (await control.getConfig({ configId }, options)).config,
    list: async (wanted, withoutData = false) => {
      const filters = ListConfigsRequestFilters.create(wanted);
      return (await control.listConfigs({ filters, withoutData }, options)).configs;
    },
    create: async (init) =>
      (await control.createConfig(CreateConfigRequest.create(init), options)).config,
    update: (configId, configVersion, spec) =>
      control.updateConfig({ configId, configVersion, spec }, options),
    remove: (configId) => control.removeConfig({ configId }, options),
  }),
};

function routesOf<T extends { readonly id: string }, S>({
  name,
  spec: codec,
  toJson,
  warningsOf,
  calls,
}: Kind<T, S>): Routes {
  /** Throws `unavailable` if this node cannot answer for the cluster. */
  const callsFor = ({ backend }: RouteDeps, request: ApiRequest): Calls<T, S> =>
    calls(backend.swarm.control(), callOptions(request));
  const find = (deps: RouteDeps, request: ApiRequest): Promise<T> =>
    resolve<T>({ ...callsFor(deps, request), kind: name }, request.param('id'));
  const specOf = async (request: ApiRequest): Promise<S> =>
    codec.decode(await requiredJson(request), '');
  const list: Handler<RouteDeps> = async (deps, request) => {
    const wanted = request.filters(filterKeys);
    const filters = {
      names: wanted.get('names'),
      namePrefixes: wanted.get('name'),
      idPrefixes: wanted.get('id'),
      labels: wanted.pairs('label'),
    };
    const found = await callsFor(deps, request).list(filters, request.flag('brief'));
    return jsonList(found, toJson);
  };
  const create: Handler<RouteDeps> = async (deps, request) => {
    const init = { spec: await specOf(request), replace: request.flag('replace') };
    const created = await callsFor(deps, request).create(init);
    const ID = must(created, 'control returns the created object').id;
    const Warnings = warningsOf?.(deps, init.spec) ?? [];
    return json({ ID, ...(Warnings.length > 0 && { Warnings }) }, 201);
  };
  const inspect: Handler<RouteDeps> = async (deps, request) =>
    json(toJson(await find(deps, request)));
  const update: Handler<RouteDeps> = async (deps, request) => {
    const version = Version.create({ index: versionParam(request, name) });
    const spec = await specOf(request);
    await callsFor(deps, request).update((await find(deps, request)).id, version, spec);
    return empty();
  };
  const remove: Handler<RouteDeps> = async (deps, request) => {
    await callsFor(deps, request).remove((await find(deps, request)).id);
    return empty(204);
  };
  return [
    route('GET', `/${name}s`, list, { role: 'viewer' }),
    route('POST', `/${name}s/create`, create, { role: 'operator' }),
    route('GET', `/${name}s/{id}`, inspect, { role: 'viewer' }),
    route('POST', `/${name}s/{id}/update`, update, { role: 'operator' }),
    route('DELETE', `/${name}s/{id}`, remove, { role: 'operator' }),
  ];
}

export const secretAndConfigRoutes: Routes = [...routesOf(secrets), ...routesOf(configs)];
