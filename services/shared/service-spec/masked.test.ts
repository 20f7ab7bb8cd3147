import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServiceSpecJson } from '../api-types/specs.ts';
import { serviceChanges } from './changes.ts';
import { withMasksFilled } from './masked.ts';

function specOf(Args: string[], Env: string[]): ServiceSpecJson {
  return { Name: 'a', TaskTemplate: { ContainerSpec: { Image: 'a', Args, Env } } };
}

test("a viewer's plan: masked values → no change, unless the text around them differs", () => {
  const stored = specOf(['a *** b ***', '***'], ['B=***']);
  const changed = (wanted: ServiceSpecJson): string[] =>
    serviceChanges(withMasksFilled(stored, wanted), wanted).map(({ Field }) => Field);
  assert.deepEqual(changed(specOf(['a one b two', 'x'], ['B=y'])), []);
  assert.deepEqual(changed(specOf(['a one c two', 'x'], ['A=1', 'B=y'])), ['Args', 'Env.A']);
});
