/** Remembers used tokens in the store, so that no later leader accepts them again. */
import { ShoalError } from '#lib/errors';
import type { WriteTx } from '#manager/state/store/types';
import { spentTokens } from '#model/access/trust';
import type { SpentToken } from '#proto/gen/swarm';

/** For each rule, so that one pipeline cannot lock out another. */
export const spentTokensMax = 1_000;
/** The clock of the next leader may be behind. */
const marginMs = 600_000;
/** Keeps a transaction small. */
const removalsMax = 50;

/** Also removes records that have expired. Throws `resource_exhausted`. */
export function spend(tx: WriteTx, key: string, token: SpentToken, nowMs: number): void {
  const isOver = ({ keptUntilMs }: SpentToken): boolean => keptUntilMs + marginMs < nowMs;
  const own = spentTokens.all(tx).filter((one) => one.userId === token.userId && !isOver(one));
  if (own.length >= spentTokensMax) {
    const message = `the rule has ${spentTokensMax} used tokens that are still valid: try again later`;
    throw new ShoalError('resource_exhausted', message);
  }
  const over = spentTokens.resources(tx).filter((resource) => isOver(spentTokens.of(resource)));
  for (const { id } of over.slice(0, removalsMax)) tx.remove('resource', id);
  spentTokens.put(tx, key, token);
}
