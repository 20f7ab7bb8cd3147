/** The error for a request beyond the rights of its user. */
import { ShoalError } from '#lib/errors';
import { roleText } from '#model/access/roles';
import type { UserSpec } from '#proto/gen/swarm';

export function refusal(user: UserSpec, action: string, reason: string): ShoalError {
  const message = `user ${user.name} (${roleText(user)}) may not ${action}: ${reason}`;
  return new ShoalError('permission_denied', message);
}
