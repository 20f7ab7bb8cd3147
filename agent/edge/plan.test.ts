import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  BackendFault,
  EndpointState,
  NetworkTable,
  RouteOptions,
  TableEndpoint,
  TableRoute,
  TableService,
} from '#proto/gen/shoal';
import { type EdgePlan, planEdge, withoutUncertified } from './plan.ts';

const { ENDPOINT_READY, ENDPOINT_STANDBY, ENDPOINT_DRAINING } = EndpointState;
const host = 'shop.test';

/** Node `silent` does not answer probes, and there is no path to node `far`. */
function planOf(
  tasks: readonly Partial<TableEndpoint>[],
  canaryPercent = 10,
  faults: readonly BackendFault[] = [],
): EdgePlan {
  const release = { canaryPercent, previewToken: 'token' };
  const common = { serviceId: 'web', routePorts: { [host]: 80 }, state: ENDPOINT_READY };
  const table = NetworkTable.create({
    services: [
      TableService.create({ serviceId: 'web', release, routes: [TableRoute.create({ host })] }),
    ],
    endpoints: tasks.map((task, at) =>
      TableEndpoint.create({ ...common, taskId: `${at}`, ...task }),
    ),
  });
  return planEdge(
    table,
    {
      silentNodes: new Set(['silent']),
      pathTo: ({ nodeId }) =>
        nodeId === 'far' ? { reason: 'no path' } : { address: '10.0.0.2', source: '' },
    },
    faults,
  );
}

test('edge plan: a canary at 10 % beside three tasks → it has a tenth of the weight', () => {
  const backends = planOf([{}, {}, {}, { isCanary: true }]).routes[0]?.backends ?? [];
  assert.deepEqual(
    backends.map(({ weight }) => weight),
    [3, 3, 3, 1],
  );
  assert.deepEqual(
    backends.map(({ isPreview }) => isPreview),
    [false, false, false, true],
  );
});

test('edge plan: a held service → its routes but the fallback wait, and its tasks are watched', () => {
  const hold = { taskId: 'db', waitMs: 1, awaitedIds: ['db'] };
  const routes = [host, '*:80'].map((name) => TableRoute.create({ host: name }));
  const table = NetworkTable.create({
    services: [TableService.create({ serviceId: 'web', routes, hold })],
    endpoints: ['web', 'other'].map((id) =>
      TableEndpoint.create({ taskId: id, serviceId: id, routePorts: { [host]: 80 } }),
    ),
  });
  const plan = planEdge(table, { silentNodes: new Set(), pathTo: () => ({ reason: '' }) });
  assert.deepEqual(
    [plan.routes.map((route) => route.hold), plan.held],
    [[hold, undefined], ['web']],
  );
});

test('edge plan: a ready task without a path → no backend, and a problem of its route', () => {
  const { routes, problems } = planOf([{ nodeId: 'far', names: ['web.1'] }]);
  assert.deepEqual(routes[0]?.backends, []);
  assert.equal(problems.get(host), 'task web.1 gets no requests: no path');
});

