/** The order in which a deployment creates services whose names another stack may have. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

const dialling = (host: string, more = 'networks: [front]'): string =>
  `{image: app, environment: {URL: "http://${host}"}, ${more}}`;
const plain = '{image: app, networks: [front, default]}';

for (const [situation, services, order] of [
  ['a chain on a shared network', `a: ${dialling('b')}, b: ${dialling('c')}, c: ${plain}`, 'c b a'],
  ['a client on its own network', `a: ${dialling('b', '')}, b: ${plain}`, 'a b'],
  ['services that dial one another', `a: ${dialling('b')}, b: ${dialling('a')}`, 'a b'],
  [
    'a service that depends on a client',
    `a: ${dialling('c')}, b: {image: app, depends_on: [a]}, c: ${plain}`,
    'c a b',
  ],
]) {
  test(`creation order: ${situation} → ${order}`, async (t) => {
    const harness = await Harness.start();
    t.after(() => harness.stop());
    await harness.call('POST', '/networks/create', { body: { Name: 'front', Driver: 'overlay' } });
    const input = `services: {${services}}\nnetworks: {front: {external: true}}`;
    const words = 'stack deploy -d --resolve-image=never -c - s'.split(' ');
    const { out, err } = await shoal(words, { socket: harness.socketPath, input });
    assert.equal(out.match(/(?<=Creating service s_)\w/g)?.join(' '), order, out + err);
  });
}
