/** Announces the end of users' certificates, which only their holders can replace. Pure. */
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { userOf, users } from '#model/access/users';
import { ProblemSeverity, type User } from '#proto/gen/swarm';
import { endText } from './certificates.ts';
import { type Symptom, symptom, theSwarm } from './symptom.ts';

/** The problem begins this long before the end. As long after it, the user is taken to have left. */
const noticeMs = 28 * 86_400_000;
/** A shorter certificate is meant to end soon. */
const lifetimeMsMin = 2 * noticeMs;

export function judgeUser({ id, spec, certificates, createdAtMs }: User, nowMs: number): Symptom[] {
  const [last] = certificates.toSorted((a, b) => b.expiresAtMs - a.expiresAtMs);
  if (last === undefined || spec === undefined) return [];
  const { issuedAtMs, expiresAtMs } = last;
  const isShort = expiresAtMs - (issuedAtMs || createdAtMs) < lifetimeMsMin;
  if (isShort || Math.abs(expiresAtMs - nowMs) > noticeMs) return [];
  return [
    symptom(`user-certificate/${id}`, theSwarm, {
      kind: 'user-certificate',
      severity: ProblemSeverity.WARNING,
      cause: `the certificate of user ${spec.name} ${endText(expiresAtMs, nowMs)}`,
      hints: [hint('Remove the user, or hand out a new certificate', 'user', 'renew', spec.name)],
    }),
  ];
}

export function judgeUsers(view: ReadTx, nowMs: number): Symptom[] {
  return users.resources(view).flatMap((resource) => judgeUser(userOf(view, resource), nowMs));
}
