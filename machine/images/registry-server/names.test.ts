import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseReference, repositoryName } from '../registry-client/reference.ts';
import { imageNameOf, repositoryPath } from './names.ts';

test('names: any image → a valid repository that leads back to it', async () => {
  const hosts = fc.constantFrom(
    '',
    'localhost/',
    'a.b/',
    'a:1/',
    'A.b:2/',
    '[::1]:3/',
    '1.2.3.4:5/',
  );
  const parts = fc.array(fc.constantFrom('a', 'a__1', 'ab__hex', 'library', 'sha256'), {
    minLength: 1,
    maxLength: 3,
  });
  const property = fc.property(hosts, parts, (host, path) => {
    const reference = parseReference(host + path.join('/'));
    const repository = repositoryPath(reference);
    assert.equal(parseReference(`127.0.0.1:1/${repository}`).path, repository);
    assert.equal(imageNameOf(repository), repositoryName(reference));
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
