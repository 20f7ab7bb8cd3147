/** Tells from its labels which options a service's routes have, also if their values are invalid. */
import { readStored } from '../settings/read.ts';
import { type Labels, type Setting, settings, topicOf } from '../settings/table.ts';

/** Any node may serve a route with these, except for the protocol `https`. */
const basics: readonly Setting[] = [
  settings.route,
  settings.routeProtocol,
  settings.routeHttp,
  settings.routeCertificate,
  settings.routeDrain,
  settings.routeWait,
];

/** In the order of the manual. */
export const optionSettings: readonly Setting[] = topicOf(settings.route).filter(
  (setting) => !basics.includes(setting) && setting !== settings.routeFallback,
);

/** The name of the label without `shoal.route.`. */
export function optionName({ name }: Setting): string {
  return name.slice(settings.route.name.length + 1);
}

/** Such as `allow` and `compress`; `https` stands for that protocol. */
export function optionNamesIn(labels: Labels | undefined): string[] {
  const used = optionSettings.filter(
    (one) => labels?.[one.name] !== undefined && readStored(labels, one) !== 'false',
  );
  const isTls = readStored(labels, settings.routeProtocol) === 'https';
  return [...used.map(optionName), ...(isTls ? ['https'] : [])];
}
