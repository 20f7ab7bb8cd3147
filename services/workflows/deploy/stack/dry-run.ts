/**
 * Clients for a dry run of a deployment, which takes the same steps as a real one. The daemon
 * answers them from a copy of the cluster. With a daemon that cannot, the writes are left out.
 */

import type { NodeVolumeJson } from '#services/shared/api-types/node';
import {
  type Answer,
  Api,
  type CallOptions,
  path,
  unlessRefused,
} from '#services/shared/client/api';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import { copiesOf, dataMounts } from '../plan/mounts.ts';
import { announce } from './announce.ts';

const coveredPaths = /^\/(services|networks|secrets|configs)(\/|$)/;

/** Sends all writes, and the reads that they affect, to a dry run of the daemon. */
export class DryRunClient extends Api {
  readonly #real: Api;
  readonly #path: string;

  private constructor(real: Api, id: string) {
    super();
    this.#real = real;
    this.#path = path`/shoal/v1/dry-runs/${id}`;
  }

  /**
   * Returns undefined if the daemon is a Docker Engine, if the user is a viewer,
   * or if a proxy passes only the routes of Docker.
   */
  static async start(real: Api): Promise<DryRunClient | undefined> {
    const made = await unlessRefused(real.post<{ ID: string }>('/shoal/v1/dry-runs'), 403, 404);
    return made && new DryRunClient(real, made.ID);
  }

  override open(method: string, target: string, options?: CallOptions): Promise<Answer> {
    const isReal = method === 'GET' && !coveredPaths.test(target);
    return this.#real.open(method, isReal ? target : this.#path + target, options);
  }

  async end(): Promise<void> {
    // The daemon ends an unused run itself, and this error must not hide the result.
    await this.#real.delete(this.#path).catch(() => undefined);
  }
}

/** Reads from the daemon, and pretends that each write has succeeded. */
export class ReadingClient extends Api {
  /** What would have been created, by the path of its list: services refer to it. */
  readonly #created = new Map<string, unknown[]>();
  override readonly open: Api['open'];

  constructor(real: Api) {
    super();
    this.open = real.open.bind(real);
  }

  override async get<T>(
    target: string,
    query?: CallOptions['query'],
    headers?: CallOptions['headers'],
  ): Promise<T> {
    const found = await super.get<T>(target, query, headers);
    return Array.isArray(found) ? ([...found, ...(this.#created.get(target) ?? [])] as T) : found;
  }

  override async post<T>(target: string, { body }: CallOptions = {}): Promise<T> {
    const list = ['/secrets', '/configs'].find((one) => target === `${one}/create`);
    if (list !== undefined) {
      this.#created.set(list, [...(this.#created.get(list) ?? []), { ID: 'new', Spec: body }]);
    }
    const name = (body as { readonly Name?: string } | undefined)?.Name;
    return { ID: name, Id: name } as T;
  }

  override async delete<T>(): Promise<T> {
    return undefined as T;
  }
}

/** Nodes create volumes when their first task needs them, so a deployment has no step for them. */
export async function planVolumes(context: DeployContext, { services }: StackSpecs): Promise<void> {
  const mounts = services.flatMap(dataMounts).filter(({ kind }) => kind === 'volume');
  if (mounts.length === 0) return;
  const { Volumes } = await context
    .client()
    .get<{ Volumes: readonly NodeVolumeJson[] }>('/shoal/v1/volumes');
  const volumes = Volumes.filter(({ NodeState }) => NodeState !== 'removed');
  const missing = mounts.filter((mount) => copiesOf({ volumes }, mount).length === 0);
  for (const Name of new Set(missing.map(({ source }) => source).sort()))
    announce(context, { Action: 'create', Kind: 'volume', Name });
}
