import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '../errors.ts';
import { damaged, damageIn, findingIn } from './damage.ts';
import { repositoryAt } from './testing/fixtures.ts';

test('damage: a failed request, a leftover file or the name of a file → no finding', () => {
  for (const line of [
    'pack 0a1b: not referenced in any index',
    'pack 0a1b failed to download: StreamPack: connection reset by peer',
    'Load(<data/0a1b>, 17, 0) returned error, retrying after 1s: 503 Service Unavailable',
    'error: error loading index 0a1b: i/o timeout',
    'ignoring error for /_data/wrong data returned: no space left on device',
  ]) {
    assert.equal(findingIn(line), undefined, line);
  }
  const named = '  tree 0a: file "Pack ID does not match" blob 1b not found in index';
  assert.equal(findingIn(named)?.kind, 'lost');
});

test('damage: in an error → read back from its details', () => {
  for (const kind of ['lost', 'missing', 'corrupt'] as const) {
    const detail = 'Load(<data/0a>, 1, 0); run "it" (twice)';
    const error = damaged(repositoryAt('/mnt'), { kind, detail, files: [] });
    assert.deepEqual(damageIn(error), { kind, detail });
  }
  assert.equal(damageIn(new ShoalError('internal', 'restic has failed')), undefined);
});
