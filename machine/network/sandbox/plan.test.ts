import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { endpointParts } from '../gateway/endpoint.ts';
import { endpoint, settings } from '../gateway/testing/gateway.ts';
import { addressPair } from '../names.ts';
import { describePart, planPart } from './plan.ts';
import { ModelKernel } from './testing/model-kernel.ts';

const [own, other] = ['1', '2'].map(
  (id) =>
    endpointParts(
      { ...endpoint, containerId: id, address: addressPair(`10.0.0.${id}`, true) },
      settings,
      true,
    )[0],
);

test('part: written only in part → one repair completes it and leaves other parts alone', () => {
  assert.ok(own !== undefined && other !== undefined);
  const whole = new ModelKernel();
  whole.run(planPart(other, whole.state).steps);
  const { steps } = planPart(own, whole.state);
  whole.run(steps);
  const [creation = '', ...rest] = steps.flatMap((step) => (step.kind === 'ip' ? step.lines : []));
  const property = fc.property(fc.subarray(rest), (written) => {
    const kernel = new ModelKernel();
    kernel.run(planPart(other, kernel.state).steps);
    kernel.run([{ kind: 'ip', namespace: own.namespace, lines: [creation, ...written] }]);
    const repair = planPart(own, kernel.state).steps;
    const lines = repair.flatMap((step) => (step.kind === 'ip' ? step.lines : []));
    assert.deepEqual(
      lines,
      rest.filter((line) => !written.includes(line)),
    );
    kernel.run(repair);
    assert.deepEqual(kernel.state, whole.state);
    assert.deepEqual(planPart(own, kernel.state).steps, []);
    assert.deepEqual(describePart(own, kernel.state), []);
  });
  fc.assert(property, { seed: 1, numRuns: 50 });
});
