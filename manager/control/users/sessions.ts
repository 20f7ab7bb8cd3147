/** Records that a browser has signed out, so that no manager accepts a copy of its session. */
import { ShoalError } from '#lib/errors';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { spend } from './spent.ts';

export function sessionHandlers({
  store,
  clock,
}: ControlDeps): Pick<ControlHandlers, 'endSession'> {
  return {
    endSession: async ({ session }) => {
      if (!session?.id || session.principal === undefined) {
        throw new ShoalError('invalid_argument', 'the request names no session');
      }
      const token = { userId: session.principal.userId, keptUntilMs: session.expiresAtMs };
      const nowMs = clock.now();
      if (nowMs <= token.keptUntilMs)
        await store.update((tx) => spend(tx, session.id, token, nowMs));
      return {};
    },
  };
}
