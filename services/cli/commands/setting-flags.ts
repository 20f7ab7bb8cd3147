/** The flags that set `shoal.*` labels. The managers validate the values. */
import { allSettings, type Labels, type Setting } from '#proto/model/settings/table';

export function camel(name: string): string {
  return name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

/** Returns the labels that the given flags set, from commander's options. A false switch gives "". */
export function flaggedLabels(rows: readonly Setting[], options: object): Record<string, string> {
  const labels: Record<string, string> = {};
  for (const { name, flag = '', type } of rows) {
    const value: unknown = Reflect.get(options, camel(flag.replace(/^--| .*/g, '')));
    if (value !== undefined) labels[name] = [value || ''].flat().join(type.separator);
  }
  return labels;
}

/** Applies the changes. An empty value removes a label, with the settings that need it. */
export function changedLabels(before: Labels | undefined, changes: Labels): Record<string, string> {
  const labels = { ...before };
  for (const { name, needs = '' } of allSettings) {
    const [other = '', wanted] = needs.split('=');
    const value = changes[other];
    if (value === '' || (value && wanted && value !== wanted)) delete labels[name];
  }
  for (const [name, value] of Object.entries(changes)) {
    if (value === '') delete labels[name];
    else labels[name] = value;
  }
  return labels;
}
