/** Renders the steps of a plan as commands, for tests. */
import { renderSysctls } from '../../executor.ts';
import type { NetworkStep } from '../../types.ts';

export function renderSteps(steps: readonly NetworkStep[]): string {
  return steps.map(renderStep).join('\n');
}

function renderStep(step: NetworkStep): string {
  const place = step.namespace ?? 'node';
  switch (step.kind) {
    case 'ip':
      return `[${place}] ip${step.family === 6 ? ' -6' : ''}\n${step.lines.join('\n')}`;
    case 'bridge':
      return `[${place}] bridge\n${step.lines.join('\n')}`;
    case 'nft':
      return `[${place}] nft\n${renderSysctls(step.settings ?? {})}${step.text.trimEnd()}`;
    case 'sysctl':
      return `[${place}] sh\n${renderSysctls(step.settings).trimEnd()}`;
    case 'forward-ipv6':
      return `[${place}] forward IPv6`;
    case 'delete-flows':
      return `[${place}] forget ${step.addresses.join(' ')}`;
  }
}
