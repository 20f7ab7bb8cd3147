/** Small signs of state. Each has a text, so that colour is never the only sign. */
import type { VNode } from 'preact';
import { hasRollout, isJob, serviceHealth } from '../../model/health.ts';
import type { Phase } from '../../model/tasks.ts';
import { ageText, dueText, numberText } from '../../model/text.ts';
import type { Tone } from '../../model/tone.ts';
import type { ServiceRow } from '../../overview.ts';
import { useLive } from '../data/live.ts';

export interface OfService {
  readonly service: ServiceRow;
}

export interface OfServices {
  readonly services: readonly ServiceRow[];
}

interface BadgeProps {
  readonly label: string;
  readonly tone: Tone | Phase;
}

export function Badge({ label, tone }: BadgeProps): VNode {
  return <span class={`badge ${tone}`}>{label}</span>;
}

/** Follows the name of an object, so that nobody takes it for production. */
export function CopyMark(): VNode {
  return (
    <span class="copy-mark" title="It belongs to a copy of a stack">
      copy
    </span>
  );
}

interface StateProps {
  readonly health: BadgeProps;
  readonly text?: string | undefined;
}

export function State({ health, text }: StateProps): VNode {
  return (
    <div>
      <Badge {...health} />
      {text && <p class="detail">{text}</p>}
    </div>
  );
}

export function Age({ ms }: { readonly ms: number }): VNode {
  return <time title={new Date(ms).toString()}>{ageText(useLive().nowMs - ms)}</time>;
}

export function Due({ ms }: { readonly ms: number }): VNode {
  return <time title={new Date(ms).toString()}>{dueText(ms - useLive().nowMs)}</time>;
}

/** A bar of the tasks of a service, in the colours of the cluster's picture. */
export function Progress({ service }: OfService): VNode {
  const { desired, running, outdated, starting, completed, error } = serviceHealth(
    useLive().cluster,
    service,
  );
  if (service.IsDrill) return <span class="muted">a drill, which runs in a copy</span>;
  const countsDone = isJob(service) || (completed > 0 && running === 0);
  const parts = countsDone
    ? { running: completed, starting: running }
    : { running: running - outdated, starting: error === '' ? starting : 0, outdated };
  const [count, word] = countsDone
    ? [completed, 'done']
    : hasRollout(service)
      ? [parts.running, 'updated']
      : [running, 'running'];
  return (
    <span class="progress">
      <span class="bar">
        {Object.entries(parts).map(([phase, size]) => (
          <i key={phase} class={phase} style={{ width: `${(100 * size) / (desired || 1)}%` }} />
        ))}
      </span>
      <span>
        {numberText(count)}/{numberText(desired)} <span class="muted">{word}</span>
      </span>
    </span>
  );
}
