/** Reads and removes the routes in the labels of a service. */

import { readStored } from '#model/settings/read';
import { allSettings, type Labels, settings } from '#model/settings/table';
import { type Route, routeLabel } from '#model/settings/types/route';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';

/** Also leaves out the settings that need a route. */
export function withoutRoutes(labels: Labels = {}): Labels {
  const options = allSettings.filter(({ needs }) => needs?.startsWith(routeLabel));
  const gone = [routeLabel, ...options.map(({ name }) => name)];
  return Object.fromEntries(Object.entries(labels).filter(([label]) => !gone.includes(label)));
}

export function routesOf({ Labels }: ServiceSpecJson): readonly Route[] {
  return readStored(Labels, settings.route);
}
