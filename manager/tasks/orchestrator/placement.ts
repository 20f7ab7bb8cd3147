/**
 * Checks nodes against a service's placement constraints. No node matches invalid constraints. The
 * control API refuses those, so only damaged objects have them.
 */
import { unlessInvalid } from '#lib/errors';
import { nodeMatches, parseConstraints } from '#model/base/constraint';
import type { Node, Placement } from '#proto/gen/swarm';

/** Parses the constraints once, to check many nodes. */
export function placementCheck(placement: Placement | undefined): (node: Node) => boolean {
  const constraints = unlessInvalid(() => parseConstraints(placement?.constraints ?? []));
  if (constraints === undefined) return () => false;
  return (node) => nodeMatches(constraints, node);
}
