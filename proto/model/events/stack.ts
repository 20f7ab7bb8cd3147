/** The stack that an event is about. */
import { stackLabel } from '../access/roles.ts';

/** Empty if the labels name none. */
export function stackOfLabels(labels: Readonly<Record<string, string>> | undefined): string {
  return labels?.[stackLabel] ?? '';
}
