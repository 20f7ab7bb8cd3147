/**
 * Validates the `shoal.*` labels of an object. Only what a request adds or changes is refused:
 * older managers store any label, and such an object can still be updated and rolled back.
 */
import { nearestWord } from '#lib/text/nearest-word';
import { invalid } from '../base/validate.ts';
import { invalidLabel, labelsPath, read } from './read.ts';
import type { Carrier, Labels, Setting } from './table.ts';
import { allSettings, settings, settingsOn, topicOf } from './table.ts';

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
  if (![labels, ...earlier].some(hasSettings)) return;
  refuseUnknownLabels(carrier, labels, earlier);
  for (const setting of settingsOn(carrier)) {
    if (earlier.some((before) => hasSameTopic(setting, labels, before))) continue;
    if (setting.setBy === 'shoal') {
      const reason = 'Shoal writes this label: it cannot be set, changed or removed';
      throw invalidLabel(setting.name, reason, carrier);
    }
    read(labels, setting, carrier);
  }
}

export function hasSettings(labels: Labels = {}): boolean {
  return Object.keys(labels).some((name) => name.startsWith('shoal.'));
}

/**
 * Networks and the volumes of a node have no settings, so each `shoal.*` label on them is a mistake.
 * The leader reads the settings of a volume from the mounts of services, because these can change.
 */
type Labelled = Carrier | 'network' | 'volume';

/** On a service with routes, a mistake in the prefix would leave out a protection. */
function isMeantAsSetting(name: string, labels: Labels): boolean {
  if (name.startsWith('shoal.')) return true;
  const [, prefix = ''] = /^(\w{4,6})[-_.]routes?[-_.]/i.exec(name) ?? [];
  const lettersOf = (word: string): string => [...word.toLowerCase()].sort().join('');
  const isNear = nearestWord(prefix, ['shoal']) || lettersOf(prefix) === lettersOf('shoal');
  return Boolean(isNear) && labels[settings.route.name] !== undefined;
}

/** Checks only the names. `path` is that of the labels in the request. */
export function refuseUnknownLabels(
  object: Labelled,
  labels: Labels = {},
  earlier: readonly (Labels | undefined)[] = [],
  path: string = labelsPath(object),
): void {
  const known = namesOn(object, allSettings);
  for (const name of Object.keys(labels)) {
    if (known.includes(name) || !isMeantAsSetting(name, labels)) continue;
    if (earlier.some((before) => before?.[name] !== undefined)) continue;
    throw invalid(`${path}.${name}`, `unknown label: ${adviceFor(name, object)}`);
  }
}

/**
 * Throws if a label extends the name of the setting's topic, as `shoal.scale.minn` does, but is
 * unknown. Such a stored label turns its feature off: with the default in place of the misspelt
 * minimum, the autoscaler would remove replicas.
 */
export function refuseMisspeltIn({ name, on }: Setting, labels: Labels = {}): void {
  const prefix = `${name.split('.', 2).join('.')}.`;
  const related = Object.entries(labels).filter(([label]) => `${label}.`.startsWith(prefix));
  refuseUnknownLabels(on[0], Object.fromEntries(related));
}

function namesOn(object: Labelled, rows: readonly Setting[]): string[] {
  return rows.flatMap(({ name, on }) => (on.some((one) => one === object) ? [name] : []));
}

const places: Readonly<Partial<Record<Carrier, string>>> = {
  service: 'a service (--label, or deploy.labels in a Compose file)',
  container: "a service's containers (--container-label, or labels in a Compose file)",
  mount: "a service's mount (volume-label in --mount, or volumes.NAME.labels in a stack file)",
  cluster: 'the swarm',
};

function adviceFor(name: string, object: Labelled): string {
  const settable = allSettings.filter(({ setBy }) => setBy !== 'shoal');
  const allNames = settable.map((setting) => setting.name);
  const meant = settable[allNames.indexOf(nearestWord(name, allNames) ?? '')];
  const names = namesOn(object, settable);
  if (meant && names.includes(meant.name)) return `did you mean ${meant.name}?`;
  if (meant) return `${meant.name} belongs on ${places[meant.on[0]] ?? `a ${meant.on[0]}`}`;
  const choices = names.length === 0 ? '' : `write one of ${names.join(', ')}, or `;
  return `${choices}use a name that does not begin with "shoal."`;
}
