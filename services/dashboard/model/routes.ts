/** Sums up routes and the steps of a release. */

import type { ReleaseJson, RouteJson, RouteTrafficJson } from '#services/shared/api-types/edge';
import { isBlueGreen, stepTimeText } from '#services/shared/service-spec/release-text';
import { isFallbackRoute, isWaiting } from '#services/shared/service-spec/route-text';
import { type ProblemList, worstHealth } from './problems.ts';
import { ageText, dueText } from './text.ts';
import type { Health, Tone } from './tone.ts';

/** Undefined for a wildcard and for the fallback, which are not addresses. */
export function routeUrl(route: string): string | undefined {
  return /^\*| /.test(route) ? undefined : `https://${route}`;
}

/** Its worst listed problem, or else its state. */
export function routeHealth(problems: ProblemList, route: RouteJson): Health {
  const listed = worstHealth(problems.ofRoute(route));
  if (listed !== undefined) return listed;
  if (isWaiting(route)) return { label: 'Waiting', tone: 'busy' };
  if (route.ReadyBackends === 0) return { label: 'No backend', tone: 'idle' };
  if (route.Certificate === undefined && !isFallbackRoute(route))
    return { label: 'Starting', tone: 'busy' };
  return route.Error === undefined ? problems.sound('Serving') : { label: 'Serving', tone: 'idle' };
}

export function expiryOf({ Certificate }: RouteJson, nowMs: number): string {
  if (Certificate === undefined) return '';
  const leftMs = Date.parse(Certificate.NotAfter) - nowMs;
  if (leftMs <= 0) return `expired ${ageText(-leftMs)}`;
  return `expires ${dueText(Math.max(leftMs, 1_000))}`;
}

export function revisionText({ Revision, Canary }: RouteTrafficJson): string {
  if (Revision === 0) return 'no task';
  return Canary ? `revision ${Revision}, canary` : `revision ${Revision}`;
}

/** The steps, and the update that follows them: passed ones are good, and the current one is busy. */
export function stagesOf(release: ReleaseJson): readonly Health[] {
  const labels = isBlueGreen(release)
    ? ['Preview until promoted', '100%']
    : [...release.Steps.map((step) => `${step.Percent}% ${stepTimeText(step)}`), '100%'];
  const current = release.State === 'holding' ? release.Step - 1 : labels.length - 1;
  const toneAt = (at: number): Tone => (at < current ? 'good' : at === current ? 'busy' : 'idle');
  return labels.map((label, at) => ({ label, tone: toneAt(at) }));
}

/** What a promotion does now. */
export function promoteEffect(release: ReleaseJson): string {
  if (release.KeepsOldTasks)
    return 'The old tasks stop now. An abort can then no longer swap back.';
  if (isBlueGreen(release))
    return 'The new tasks get all traffic at once. The old ones stay for a while.';
  const next = release.Steps[release.Step];
  return next === undefined
    ? 'This is the last step: the new tasks replace all stable ones.'
    : `The new tasks get ${next.Percent}% of the traffic ${stepTimeText(next)}.`;
}
