import assert from 'node:assert/strict';
import { test } from 'node:test';
import { empty } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import { type RouteDeps, route } from '../routes/deps.ts';
import { withAudit } from './audited-routes.ts';

test('audit: a user changes a node through the routes of a takeover → recorded', async () => {
  const ids: string[] = [];
  const deps = {
    backend: { swarm: { membership: () => ({}) }, machine: () => ({}) },
    events: { audit: ({ id }: { id: string }) => ids.push(id) },
  } as unknown as RouteDeps;
  const paths = ['containers', 'settings', 'steps/retire'].map(
    (end) => `/shoal/v1/takeover/${end}`,
  );
  const options = { role: 'admin', description: '' } as const;
  const routes = paths.map((path) => route('POST', path, async () => empty(), options));
  for (const { handle, pattern: path } of withAudit(routes)) {
    for (const actor of ['user:ana', 'local:m1:claimed:ana', undefined]) {
      await handle(deps, { actor, path, param: () => '', text: () => '' } as unknown as ApiRequest);
    }
  }
  assert.deepEqual(
    ids,
    paths.map((path) => `POST ${path}`),
  );
});
