/**
 * `stack deploy --dry-run`: the same steps against a client that reads and does not write. Below each
 * update it prints what would change.
 */

import type { DataSpecJson, StackSpecs } from '#services/compose/specs/stack-specs';
import { changeText, serviceChanges, valueChanges } from '#services/parse/history/changes';
import type { FieldChangeJson } from '#services/parse/history/json';
import type { ServiceJson, ServiceSpecJson } from '../../../../parse/json.ts';
import { type CallOptions, Client, path } from '../../../client.ts';
import type { Endpoint } from '../../../connection/endpoint.ts';
import type { Context } from '../../../context.ts';
import { humanSize } from '../../../output/human.ts';
import type { DataJson } from '../../secret/data-json.ts';

type Print = Context['print'];

function sizeText(base64: string | undefined): string {
  return humanSize(Buffer.from(base64 ?? '', 'base64').length);
}

class ReadingClient extends Client {
  readonly #print: Print;
  /** What would have been created, by the path of its list: services refer to it. */
  readonly #created = new Map<string, unknown[]>();

  constructor(endpoint: Endpoint, print: Print) {
    super(endpoint);
    this.#print = print;
  }

  override async get<T>(
    path: string,
    query?: CallOptions['query'],
    headers?: CallOptions['headers'],
  ): Promise<T> {
    const found = await super.get<T>(path, query, headers);
    return Array.isArray(found) ? ([...found, ...(this.#created.get(path) ?? [])] as T) : found;
  }

  override async post<T>(path: string, { body, query }: CallOptions = {}): Promise<T> {
    const [, list = '', id = '', verb = ''] = /^(\/\w+)\/([^/]+)(?:\/(\w+))?$/.exec(path) ?? [];
    if (verb === 'update' && list === '/services') {
      await this.#showService(path.slice(0, -'/update'.length), body as ServiceSpecJson);
    } else if (verb === 'update') await this.#showLabels(list, id, body as DataSpecJson);
    else if (list === '/secrets' || list === '/configs') {
      if (query?.replace !== undefined) await this.#showData(list, body as DataSpecJson);
      const created = { ID: 'new', Spec: body };
      this.#created.set(list, [...(this.#created.get(list) ?? []), created]);
    }
    // Changes of services show the names of new networks instead of ids.
    const name = (body as { readonly Name?: string } | undefined)?.Name;
    return { ID: name, Id: name } as T;
  }

  override async delete<T>(): Promise<T> {
    return undefined as T;
  }

  #show(changes: readonly FieldChangeJson[]): void {
    for (const change of changes) this.#print(`  ${changeText(change)}\n`);
  }

  async #showService(servicePath: string, after: ServiceSpecJson): Promise<void> {
    const { Spec } = await super.get<ServiceJson>(servicePath);
    const networks = await super.get<{ Id: string; Name: string }[]>('/networks');
    this.#show(serviceChanges(Spec, after, new Map(networks.map(({ Id, Name }) => [Id, Name]))));
  }

  async #showLabels(list: string, id: string, after: DataSpecJson): Promise<void> {
    const { Spec } = await super.get<DataJson>(`${list}/${id}`);
    const changes = valueChanges({ Labels: Spec.Labels ?? {} }, { Labels: after.Labels });
    if (changes.length > 0) this.#print(`Updating ${list.slice(1, -1)} ${after.Name}\n`);
    this.#show(changes);
  }

  async #showData(list: string, after: DataSpecJson): Promise<void> {
    const { Spec } = await super.get<DataJson>(path`/${list.slice(1)}/${after.Name}`);
    const { Labels = {}, Data, Templating } = Spec;
    if (list === '/configs' && Data !== after.Data) {
      this.#print(`  Data: ${sizeText(Data)} → ${sizeText(after.Data)}, other content\n`);
    }
    const before = { Labels, Templating: Templating?.Name };
    this.#show(valueChanges(before, { Labels: after.Labels, Templating: after.Templating?.Name }));
  }
}

/** Nodes create volumes when their first task needs them, so a deployment has no step for them. */
export async function planVolumes(context: Context, { services }: StackSpecs): Promise<void> {
  const mounts = services.flatMap(({ TaskTemplate }) => TaskTemplate.ContainerSpec.Mounts ?? []);
  const volumes = mounts.filter(({ Type, Source = '' }) => Type === 'volume' && Source !== '');
  const names = new Set(volumes.map(({ Source = '' }) => Source));
  if (names.size === 0) return;
  const { Volumes } = await context
    .client()
    .get<{ Volumes: readonly { readonly Name: string }[] }>('/shoal/v1/volumes');
  for (const { Name } of Volumes) names.delete(Name);
  for (const name of [...names].sort()) context.print(`Creating volume ${name}\n`);
}

export function withoutWrites(context: Context): Context {
  const client = new ReadingClient(context.client().endpoint, context.print);
  return { ...context, client: () => client };
}
