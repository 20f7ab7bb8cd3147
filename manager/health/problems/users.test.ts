import assert from 'node:assert/strict';
import { test } from 'node:test';
import { User, UserCertificate, UserSpec } from '#proto/gen/swarm';
import { judgeUser } from './users.ts';

const dayMs = 86_400_000;

/** Each span has the first and the last day of a certificate. */
function causeOn(day: number, ...spans: readonly (readonly [number, number])[]): string {
  const certificates = spans.map(([from, to]) =>
    UserCertificate.create({ issuedAtMs: from * dayMs, expiresAtMs: to * dayMs }),
  );
  const user = User.create({ spec: UserSpec.create({ name: 'ci' }), certificates });
  return judgeUser(user, day * dayMs)[0]?.problem?.cause ?? '';
}

test('user problems: a certificate of a year → listed for four weeks before and after its end', () => {
  assert.deepEqual([causeOn(336, [0, 365]), causeOn(394, [0, 365])], ['', '']);
  assert.match(causeOn(338, [0, 365]), /user ci expires at 1971-01-01/);
  assert.match(causeOn(366, [0, 365]), /user ci expired/);
});

test('user problems: renewed, a certificate of a week, or none → not listed', () => {
  assert.deepEqual(
    [causeOn(360, [0, 365], [350, 715]), causeOn(360, [355, 362]), causeOn(360)],
    ['', '', ''],
  );
});
