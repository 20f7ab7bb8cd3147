import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

test('node update: shoal.edge.health=fail on a node that ignores it → set, with a warning', async () => {
  const warningFor = async (EngineVersion: string, value: string): Promise<string> => {
    const Description = { Hostname: 'w1', Engine: { EngineVersion } };
    const node = { ID: 'n', Version: { Index: 1 }, Spec: {}, Description };
    const answers = { 'GET /nodes/w1': { body: node }, 'POST /nodes/n/update': {} };
    const words = ['node', 'update', '--label-add', `shoal.edge.health=${value}`, 'w1'];
    const { code, err } = await shoal(words, { answers });
    assert.equal(code, 0);
    return err;
  };
  assert.match(await warningFor('0.3.0', 'fail'), /w1 runs 0.3.0, which ignores shoal.edge.health/);
  assert.equal(await warningFor('0.3.0', 'pass'), '');
  assert.equal(await warningFor('0.4.0', 'fail'), '');
});
