import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { endpointParts } from '../gateway/endpoint.ts';
import { endpoint, settings } from '../gateway/testing/gateway.ts';
import { ModelNamespace } from '../kernel/testing/model-namespace.ts';
import { addressPair } from '../names.ts';
import { describePart, planPart } from './plan.ts';

const [own, other] = ['1', '2'].map(
  (id) =>
    endpointParts(
      { ...endpoint, containerId: id, address: addressPair(`10.0.0.${id}`, true) },
      settings,
      true,
    )[0],
);

test('part: written only in part → one repair completes it and leaves other parts alone', async () => {
  assert.ok(own !== undefined && other !== undefined);
  const whole = new ModelNamespace();
  whole.run(planPart(other, whole.state).steps);
  const { steps } = planPart(own, whole.state);
  whole.run(steps);
  const [creation, ...rest] = steps.flatMap(({ operations }) => operations);
  assert.ok(creation !== undefined);
  const property = fc.property(fc.subarray(rest), (written) => {
    const kernel = new ModelNamespace();
    kernel.run(planPart(other, kernel.state).steps);
    kernel.run([{ namespace: own.namespace, operations: [creation, ...written] }]);
    const repair = planPart(own, kernel.state).steps;
    assert.deepEqual(
      repair.flatMap(({ operations }) => operations),
      rest.filter((operation) => !written.includes(operation)),
    );
    kernel.run(repair);
    assert.deepEqual(kernel.state, whole.state);
    assert.deepEqual(planPart(own, kernel.state).steps, []);
    assert.deepEqual(describePart(own, kernel.state), []);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
