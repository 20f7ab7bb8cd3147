import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Annotations, ServiceSpec, UpdateConfig, UpdateConfigUpdateOrder } from '#proto/gen/swarm';
import { orderOf } from './order.ts';

const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;

test('the order of a rollback: none is named → that of updates', () => {
  const open = UpdateConfig.create({ isOrderOpen: true });
  for (const labels of [{}, { 'shoal.route': 'a.test' }]) {
    for (const order of [START_FIRST, STOP_FIRST]) {
      const other = order === START_FIRST ? STOP_FIRST : START_FIRST;
      const annotations = Annotations.create({ labels });
      const update = UpdateConfig.create({ order });
      const found = [undefined, open, UpdateConfig.create({ order: other })].map((rollback) =>
        orderOf(ServiceSpec.create({ annotations, update, rollback }), 'rollback'),
      );
      assert.deepEqual(found, [order, order, other]);
    }
  }
});
