import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { Api, ApiError } from '#services/shared/client/api';
import { observe } from './observe.ts';
import { plan } from './plan.ts';

/** Has empty lists, and refuses the nodes. */
class Filter extends Api {
  readonly #status: number;

  constructor(status: number) {
    super();
    this.#status = status;
  }

  override open(): never {
    throw new Error('only get is used');
  }

  override async get<T>(target: string): Promise<T> {
    if (target === '/nodes') throw new ApiError(this.#status, 'no');
    return (target.endsWith('/volumes') ? { Volumes: [] } : []) as T;
  }
}

function database(Image: string, Constraints: string[] = []): ServiceSpecJson {
  const Mounts = [{ Type: 'volume', Source: 's_db', Target: '/d' } as const];
  return {
    Name: 's_db',
    TaskTemplate: { ContainerSpec: { Image, Mounts }, Placement: { Constraints } },
  };
}

async function harmsOf(status: number, spec: ServiceSpecJson): Promise<string[]> {
  const running = [{ ID: 'db', Spec: database('a:1') } as ServiceJson];
  const observed = await observe(new Filter(status), 's', running, [spec]);
  const desired = { wanted: [spec], prunes: false, externalVolumes: [], takers: [] };
  return plan({ ...observed, ...desired }).map(({ Harm }) => Harm);
}

test('plan: the nodes may not be read → a new constraint needs consent, a new image does not', async () => {
  assert.deepEqual(await harmsOf(403, database('a:1', ['node.hostname==w2'])), ['unknown']);
  assert.deepEqual(await harmsOf(403, database('a:2')), []);
});

test('plan: a read fails with a 404 that is not about the route → no plan', async () => {
  await assert.rejects(harmsOf(404, database('a:2')), ApiError);
});
