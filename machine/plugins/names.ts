/** The names of plugins. They look like those of images, and always have a tag. */
import { ShoalError, unlessInvalid } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { familiarImageText, parseImageReference } from '#model/base/image-reference';
import type { PluginRecord } from './types.ts';

/** The name of a plugin that is installed from `remote` without an alias. */
export function nameOfRemote(remote: string): string {
  const { digest: _, tag = 'latest', ...repository } = parseImageReference(remote);
  return familiarImageText({ ...repository, tag, digest: undefined });
}

/** Errors: invalid_argument. */
export function pluginName(text: string): string {
  if (parseImageReference(text).digest === undefined) return nameOfRemote(text);
  throw new ShoalError('invalid_argument', `cannot use digest in plugin tag: ${printable(text)}`);
}

/** Finds a plugin by its id, its name, or the start of its id. Errors: not_found, invalid_argument. */
export function findPlugin(records: readonly PluginRecord[], text: string): PluginRecord {
  const name = unlessInvalid(() => pluginName(text));
  const named = records.filter((record) => record.name === name);
  const [found, other] =
    named.length > 0 ? named : records.filter(({ id }) => text !== '' && id.startsWith(text));
  const shown = printable(text, 300);
  if (found === undefined) throw new ShoalError('not_found', `plugin "${shown}" not found`);
  if (other === undefined) return found;
  throw new ShoalError('invalid_argument', `multiple plugins found for "${shown}"`);
}
