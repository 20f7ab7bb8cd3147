/** The routes, the release and the followed image of a service in `service inspect --pretty`. */
import { settings } from '#proto/model/settings/table';
import { entriesOf } from '#proto/model/settings/values';
import type { ServiceJson } from '#services/api-types/cluster';
import { figuresText, stepText } from '#services/service-spec/release-text';
import { ago } from './human.ts';
import { block, lines, section } from './pretty.ts';

export function prettyRoutes({ Spec: { Labels = {} } }: ServiceJson): string {
  const routes = entriesOf(Labels[settings.route.name]);
  if (routes.length === 0) return '';
  const { routeProtocol, routeHttp, routeCertificate, routeDrain } = settings;
  const details = lines(
    [
      ['Protocol', Labels[routeProtocol.name] ?? routeProtocol.initial],
      ['Without TLS', Labels[routeHttp.name] ?? routeHttp.initial],
      ['Certificate', Labels[routeCertificate.name] && `secret ${Labels[routeCertificate.name]}`],
      ['Drain', Labels[routeDrain.name] ?? routeDrain.initial],
    ],
    ' ',
  );
  return section('Routes', routes.map((route) => ` ${route}\n`).join('') + details);
}

export function prettyRelease({ ReleaseStatus: release }: ServiceJson, nowMs: number): string {
  if (release === undefined) return '';
  const { State, Revision, StableRevision, StableImage, Message, Verdict } = release;
  const isHolding = State === 'holding';
  return block('Release', [
    ['State', State],
    ['Revision', Revision],
    ['Stable revision', StableRevision || undefined],
    ['Stable image', StableImage],
    ['Step', isHolding ? stepText(release).replace(/^step /, '') : undefined],
    ['Step started', isHolding ? ago(nowMs, release.StepStartedAt) : undefined],
    ['Canary traffic', isHolding || release.KeepsOldTasks ? `${release.Percent}%` : undefined],
    ['Verdict', Verdict?.Result],
    ['Canary', Verdict?.Canary && figuresText(Verdict.Canary)],
    ['Stable', Verdict?.Stable && figuresText(Verdict.Stable)],
    ['Message', Message],
    ['Preview header', release.PreviewToken && `Shoal-Preview: ${release.PreviewToken}`],
  ]);
}

export function prettyFollowing({ Spec, FollowStatus }: ServiceJson, nowMs: number): string {
  const period = Spec.Labels?.[settings.imageFollow.name];
  if (period === undefined) return '';
  const { Image, Digest, FoundAt, FailedDigests = [], Problem, RetryAt } = FollowStatus ?? {};
  return block('Following', [
    ['Tag', Image],
    ['Every', period],
    ['Newest digest', Digest],
    ['Found', ago(nowMs, FoundAt)],
    ['Failed digests', FailedDigests.join(' ')],
    ['Problem', Problem],
    ['Next attempt', RetryAt],
  ]);
}
