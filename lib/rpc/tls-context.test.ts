import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestAuthority } from './testing/echo.ts';
import { clientContext } from './tls-context.ts';

test('client context: shared by the connections of an identity until it or the roots change', () => {
  const authority = new TestAuthority();
  const identity = authority.issue();
  const roots = authority.root.certPem;
  const first = clientContext(roots, identity);
  assert.equal(clientContext(roots, identity), first);
  assert.notEqual(clientContext(roots, authority.issue()), first);
  assert.notEqual(clientContext(roots, undefined), first);
  assert.notEqual(clientContext(new TestAuthority().root.certPem, identity), first);
});
