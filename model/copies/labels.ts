/** Decides which labels a service of a copy may have. The leader and deployments both ask here. */

import { type Labels, settings, topicOf } from '../settings/table.ts';

/** Such a proxy would send the source's requests to the copy. */
const proxyLabel = /^(traefik\.|caddy($|[._]))/;

const hostAccess = topicOf(settings.privileged).map(({ name }) => name);
const routeLabels = topicOf(settings.route).map(({ name }) => name);

/** Denied paths and limits keep no stranger away. */
const protections = [settings.routeUsers, settings.routeAuth, settings.routeAllow];

export const protectionNames: string = protections.map(({ name }) => name).join(', ');

/** The names of the labels of a service or a container that would open the copy. */
export function openingLabels(labels: Labels | undefined): string[] {
  return Object.keys(labels ?? {}).filter(
    (name) =>
      proxyLabel.test(name) || hostAccess.includes(name) || name === settings.routeFallback.name,
  );
}

function without(labels: Labels | undefined, names: readonly string[]): Record<string, string> {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([name]) => !names.includes(name)));
}

export function closedLabels(labels: Labels | undefined): Record<string, string> {
  return without(labels, openingLabels(labels));
}

export function withoutRoutes(labels: Labels | undefined): Record<string, string> {
  return without(labels, routeLabels);
}

export function keepsStrangersOut(labels: Labels | undefined): boolean {
  return protections.some(({ name }) => Boolean(labels?.[name]));
}

/** Says in a few words what `closedLabels` takes away. */
export function openingsText(...all: readonly (Labels | undefined)[]): string[] {
  const texts = all
    .flatMap(openingLabels)
    .map((name) => (proxyLabel.test(name) ? 'the labels for other proxies' : `the label ${name}`));
  return [...new Set(texts)];
}
