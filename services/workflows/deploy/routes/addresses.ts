/** Tells the user where services with routes answer, after a command has made them. */

import { visible } from '#lib/text/visible';
import { warningLine, warningText } from '#lib/text/warning';
import { isFallback } from '#model/edge/fallback';
import { settings } from '#model/settings/table';
import type { ServiceJson, SwarmJson } from '#services/shared/api-types/cluster';
import type { RouteJson } from '#services/shared/api-types/edge';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { ApiError, hasStatus } from '#services/shared/client/api';
import { isWaiting, routeName, routesText } from '#services/shared/service-spec/route-text';
import type { DeployContext } from '../context.ts';
import type { WaitFlags } from '../wait/wait.ts';
import {
  awaitProtections,
  type Confirmation,
  confirmedRoutes,
  hasProtections,
} from './protections.ts';

/** Says nothing about public certificates if the settings of the swarm cannot be read. */
async function ownCertificateNote(context: DeployContext): Promise<string> {
  const signed =
    'The swarm\'s own authority has signed the certificate: "shoal route ca" prints its root.';
  const swarm = await context
    .client()
    .get<SwarmJson>('/swarm')
    .catch(() => undefined);
  if (swarm === undefined) return signed;
  return swarm.Spec.Labels?.[settings.acmeEmail.name]
    ? `${signed} "shoal route ls" shows when a public name has its public certificate.`
    : `${signed} With "shoal swarm update --acme-email", public names get a public one.`;
}

async function notesOn(
  context: DeployContext,
  all: readonly RouteJson[],
  hasWaited: boolean,
  isNews: boolean,
): Promise<string[]> {
  const waiting = all.filter(isWaiting);
  const routes = all.filter((it) => !waiting.includes(it) && !isFallback({ host: it.Host }));
  const isOwn = routes.some(({ Certificate }) => Certificate?.Issuer === 'swarm');
  // Tasks that are still starting cause errors, too.
  const errors = hasWaited ? routes.filter((route) => route.Error !== undefined) : [];
  return [
    ...routes.map((route) => `${route.ServiceName} is at https://${routeName(route)}`),
    ...waiting.map((route) => `${routeName(route)} ${route.Error}`),
    ...(waiting.length > 0 ? ['"shoal route ls" shows when it has moved.'] : []),
    ...(isOwn && isNews ? [await ownCertificateNote(context)] : []),
    ...errors.map((route) => warningLine(`${routeName(route)}: ${route.Error}`)),
  ];
}

/**
 * Waits for the protections first, and writes to standard error. The command has succeeded, so a
 * refusal here does not fail it. Returns the routes, if it has waited for them.
 */
export async function noteAddresses(
  context: DeployContext,
  services: readonly { readonly id: string; readonly spec: ServiceSpecJson }[],
  flags: WaitFlags,
  before: readonly ServiceJson[] = [],
): Promise<Confirmation> {
  const routed = services.filter(({ spec }) => routesText(spec) !== '');
  if (routed.length === 0) return [];
  if (flags.quiet === true) {
    const guarded = routed.filter(({ spec }) => hasProtections(spec)).map(({ id }) => id);
    return awaitProtections(context, guarded, flags);
  }
  const known = new Set(before.map(({ Spec }) => routesText(Spec)));
  const isNews = routed.some(({ spec }) => !known.has(routesText(spec)));
  const ids = routed.map(({ id }) => id);
  try {
    const routes = await confirmedRoutes(context, ids, flags);
    const notes = await notesOn(context, routes, flags.detach !== true, isNews);
    for (const note of notes) context.note(`${visible(note)}\n`);
    return flags.detach === true ? [] : routes;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const { message } = error;
    context.note(
      hasStatus(error, 404, 501)
        ? warningText('this swarm does not serve routes: its managers do not run Shoal')
        : warningText(`the routes cannot be listed: ${message}`),
    );
    return flags.detach === true || hasStatus(error, 404, 501) ? [] : undefined;
  }
}
