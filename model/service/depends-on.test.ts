import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Annotations, GlobalJob, ServiceSpec } from '#proto/gen/swarm';
import { formatDependencies } from '../settings/types/dependencies.ts';
import { dependenciesOf, validateDependsOn } from './depends-on.ts';

function spec(text: string): ServiceSpec {
  const labels = { 'shoal.depends-on': text };
  return ServiceSpec.create({ annotations: Annotations.create({ name: 'shop_web', labels }) });
}

test('depends on: the label → its dependencies, and back', () => {
  const text = 'shop_db:healthy:restart,shop_cache:started:optional:restart,shop_migrate:completed';
  validateDependsOn(spec(text));
  const dependencies = dependenciesOf(spec(text));
  assert.deepEqual(dependencies[0], {
    service: 'shop_db',
    condition: 'healthy',
    isOptional: false,
    restarts: true,
  });
  assert.equal(formatDependencies(dependencies), text);
  assert.equal(
    formatDependencies(dependenciesOf(spec(' db , migrate:completed'))),
    'db:started,migrate:completed',
  );
  assert.deepEqual(dependenciesOf(ServiceSpec.create()), []);
});

test('depends on: an invalid label → refused with the reason; if it is stored already, ignored', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['', /"" names no service: write SERVICE:started\|healthy\|completed\[:optional\]/],
    ['db;cache', /"db;cache" names no service/],
    ['db,', /"" names no service/],
    ['db:up', /"up" is not a condition for db: started, healthy, completed/],
    ['db:healthy:maybe', /"maybe" is not an option for db: optional or restart/],
    ['db:healthy:optional:x', /"x" is not an option/],
    ['db:completed:restart', /restart has no effect for db: a service that completes restarts no/],
    ['db:healthy,DB', /DB is named twice/],
    ['db,Shop_web:healthy', /Shop_web cannot depend on itself/],
    [Array.from({ length: 101 }, (_, index) => `s${index}`).join(), /101 dependencies, 100 are/],
  ];
  for (const [text, reason] of cases) {
    assert.throws(
      () => validateDependsOn(spec(text)),
      (error: Error) =>
        reason.test(error.message) && error.message.endsWith(' (Labels.shoal.depends-on)'),
      text,
    );
  }
  assert.deepEqual(dependenciesOf(spec('db:up')), []);
});

test('depends on: restart of a job → refused', () => {
  const job = { ...spec('db:healthy:restart'), globalJob: GlobalJob.create() };
  assert.throws(
    () => validateDependsOn(job),
    /restart has no effect for db: a job is not restarted/,
  );
});
