/** Validates a node spec, which holds an operator's settings for a node. */
import {
  NodeRole,
  type NodeSpec,
  NodeSpecAvailability,
  NodeSpecMembership,
} from '#proto/gen/swarm';
import { invalid, validateLabels } from '../base/validate.ts';
import { validateSettings } from '../settings/validate.ts';

/** Throws `invalid_argument` with the name of the field. A node needs no name. */
export function validateNodeSpec(
  spec: NodeSpec | undefined,
  before?: NodeSpec,
): asserts spec is NodeSpec {
  if (spec === undefined) throw invalid('Spec', 'a node needs a spec');
  validateLabels('Labels', spec.annotations?.labels ?? {});
  validateSettings('node', spec.annotations?.labels, [before?.annotations?.labels]);
  if (!Object.values(NodeRole).includes(spec.desiredRole)) {
    throw invalid('Role', 'the role is worker or manager');
  }
  if (!Object.values(NodeSpecAvailability).includes(spec.availability)) {
    throw invalid('Availability', 'the availability is active, pause or drain');
  }
  if (!Object.values(NodeSpecMembership).includes(spec.membership)) {
    throw invalid('Membership', 'the membership is pending or accepted');
  }
}
