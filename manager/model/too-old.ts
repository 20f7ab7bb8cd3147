/** The refusal of a shoald that is older than the previous release. */
import type { ShoalError } from '#lib/errors';
import { versionRefusal } from '#lib/rpc/protocol';
import { oldestRelease } from '#model/levels/table';

/** Completes "the node". */
export const tooOldCause = `runs a version of Shoal before ${oldestRelease}, which this swarm refuses`;

export const tooOldRemedy =
  "Install the managers' version of Shoal on that machine, and restart shoald. Its containers " +
  'keep running';

/** The node shows it in `shoal info`, keeps its tasks, and tries again. */
export function tooOldRefusal(): ShoalError {
  return versionRefusal(`the node ${tooOldCause}. ${tooOldRemedy}`);
}
