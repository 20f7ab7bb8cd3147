import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailureActionOpen, withDefaults } from '#model/updates/defaults';
import { serviceChanges } from '#services/shared/service-spec/changes';
import { isSameService } from '#services/shared/service-spec/compare';
import { specJson } from '../history.ts';
import { serviceSpec } from './service-spec.ts';

const routed = { 'shoal.route': 'a.test' };

function sent(Labels: object, Order: string | undefined): object {
  const config = { Parallelism: 2, Order };
  const TaskTemplate = { ContainerSpec: { Image: 'web' } };
  return { Name: 'web', Labels, TaskTemplate, UpdateConfig: config, RollbackConfig: config };
}

test('update order: sent, read and sent again → absent stays open only with routes', () => {
  const cases = [
    [routed, undefined, undefined, 'start-first'],
    [routed, '', undefined, 'start-first'],
    [routed, 'stop-first', 'stop-first', 'stop-first'],
    [{}, undefined, 'stop-first', 'stop-first'],
  ] as const;
  for (const [labels, order, stored, effective] of cases) {
    const spec = serviceSpec.decode(sent(labels, order), '');
    const json = serviceSpec.encode(spec);
    assert.deepEqual([json.UpdateConfig?.Order, json.RollbackConfig?.Order], [stored, stored]);
    assert.deepEqual(serviceSpec.decode(json, ''), spec);
    assert.equal(serviceSpec.encode(withDefaults(spec)).UpdateConfig?.Order, effective);
  }
});

test('update order: a stack file gains stop-first → a change only with routes', () => {
  const isSame = (labels: object): boolean => {
    const json = (order: string): ReturnType<typeof specJson> =>
      specJson(serviceSpec.decode(sent(labels, order), ''));
    return isSameService(json(''), json('stop-first'));
  };
  assert.deepEqual([isSame(routed), isSame({})], [false, true]);
});

test('failure action: sent, read and sent again → only an absent one is no choice', () => {
  for (const FailureAction of [undefined, '', 'pause', 'rollback']) {
    const body = { Name: 'web', UpdateConfig: { Parallelism: 2, FailureAction } };
    const json = specJson(serviceSpec.decode(body, ''));
    assert.equal(json.UpdateConfig?.FailureAction, FailureAction || undefined);
    const spec = serviceSpec.decode(json, '');
    assert.equal(isFailureActionOpen(spec), !FailureAction);
    const shown = specJson(withDefaults(spec)).UpdateConfig?.FailureAction;
    assert.equal(shown, FailureAction || 'pause');
  }
});

test('failure action: a stack file gains pause → a change, but not if a stored one is absent', () => {
  const json = (FailureAction: string): ReturnType<typeof specJson> =>
    specJson(serviceSpec.decode({ ...sent({}, ''), UpdateConfig: { FailureAction } }, ''));
  const fields = (before: string, after: string): string[] =>
    serviceChanges(json(before), json(after)).map(({ Field }) => Field);
  assert.deepEqual(fields('', 'pause'), ['UpdateConfig.FailureAction']);
  assert.deepEqual(fields('pause', ''), []);
});
