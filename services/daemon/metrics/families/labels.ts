/** Labels that several families share, so that queries can join them. */

import { stackOf } from '#model/access/roles';
import type { Annotations } from '#proto/gen/swarm';
import type { Labels } from '../family.ts';

/** Docker's limit for the name of a service, which begins with the name of its stack. */
const stackLengthMax = 63;

export function serviceLabels(annotations: Annotations | undefined): Labels {
  const stack = stackOf(annotations);
  return { service: annotations?.name ?? '', stack: stack.slice(0, stackLengthMax) };
}
