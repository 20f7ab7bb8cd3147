/** The flags that set `shoal.*` labels. The managers validate the values. */
import { plainLabels } from '#model/settings/spelling';
import { allSettings, type Labels, type Setting } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';

/** The values of `entryFlags`. */
export const entryModes = ['host', 'private'] as const;

export function camel(name: string): string {
  return name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

/**
 * Returns the labels that the given flags set, from commander's options. A false switch gives "".
 * `before` has the lists that `entryFlags` change.
 */
export function flaggedLabels(
  rows: readonly Setting[],
  options: object,
  before?: Labels,
): Record<string, string> {
  const given = (flag: string): unknown =>
    Reflect.get(options, camel(flag.replace(/^--| .*/g, '')));
  const labels: Record<string, string> = {};
  for (const { name, flag = '', entryFlags = [], type } of rows) {
    const value = given(flag);
    if (value !== undefined) labels[name] = [value || ''].flat().join(type.separator);
    if (entryFlags.every((one) => given(one.flag) === undefined)) continue;
    const present = entriesOf(before?.[name], type.separator);
    const kept = entryFlags.filter((one) =>
      given(one.flag) === undefined ? present.includes(one.entry) : given(one.flag) === 'host',
    );
    labels[name] = kept.map(({ entry }) => entry).join(type.separator);
  }
  return plainLabels(labels);
}

/** Applies the changes. An empty value removes a label, with the settings that need it. */
export function changedLabels(before: Labels | undefined, changes: Labels): Record<string, string> {
  const labels = { ...before };
  const ended = new Set<string>();
  // A setting comes after the one that it needs.
  for (const { name, needs = '' } of allSettings) {
    const [other = '', wanted] = needs.split('=');
    const value = ended.has(other) ? '' : changes[other];
    if (value !== '' && !(value && wanted && value !== wanted)) continue;
    delete labels[name];
    ended.add(name);
  }
  for (const [name, value] of Object.entries(changes)) {
    if (value === '') delete labels[name];
    else labels[name] = value;
  }
  return labels;
}
