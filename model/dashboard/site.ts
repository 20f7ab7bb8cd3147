/** The swarm's settings for the dashboard with "Sign in". */
import type { ClusterSpec } from '#proto/gen/swarm';
import type { ClusterView } from '../alerts/records.ts';
import { routedHosts, type ServicesView } from '../edge/routes.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import type { DashboardAddress } from '../settings/types/dashboard-address.ts';

export interface DashboardSite extends DashboardAddress {
  /** The name of the secret with its certificate. */
  readonly secret: string | undefined;
}

export function dashboardOf(spec: ClusterSpec | undefined): DashboardSite | undefined {
  const labels = spec?.annotations?.labels;
  const address = readStored(labels, settings.dashboardHost);
  const secret = readStored(labels, settings.dashboardCertificate) || undefined;
  return address && { ...address, secret };
}

export function dashboardIn(view: ClusterView): DashboardSite | undefined {
  return dashboardOf(view.cluster.all()[0]?.spec);
}

/** The hosts for which the leader keeps a certificate. */
export function certifiedHosts(view: ClusterView & ServicesView): readonly string[] {
  const dashboard = dashboardIn(view);
  return [...new Set([...routedHosts(view).keys(), ...(dashboard ? [dashboard.host] : [])])];
}
