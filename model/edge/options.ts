/** The options that a service sets for all its routes. */
import { isShoalError } from '#lib/errors';
import { RouteOptions } from '#proto/gen/shoal';
import type { ServiceSpec } from '#proto/gen/swarm';
import { deepEqual } from '../base/equal.ts';
import { forStoredWith, invalidLabel, read, readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import { authHeadersMax } from '../settings/types/route-options.ts';
import { refuseMisspeltIn } from '../settings/validate.ts';

/** The settings that keep clients from a route. */
export const protectionSettings = [
  settings.routeAllow,
  settings.routeDenyPaths,
  settings.routeUsers,
  settings.routeAuth,
  settings.routeLimit,
] as const;

export interface ServiceOptions {
  /** Without `users`, which the leader takes from the secret. */
  readonly options: RouteOptions;
  readonly usersSecret: string | undefined;
  /** Why the stored labels close the routes. */
  readonly problem: string | undefined;
}

const noOptions = RouteOptions.create();

/** Throws `invalid_argument` with the label. */
export function readOptions(labels: Labels | undefined): ServiceOptions {
  const auth = read(labels, settings.routeAuth);
  const authHeaders = [...new Set(read(labels, settings.routeAuthHeaders))];
  if (authHeaders.length > authHeadersMax) {
    const reason = `there are ${authHeaders.length} headers, ${authHeadersMax} are allowed`;
    throw invalidLabel(settings.routeAuthHeaders.name, reason);
  }
  const limit = read(labels, settings.routeLimit);
  const options = RouteOptions.create({
    allow: read(labels, settings.routeAllow) ?? [],
    denyPaths: read(labels, settings.routeDenyPaths) ?? [],
    authHost: auth?.host ?? '',
    authPath: auth?.path ?? '',
    authHeaders,
    limit: limit?.requests ?? 0,
    isLimitPerMinute: limit?.isPerMinute ?? false,
    headers: read(labels, settings.routeHeaders) ?? {},
    compress: read(labels, settings.routeCompress) === 'true',
    strip: read(labels, settings.routeStrip) === 'true',
    canonical: read(labels, settings.routeCanonical) ?? '',
    isTls: readStored(labels, settings.routeProtocol) === 'https',
    log: read(labels, settings.routeLog) === 'true',
  });
  return { options, usersSecret: read(labels, settings.routeUsers), problem: undefined };
}

/**
 * Undefined for a service without options. Older managers and takeovers store any label, and one
 * that is invalid or misspelt may be meant as a protection, so it closes the routes.
 */
export const optionsOf: (spec: ServiceSpec | undefined) => ServiceOptions | undefined =
  forStoredWith(settings.route, ({ annotations }) => {
    try {
      refuseMisspeltIn(settings.route, annotations?.labels);
      const found = readOptions(annotations?.labels);
      const isPlain = found.usersSecret === undefined && deepEqual(found.options, noOptions);
      return isPlain ? undefined : found;
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const options = { ...noOptions, isClosed: true };
      return { options, usersSecret: undefined, problem: error.message };
    }
  });

export function isProtected(options: RouteOptions | undefined): boolean {
  if (options === undefined) return false;
  const { isClosed, allow, denyPaths, users, authHost, limit } = options;
  return isClosed || allow.length + denyPaths.length + users.length + limit > 0 || authHost !== '';
}

/** Whether serving the route without its options would do harm. */
export function isGuarded(options: RouteOptions | undefined): boolean {
  if (options === undefined) return false;
  const { strip, isTls, headers } = options;
  return isProtected(options) || strip || isTls || Object.keys(headers).length > 0;
}

/** The key of a guarded route in `TableEndpoint.route_ports`. */
export function guardedKey(key: string): string {
  return `!${key}`;
}

export function withoutGuard(key: string): string {
  return key.startsWith('!') ? key.slice(1) : key;
}
