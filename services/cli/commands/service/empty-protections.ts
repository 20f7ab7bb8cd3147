/** An unset variable in a script gives a flag an empty value, which must not leave a route open. */
import { warningText } from '#lib/text/warning';
import { type Setting, settings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { routesText } from '#services/shared/service-spec/route-text';
import type { Context } from '../../context.ts';
import { flaggedLabels } from '../setting-flags.ts';
import type { ServiceFlags } from './flags.ts';

/** These say who gets in. For the others, an empty value may well mean "none". */
const gates: readonly Setting[] = [settings.routeAllow, settings.routeUsers, settings.routeAuth];
const protections: readonly Setting[] = [...gates, settings.routeDenyPaths, settings.routeLimit];

/** An update accepts an empty gate with `--yes`, because a script may repeat its removal. */
export function checkEmptyProtections(
  { note }: Context,
  flags: ServiceFlags,
  spec: ServiceSpecJson,
  before?: ServiceSpecJson,
): void {
  if (routesText(spec) === '') return;
  const given = flaggedLabels(protections, flags);
  for (const setting of protections) {
    if (given[setting.name] !== '' || before?.Labels?.[setting.name] !== undefined) continue;
    const problem = `${setting.flag?.split(' ', 1)[0]} is empty and does not protect the routes`;
    if (gates.includes(setting) && (before === undefined || flags.yes !== true)) {
      const override = before === undefined ? '' : ', or add --yes if they may stay open';
      throw new Error(`${problem}: give it a value, or leave it out${override}`);
    }
    note(warningText(problem));
  }
}
