/** The condition for a stored file that cannot be read. */
import type { DamagedRecord } from '#lib/disk/record-files';
import { nodeCondition } from '#model/node/conditions';
import type { NodeConditions } from './node-conditions.ts';

export function describeDamage({ path, reason }: DamagedRecord, advice: string): string {
  return `${path} is damaged (${reason}): ${advice}`;
}

export function reportDamage(
  conditions: Pick<NodeConditions, 'set'> | undefined,
  damage: DamagedRecord,
  advice: string,
): void {
  const summary = `damaged file: ${damage.path}`;
  const message = describeDamage(damage, advice);
  conditions?.set(damage.path, nodeCondition({ type: 'damaged-file', summary, message }));
}
