/** Applies `--secret-env` and its `-add` and `-rm` forms: a reference to the secret, and a label. */
import { settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import type { ContainerSpecJson } from '#services/shared/api-types/specs';
import { changedLabels } from '../setting-flags.ts';

const label = settings.secretEnv.name;
/**
 * Begins the targets of the references that the flag adds. They go with their last variable, and
 * those of `--secret` stay. No secret's name, and so no default target, begins with a dot.
 */
const prefix = '.env-';

const targetOf = (entry: string): string => entry.slice(entry.indexOf('=') + 1);

/** The variable or, for an env file, the secret. */
function keyOf(entry: string): string {
  if (entry.includes('=')) return entry.split('=', 1)[0] ?? '';
  return entry.startsWith(prefix) ? entry.slice(prefix.length) : entry;
}

/** The managers check the name of the variable. */
function entryOf(text: string): string {
  const secret = targetOf(text);
  // The error leaves out the text, which may be the password itself.
  if (/^\w[\w.-]*$/.test(secret) && !text.includes(','))
    return `${text.slice(0, -secret.length)}${prefix}${secret}`;
  throw new Error('invalid --secret-env: write VARIABLE=SECRET with the name of one secret');
}

/** The references get their ids afterwards: see reference-ids.ts. */
export function applySecretEnv(
  container: ContainerSpecJson,
  added: readonly string[],
  removed: readonly string[],
): void {
  const news = new Map(added.map(entryOf).map((entry) => [keyOf(entry), entry]));
  const gone = new Set([...removed.map(keyOf), ...news.keys()]);
  const before = entriesOf(container.Labels?.[label]);
  const entries = [...before.filter((entry) => !gone.has(keyOf(entry))), ...news.values()];
  container.Labels = changedLabels(container.Labels, { [label]: entries.join(',') });
  const used = new Set(entries.map(targetOf));
  const renewed = new Set([...news.values()].map(targetOf));
  const kept = (container.Secrets ?? []).filter(({ File }) => {
    const target = File?.Name ?? '';
    return !target.startsWith(prefix) || (used.has(target) && !renewed.has(target));
  });
  const references = [...renewed].map((Name) => ({
    File: { Name, UID: '0', GID: '0', Mode: 0o400 },
    SecretID: '',
    SecretName: Name.slice(prefix.length),
  }));
  container.Secrets = [...kept, ...references];
}
