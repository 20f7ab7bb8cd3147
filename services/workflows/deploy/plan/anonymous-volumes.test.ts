import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, ApiError } from '#services/shared/client/api';
import { anonymousVolumes } from './anonymous-volumes.ts';
import type { ServiceChange } from './types.ts';

function spec(Name: string, container: object = {}, Labels: object = {}): ServiceSpecJson {
  const TaskTemplate = { ContainerSpec: { Image: 'redis:7', ...container } };
  return { Name, Labels, TaskTemplate } as ServiceSpecJson;
}

const pinned = { Image: `redis:7@sha256:${'a'.repeat(64)}` };
const before = { ID: 's1', Spec: spec('db', pinned) } as ServiceJson;
const changed = { Env: ['A=1'] };

/** `paths` are the anonymous volumes of the service's task; undefined if tasks cannot be read. */
async function harms(status: number, after?: ServiceSpecJson, paths?: readonly string[]) {
  const refuse = () => Promise.reject(new ApiError(status, 'refused'));
  const task = { Spec: {}, Status: { ContainerStatus: { AnonymousVolumes: paths } } };
  const client = { post: refuse, get: async () => (paths ? [task] : refuse()) } as unknown as Api;
  return (await anonymousVolumes(client, [{ before, after }])).map(({ Harm }) => Harm);
}

test('the check is refused, and the change ends a task with an anonymous volume → unknown', async () => {
  for (const status of [400, 403, 404, 501])
    assert.deepEqual(await harms(status, spec('db', changed), ['/data']), ['unknown']);
  assert.deepEqual(await harms(404, undefined, ['/data']), ['unknown']);
});

test('the check is refused, but the task stays, or has no such volume, or a cache → no finding', async () => {
  assert.deepEqual(await harms(403, spec('db'), ['/data']), []);
  assert.deepEqual(await harms(403, spec('db', changed), []), []);
  const cache = spec('db', changed, { 'shoal.volumes.shared': '/data' });
  assert.deepEqual(await harms(403, cache, ['/data']), []);
});

test('the check and the list of tasks are refused → advice', async () => {
  assert.deepEqual(await harms(403, spec('db', changed)), ['none']);
});

test('new services of one image, and a change that keeps its tasks → one request, and advice for each', async (t) => {
  const post = t.mock.fn(async () => ({
    Discards: [],
    Bypasses: [],
    Unchecked: [],
    NewPaths: ['/data'],
  }));
  const changes: ServiceChange[] = [
    { before: undefined, after: spec('a') },
    { before: undefined, after: spec('b', changed) },
    { before, after: spec('db', pinned, { team: 'shop' }) },
  ];
  const findings = await anonymousVolumes({ post } as unknown as Api, changes);
  assert.deepEqual([findings.map(({ Name }) => Name), post.mock.callCount()], [['a', 'b'], 1]);
});
