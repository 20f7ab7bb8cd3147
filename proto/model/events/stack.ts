/** The stack that an event is about. */

/** Empty if the labels name none. */
export function stackOfLabels(labels: Readonly<Record<string, string>> | undefined): string {
  return labels?.['com.docker.stack.namespace'] ?? '';
}
