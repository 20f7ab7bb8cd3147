/**
 * Validates the `shoal.*` labels of an object. Only what a request adds or changes is refused:
 * older managers store any label, and such an object can still be updated and rolled back.
 */
import { nearestWord } from '#lib/text/nearest-word';
import { invalidLabel, read } from './read.ts';
import type { Carrier, Labels, Setting } from './table.ts';
import { allSettings, settingsOn, topicOf } from './table.ts';

/** Whether the labels agree in all settings of the topic of `setting`. */
export function hasSameTopic(setting: Setting, a: Labels = {}, b: Labels = {}): boolean {
  return topicOf(setting).every(({ name }) => a[name] === b[name]);
}

/**
 * Throws `invalid_argument` with the name of the label. `earlier` has the stored labels of the
 * object, and in a rollback also those that it returns to.
 */
export function validateSettings(
  carrier: Carrier,
  labels: Labels = {},
  earlier: readonly (Labels | undefined)[],
): void {
  const known = settingsOn(carrier);
  for (const name of Object.keys(labels)) {
    if (!name.startsWith('shoal.') || known.some((setting) => setting.name === name)) continue;
    if (earlier.some((before) => before?.[name] !== undefined)) continue;
    throw invalidLabel(name, `unknown label: ${adviceFor(name, carrier)}`, carrier);
  }
  for (const setting of known) {
    if (earlier.some((before) => hasSameTopic(setting, labels, before))) continue;
    if (setting.setBy === 'shoal') {
      const reason = 'Shoal writes this label: it cannot be set, changed or removed';
      throw invalidLabel(setting.name, reason, carrier);
    }
    read(labels, setting, carrier);
  }
}

const places: Readonly<Partial<Record<Carrier, string>>> = {
  service: 'a service (--label, or deploy.labels in a Compose file)',
  container: "a service's containers (--container-label, or labels in a Compose file)",
  cluster: 'the swarm',
};

function adviceFor(name: string, carrier: Carrier): string {
  const settable = allSettings.filter(({ setBy }) => setBy !== 'shoal');
  const allNames = settable.map((setting) => setting.name);
  const meant = settable[allNames.indexOf(nearestWord(name, allNames) ?? '')];
  if (meant?.on.includes(carrier)) return `did you mean ${meant.name}?`;
  if (meant) return `${meant.name} belongs on ${places[meant.on[0]] ?? `a ${meant.on[0]}`}`;
  const names = settable.flatMap(({ name, on }) => (on.includes(carrier) ? [name] : []));
  const choices = names.length === 0 ? '' : `write one of ${names.join(', ')}, or `;
  return `${choices}use a name that does not begin with "shoal."`;
}
