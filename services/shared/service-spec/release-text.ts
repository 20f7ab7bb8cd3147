/** Describes a release in words, for the command line and the dashboard. */
import { durationText } from '#lib/text/units';
import type {
  ReleaseFiguresJson,
  ReleaseJson,
  ReleaseStepJson,
} from '#services/shared/api-types/edge';
import type { RevisionJson } from '#services/shared/api-types/history';

/** Whether the release can still be aborted. */
export function isUnderWay(release: ReleaseJson | null | undefined): release is ReleaseJson {
  return release?.State === 'holding' || release?.State === 'promoted';
}

export function isBlueGreen({ Steps }: ReleaseJson): boolean {
  return Steps.length === 1 && Steps[0]?.Percent === 0;
}

export function stepOf({ Steps, Step }: ReleaseJson): ReleaseStepJson | undefined {
  return Steps[Step - 1];
}

/** `for 5m`, or `until promoted`. */
export function stepTimeText({ Hold }: ReleaseStepJson): string {
  if (Hold === undefined) return 'until promoted';
  const text = durationText(Hold);
  return `for ${text.replace(/(?<=[hm])0s$/, '').replace(/(?<=h)0m$/, '')}`;
}

/** `step 1 of 2, 10% for 5m`. */
export function stepText(release: ReleaseJson): string {
  if (isBlueGreen(release)) return 'blue-green';
  const step = stepOf(release);
  if (step === undefined) return `step ${release.Step}, ${release.Percent}%`;
  return `step ${release.Step} of ${release.Steps.length}, ${step.Percent}% ${stepTimeText(step)}`;
}

/** With at most two decimals. An error is never rounded to 0%. */
export function errorRateText(errors: number, requests: number): string {
  const percent = requests === 0 ? 0 : (100 * errors) / requests;
  return percent > 0 && percent < 0.01 ? '<0.01%' : `${Number(percent.toFixed(2))}%`;
}

export function latencyText(ms: number): string {
  return ms < 999.5
    ? `${Number(ms.toPrecision(ms < 10 ? 2 : 3))} ms`
    : `${(ms / 1000).toFixed(1)} s`;
}

/** `812 requests, 0.5% errors, 12 ms`. */
export function figuresText(figures: ReleaseFiguresJson): string {
  const { Requests, Errors, MeanLatencyMs, Unanswered } = figures;
  if (Requests === 0) return Unanswered ? `${Unanswered} unanswered` : 'no requests';
  const rest = Unanswered ? `, ${Unanswered} more unanswered` : '';
  const requests = `${Requests} request${Requests === 1 ? '' : 's'}`;
  return `${requests}, ${errorRateText(Errors, Requests)} errors, ${latencyText(MeanLatencyMs)}${rest}`;
}

/** The message of an aborted release as the end of `it was aborted`, such as ` by a rollback`. */
export function abortCause(message = ''): string {
  if (message.startsWith('aborted ')) return message.slice('aborted'.length);
  return message === '' ? '' : `: ${message}`;
}

/** How far the release of a revision came, with its figures. */
export function releaseLines(release: RevisionJson['Release']): string[] {
  if (release === undefined) return [];
  const { State, Step, Message, Verdict: { Canary, Stable } = {} } = release;
  // The message of a failed check names the step itself.
  const namesStep = State === 'holding' || (State === 'aborted' && !Message?.includes('the check'));
  const where = namesStep ? ` at step ${Step}` : '';
  const why = State === 'aborted' ? abortCause(Message) : Message && `: ${Message}`;
  return [
    `Release ${State}${where}${why ?? ''}`,
    ...(Canary === undefined ? [] : [`  canary: ${figuresText(Canary)}`]),
    ...(Stable === undefined ? [] : [`  stable: ${figuresText(Stable)}`]),
  ];
}
