/** The routes, the release and the followed image of a service in `service inspect --pretty`. */

import { ago } from '#lib/text/human';
import { optionName, optionSettings } from '#model/edge/option-labels';
import { readStored } from '#model/settings/read';
import { type Setting, settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { figuresText, stepText } from '#services/shared/service-spec/release-text';
import { block, type Line, lines, section } from './pretty.ts';

export function prettyRoutes({ Spec: { Labels = {} } }: ServiceJson): string {
  const routes = entriesOf(Labels[settings.route.name]);
  const ports = readStored(Labels, settings.routeFallback);
  const fallback = lines([
    [
      'Fallback',
      ports &&
        `gets all hosts without a route: HTTP on port ${ports.http}, HTTPS on ${ports.https}`,
    ],
  ]);
  if (routes.length === 0) return fallback;
  const { routeProtocol, routeHttp, routeCertificate, routeDrain, routeWait } = settings;
  const details = lines(
    [
      ['Protocol', Labels[routeProtocol.name] ?? routeProtocol.initial],
      ['Without TLS', Labels[routeHttp.name] ?? routeHttp.initial],
      ['Certificate', Labels[routeCertificate.name] && `secret ${Labels[routeCertificate.name]}`],
      ['Drain', Labels[routeDrain.name] ?? routeDrain.initial],
      ['Wait', Labels[routeWait.name] ?? routeWait.initial],
      ...optionSettings.map((setting) => optionLine(setting, Labels[setting.name])),
    ],
    ' ',
  );
  return section('Routes', routes.map((route) => ` ${route}\n`).join('') + details) + fallback;
}

function optionLine(setting: Setting, value: string | undefined): Line {
  const title = optionName(setting)
    .replace(/^./, (first) => first.toUpperCase())
    .replace('-', ' ');
  const text = value?.trim().replace(/\s*[\r\n]\s*/g, ' | ');
  return [title, text && setting === settings.routeUsers ? `secret ${text}` : text];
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
