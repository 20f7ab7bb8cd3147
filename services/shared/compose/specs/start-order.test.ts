import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProject } from '../testing/compose-project.ts';
import { type StackSpecs, stackSpecs } from './stack-specs.ts';

const load = (services: string) =>
  loadProject({ files: { 'c.yml': `services:${services}` } }, 'c.yml');
const specsOf = (services: string): StackSpecs => stackSpecs('shop', load(services));

/** By service: what it depends on. */
function labelsOf(services: string): [string, string | undefined][] {
  return specsOf(services).services.map(({ Name, Labels }) => [Name, Labels?.['shoal.depends-on']]);
}

test('depends_on: short and long form → labels with full names, in the order of the start', () => {
  const long =
    '{db: {condition: service_healthy, restart: false}, cache: , import: ' +
    '{condition: service_completed_successfully, required: false}, none: {required: false}}';
  const services = ` {api: {image: a, depends_on: ${long}}, cache: {image: a}, db: {image: a},
    import: {image: a, depends_on: [db]}, web: {image: a, depends_on: []}}`;
  assert.deepEqual(labelsOf(services), [
    ['shop_cache', undefined],
    ['shop_db', undefined],
    ['shop_web', undefined],
    ['shop_import', 'shop_db:started'],
    ['shop_api', 'shop_db:healthy,shop_cache:started,shop_import:completed:optional'],
  ]);
});

test('depends_on: a circle or an unknown condition → refused with its place', () => {
  const cases = [
    ['a: {image: a, depends_on: [a]}', 'depends_on leads in a circle: a → a'],
    [
      'a: {image: a, depends_on: [b]}, b: {image: a, depends_on: [c]}, ' +
        'c: {image: a, depends_on: {d: , b: }}, d: {image: a}',
      'depends_on leads in a circle: b → c → b',
    ],
    ['a: {image: a, depends_on: {b: {condition: up}}}', 'condition must be service_started or '],
  ] as const;
  for (const [services, message] of cases) {
    assert.throws(
      () => specsOf(`\n  {${services}}`),
      (error: Error) =>
        error.message.includes(message) && error.message.startsWith('c.yml, line 2'),
      message,
    );
  }
});

test('depends_on: another service waits for the end of this one → it is not repeated after that', () => {
  const policyOf = (options: string): unknown => {
    const wait = '{a: {condition: service_completed_successfully}}';
    const services = ` {a: {image: a, ${options}}, b: {image: a, depends_on: ${wait}}}`;
    return specsOf(services).services[0]?.TaskTemplate.RestartPolicy;
  };
  assert.deepEqual(policyOf(''), { Condition: 'on-failure' });
  assert.deepEqual(policyOf('restart: "no"'), { Condition: 'none' });
  assert.deepEqual(policyOf('restart: always'), { Condition: 'any' });
  assert.equal(policyOf('deploy: {mode: replicated-job}'), undefined);
});

test('depends_on: an option without effect, a service that is not in the stack → warnings', () => {
  const dependencies =
    '{b: {restart: true}, c: {condition: service_completed_successfully, restart: true}, ' +
    'd: {condition: service_healthy}, e: {required: false}}';
  const services = ` {a: {image: a, depends_on: ${dependencies}}, b: {image: a}, c: {image: a}}`;
  assert.deepEqual(load(services).warnings, [
    'services.a.depends_on.c.restart has no effect: one of the two services completes',
    'service a does not wait for d, which is not in the stack',
  ]);
  const labels = new Map(labelsOf(services));
  assert.equal(labels.get('shop_a'), 'shop_b:started:restart,shop_c:completed');
});

test('order: a route with a path → after the service that denies paths, unless that needs it', () => {
  const orderWith = (needed: string): string[] =>
    specsOf(` {db: {image: a}, admin: {image: a, deploy: {labels: [shoal.route=a.test/admin]}},
      web: {image: a, depends_on: [${needed}], deploy: {labels: [shoal.route.deny-paths=/admin]}}}`).services.map(
      ({ Name }) => Name,
    );
  assert.deepEqual(orderWith('db'), ['shop_db', 'shop_web', 'shop_admin']);
  assert.deepEqual(orderWith('admin'), ['shop_db', 'shop_admin', 'shop_web']);
});
