/**
 * Keeps services off the host and the port of the dashboard. A route would bring a key for that host
 * to the workers, and a published port would take the managers' connections.
 */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { dashboardIn, dashboardOf } from '#model/dashboard/site';
import { routesOf } from '#model/edge/routes';
import { secretCertificate } from '#model/edge/secret-certificate';
import { invalidLabel } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { DashboardAddress } from '#model/settings/types/dashboard-address';
import { wildcardOver } from '#model/settings/types/route';
import { type ClusterSpec, PortConfigProtocol, type ServiceSpec } from '#proto/gen/swarm';
import { validityProblem } from './data/certificate-checks.ts';
import { restorableSpecOf } from './service/routes.ts';

/** Names the route or the port of the spec that the dashboard needs. */
function clashOf(
  spec: ServiceSpec | undefined,
  { host, port }: DashboardAddress,
): string | undefined {
  const route = routesOf(spec).find((one) => [host, wildcardOver(host)].includes(one.host));
  if (route !== undefined) return `route ${route.key}`;
  const hasPort = spec?.endpoint?.ports.some(
    ({ protocol, publishedPort }) => protocol === PortConfigProtocol.TCP && publishedPort === port,
  );
  return hasPort ? `published port ${port}` : undefined;
}

export function refuseDashboardAddress(view: ReadTx, spec: ServiceSpec): void {
  const site = dashboardIn(view);
  const clash = site && clashOf(spec, site);
  if (site === undefined || clash === undefined) return;
  throw new ShoalError(
    'failed_precondition',
    `service ${spec.annotations?.name} cannot have ${clash}: the swarm's dashboard is at ` +
      `${site.host}:${site.port}; choose another one`,
  );
}

/** Errors: invalid_argument, failed_precondition. */
export function refuseBadDashboardSettings(view: ReadTx, spec: ClusterSpec, nowMs: number): void {
  const site = dashboardOf(spec);
  if (site === undefined || deepEqual(site, dashboardIn(view))) return;
  const { host, port, secret } = site;
  const what = `the dashboard cannot be at ${host}:${port}`;
  for (const service of view.service.all()) {
    const clash = clashOf(service.spec, site) ?? clashOf(restorableSpecOf(service), site);
    if (clash === undefined) continue;
    const why = `service ${service.spec?.annotations?.name} has ${clash}`;
    throw new ShoalError('failed_precondition', `${what}: ${why}; choose another HOST[:PORT]`);
  }
  if (secret === undefined) return;
  const content = secretCertificate(view, secret, host);
  const problem = typeof content === 'string' ? content : validityProblem(secret, content, nowMs);
  if (problem !== undefined) throw invalidLabel(settings.dashboardCertificate.name, problem);
}
