/** Says what to do about a volume that had the data of a replica, and is gone. */
import { ShoalError } from '#lib/errors';

/** `names` are those of the node's volumes. A move leaves a copy among them for a day. */
export function missingData(name: string, path: string, names: readonly string[]): ShoalError {
  const reason = names.some((other) => other.startsWith(`${name}.moved-`))
    ? `was moved to another node: "shoal volume ls" shows which, and "shoal volume use ${name} --node NODE" continues there`
    : `${path} is missing: put it back, run "shoal backup restore ${name}" if it has a backup, ` +
      `or run "docker volume create ${name}" on the node to start with an empty volume`;
  return new ShoalError(
    'failed_precondition',
    `volume ${name} had the data of this replica, but ${reason}`,
  );
}
