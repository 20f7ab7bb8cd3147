/** Looks up a revision in the history of a service. */
import { ShoalError } from '#lib/errors';
import type { Service, ServiceRevision } from '#proto/gen/swarm';

/** Throws `not_found` with the numbers that are kept. */
export function requireRevision(
  service: Service,
  revisions: readonly ServiceRevision[],
  number: number,
): ServiceRevision {
  const found = revisions.find((revision) => revision.number === number);
  if (found !== undefined) return found;
  const kept = rangesText(revisions.map((revision) => revision.number));
  const name = service.spec?.annotations?.name;
  throw new ShoalError('not_found', `service ${name} has no revision ${number}: it keeps ${kept}`);
}

/** `1-3, 7`. */
function rangesText(numbers: readonly number[]): string {
  const starts = numbers.filter((number) => !numbers.includes(number - 1));
  const ends = numbers.filter((number) => !numbers.includes(number + 1));
  return starts
    .map((start, at) => (start === ends[at] ? start : `${start}-${ends[at]}`))
    .join(', ');
}
