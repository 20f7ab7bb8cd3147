/** Renders the steps of a plan for tests: a line with the namespace, then one for each operation. */
import { describeOperation } from '../../kernel/describe.ts';
import type { NetworkStep } from '../../types.ts';

export function renderSteps(steps: readonly NetworkStep[]): string {
  return steps
    .map((step) => [`[${step.namespace ?? 'node'}]`, ...linesOf([step])].join('\n'))
    .join('\n');
}

/** One line for each operation, and one for each setting. */
export function linesOf(steps: readonly NetworkStep[]): string[] {
  return steps
    .flatMap(({ operations }) => operations)
    .flatMap((operation) =>
      operation.kind === 'set-sysctls'
        ? Object.entries(operation.settings).map(([key, value]) => `sysctl ${key}=${value}`)
        : describeOperation(operation),
    );
}
