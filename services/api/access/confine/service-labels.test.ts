import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { labelChecks } from './service-labels.ts';

/** Labels of containers, the cluster, secrets and configs; kinds of resources; prefixes. */
const others = [
  ...['privileged', 'devices', 'gpus', 'host-namespaces', 'allow', 'image-tags', 'version-of'],
  ...['prometheus', 'prometheus.url', 'prometheus.secret', 'scale'],
];

test('labels: each that the model defines → has a check for operators, or is not for services', async () => {
  const model = join(import.meta.dirname, '../../../../proto/model');
  const files = (await readdir(model, { recursive: true })).filter((name) =>
    /(?<!\.test)\.ts$/.test(name),
  );
  const texts = await Promise.all(files.map((name) => readFile(join(model, name), 'utf8')));
  const labels = [...texts.join('\n').matchAll(/(?<!Kind = )'shoal\.([a-z.-]+)'/g)].map(
    ([, name = '']) => name,
  );
  assert.ok(labels.includes('depends-on'));
  const unchecked = labels.filter(
    (name) => !labelChecks.has(`shoal.${name}`) && !others.includes(name),
  );
  assert.deepEqual(unchecked, []);
});