test('edge plan: any tasks → only ready ones get requests, and silent ones only as the last', async () => {
  const task = fc.record({
    state: fc.constantFrom(...Object.values(EndpointState)),
    nodeId: fc.constantFrom('near', 'silent', 'far'),
    isCanary: fc.boolean(),
  });
  const property = fc.property(
    fc.array(task),
    fc.integer({ min: 1, max: 99 }),
    (tasks, percent) => {
      const { routes, draining } = planOf(tasks, percent);
      const ready = tasks.filter(
        ({ state, nodeId }) => state === ENDPOINT_READY && nodeId !== 'far',
      );
      const near = ready.filter(({ nodeId }) => nodeId === 'near');
      const backends = routes[0]?.backends ?? [];
      const weighted = backends.filter(({ weight }) => weight > 0);
      assert.deepEqual(
        weighted.map(({ taskId }) => tasks[Number(taskId)]),
        near.length > 0 ? near : ready,
      );
      for (const { taskId } of backends.filter(({ isPreview }) => isPreview)) {
        const { state, isCanary } = tasks[Number(taskId)] ?? {};
        assert.ok(isCanary && (state === ENDPOINT_READY || state === ENDPOINT_STANDBY));
      }
      assert.equal(
        draining.length,
        tasks.filter(({ state }) => state === ENDPOINT_DRAINING).length,
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('edge plan: any tasks fail probes → they get requests only if their whole side fails', async () => {
  const tasks = fc.array(fc.record({ isCanary: fc.boolean(), fails: fc.boolean() }));
  const property = fc.property(tasks, (all) => {
    const faults = all.flatMap(({ fails }, at) =>
      fails ? BackendFault.create({ taskId: `${at}`, port: 80 }) : [],
    );
    const endpoints = all.map(({ isCanary }) => ({ isCanary }));
    const backends = planOf(endpoints, 10, faults).routes[0]?.backends ?? [];
    const expected = all.map(
      ({ isCanary, fails }) => !fails || all.every((it) => it.isCanary !== isCanary || it.fails),
    );
    assert.deepEqual(
      backends.map(({ weight }) => weight > 0),
      expected,
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

const reachable = { silentNodes: new Set<string>(), pathTo: () => ({ address: '::', source: '' }) };

function planWith(
  service: Partial<TableService>,
  tasks: readonly Partial<TableEndpoint>[],
): EdgePlan {
  const common = { serviceId: 'web', routePorts: { [host]: 80 }, state: ENDPOINT_READY };
  const routes = [TableRoute.create({ host })];
  const table = NetworkTable.create({
    services: [TableService.create({ serviceId: 'web', routes, ...service })],
    endpoints: tasks.map((task) => TableEndpoint.create({ ...common, ...task })),
  });
  return planEdge(table, reachable);
}

/** The task of each lot. The id of a canary begins with `new`. */
function lotsWith(ids: readonly string[], service: Partial<TableService> = {}): string[] {
  const tasks = ids.map((taskId) => ({ taskId, isCanary: taskId.startsWith('new') }));
  const [route] = planWith({ affinity: true, ...service }, tasks).routes;
  return route?.lots.map(({ taskId }) => taskId) ?? [];
}

const taskIds = fc.uniqueArray(fc.stringMatching(/^[a-m\d]{25}$/), { minLength: 2, maxLength: 8 });

test('affinity: any tasks → fair shares in any order, and only the clients of a lost task move', async () => {
  const check = (ids: string[]): void => {
    const lots = lotsWith(ids);
    assert.deepEqual(lotsWith(ids.toReversed()), lots);
    for (const id of ids) {
      const share = (lots.filter((one) => one === id).length * ids.length) / lots.length;
      assert.ok(share > 0.5 && share < 1.5, `${share}`);
    }
    const fewer = lotsWith(ids.slice(1));
    assert.ok(lots.every((id, lot) => id === ids[0] || id === fewer[lot]));
  };
  await fc.assert(fc.property(taskIds, check), { seed: 1, numRuns: 50 });
});

test('affinity: any release up to its end → its share, and no client returns to an old task', async () => {
  const steps = fc.uniqueArray(fc.integer({ min: 1, max: 99 }), { minLength: 1, maxLength: 3 });
  const check = (old: string[], percents: number[]): void => {
    const fresh = (count: number): string[] => old.slice(0, count).map((id) => `new${id}`);
    let [count, promotedPercent] = [0, 0];
    const states: string[][] = [];
    for (const canaryPercent of percents.toSorted((a, b) => a - b)) {
      [count, promotedPercent] = [Math.ceil((old.length * canaryPercent) / 100), canaryPercent];
      const release = { canaryPercent, previewToken: '' };
      const lots = lotsWith([...old, ...fresh(count)], { release });
      assert.equal(lots.filter((id) => id.startsWith('new')).length, canaryPercent * 4);
      states.push(lots);
    }
    for (let gone = 0; gone <= old.length; gone += 1) {
      states.push(
        lotsWith([...old.slice(gone), ...fresh(Math.max(count, gone))], { promotedPercent }),
      );
    }
    for (const [at, lots] of states.slice(1).entries()) {
      assert.ok(
        lots.every((id, lot) => id.startsWith('new') || !states[at]?.[lot]?.startsWith('new')),
      );
    }
  };
  await fc.assert(fc.property(taskIds, steps, check), { seed: 1, numRuns: 30 });
});

test('edge plan: a guarded task without the options of its route → no backend', () => {
  const tasks = [{ taskId: 'a', routePorts: { [`!${host}`]: 80 } }];
  const routeOptions = RouteOptions.create({ limit: 1 });
  assert.equal(planWith({ routeOptions }, tasks).routes[0]?.backends.length, 1);
  assert.deepEqual(planWith({}, tasks).routes[0]?.backends, []);
});

test('edge plan: a host without a certificate → stays with the fallback, if there is one', () => {
  const hostsOf = (...hosts: string[]): string[] => {
    const plan = planWith({ routes: hosts.map((one) => TableRoute.create({ host: one })) }, []);
    return withoutUncertified(plan, new Map([['a', {}]])).routes.map((route) => route.host);
  };
  assert.deepEqual(hostsOf('a', 'b'), ['a', 'b']);
  assert.deepEqual(hostsOf('a', 'b', '*:443'), ['a', '*:443']);
});

test('edge plan: a task on a less fit node → it gets requests only if no other task is in reach', () => {
  const usedOf = (other: Partial<TableEndpoint>): boolean[] | undefined =>
    planOf([{ isAvoided: true }, other]).routes[0]?.backends.map(({ weight }) => weight > 0);
  assert.deepEqual(usedOf({}), [false, true]);
  assert.deepEqual(usedOf({ isAvoided: true }), [true, true]);
  assert.deepEqual(usedOf({ nodeId: 'silent' }), [true, false]);
  assert.deepEqual(usedOf({ state: ENDPOINT_DRAINING }), [true, false]);
});
