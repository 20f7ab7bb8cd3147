import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import {
  BackendFault,
  EndpointState,
  NetworkTable,
  TableEndpoint,
  TableRoute,
  TableService,
} from '#proto/gen/shoal';
import { type EdgePlan, planEdge } from './plan.ts';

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

test('edge plan: a ready task without a path → no backend, and a problem of its route', () => {
  const { routes, problems } = planOf([{ nodeId: 'far', names: ['web.1'] }]);
  assert.deepEqual(routes[0]?.backends, []);
  assert.equal(problems.get(host), 'task web.1 gets no requests: no path');
});

test('edge plan: any tasks → only ready ones get requests, and silent ones only as the last', () => {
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
  fc.assert(property, { seed: 1, numRuns: 50 });
});

test('edge plan: any tasks fail probes → they get requests only if their whole side fails', () => {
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
  fc.assert(property, { seed: 1, numRuns: 50 });
});
