import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReleaseJson, RouteJson } from '#services/shared/api-types/edge';
import { errorRateText } from '#services/shared/service-spec/release-text';
import { problem, serviceRow } from '../testing/rows.ts';
import { rollbackText } from './health.ts';
import { ProblemList } from './problems.ts';
import { expiryOf, promoteEffect, routeHealth, routeUrl, stagesOf } from './routes.ts';

const release: ReleaseJson = {
  State: 'holding',
  Revision: 4,
  StableRevision: 3,
  Step: 2,
  Steps: [{ Percent: 10, Hold: 3600e9 }, { Percent: 50 }],
  Percent: 50,
};

test('routes: problems of a path and of a host → the routes that they concern, and a link unless a wildcard', () => {
  const Certificate = { Issuer: 'acme', NotAfter: new Date(7_200_000).toISOString() };
  const route = {
    Host: 'a.test',
    Path: '',
    ServiceID: 'web',
    ReadyBackends: 2,
    Certificate,
  } as RouteJson;
  const problems = new ProblemList([
    problem('route-errors', 'route a.test/api', { ServiceID: 'web' }),
    problem('certificate', 'route b.test', { ServiceID: 'other' }),
  ]);
  const changes = [{}, { Path: '/api' }, { Host: 'b.test', Path: '/x' }, { ReadyBackends: 0 }];
  assert.deepEqual(
    changes.map((change) => routeHealth(problems, { ...route, ...change }).label),
    ['Serving', 'Route errors', 'Certificate problem', 'No backend'],
  );
  assert.equal(expiryOf(route, 0), 'expires in 2 h');
  assert.equal(expiryOf(route, 7_500_000), 'expired 5 min ago');
  assert.deepEqual(['a.test/x', '*.a.test'].map(routeUrl), ['https://a.test/x', undefined]);
});

test('releases: the steps → passed, current and coming, and what a promotion does', () => {
  const stages = (one: ReleaseJson): string[] => stagesOf(one).map((s) => `${s.tone} ${s.label}`);
  assert.deepEqual(stages(release), ['good 10% for 1h', 'busy 50% until promoted', 'idle 100%']);
  assert.equal(stages({ ...release, State: 'promoted' }).at(-1), 'busy 100%');
  assert.match(promoteEffect({ ...release, Step: 1 }), /get 50% of the traffic until promoted/);
  assert.match(promoteEffect(release), /the last step/);
  assert.equal(errorRateText(1, 1e6), '<0.01%');
});

test('releases: a rollback → names an aborted release only if that was the last change', () => {
  const aborted = { ...release, State: 'aborted', Message: '9% errors' } as const;
  const textOf = (Release: ReleaseJson): string => rollbackText(serviceRow('web', { Release }));
  assert.match(textOf({ ...aborted, IsLastChange: true }), /revision 4 was aborted: 9% errors/);
  assert.equal(textOf(aborted), 'The last update was rolled back.');
});
