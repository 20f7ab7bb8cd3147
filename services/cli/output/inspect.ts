/** Prints inspected objects as indented JSON, or with a template. */

import { isObject } from '#lib/objects';
import { formatFunctions } from '#lib/template/functions';
import { parseTemplate } from '#lib/template/parse';
import { renderTemplate } from '#lib/template/template';
import { withMaskedMounts, withMaskedOptions } from '#model/volumes/passwords';
import type { Context } from '../context.ts';

/** The daemon shows admins the passwords of shares, as Docker does. */
function withoutPasswords(object: unknown): unknown {
  if (isObject(object) && 'Mountpoint' in object) return withMaskedOptions(object);
  return JSON.parse(withMaskedMounts(JSON.stringify(object)));
}

export function printInspected(
  context: Context,
  found: readonly unknown[],
  format: string | undefined,
): void {
  const objects = found.map(withoutPasswords);
  if (format === undefined || format === '') {
    context.print(`${JSON.stringify(objects, null, 4)}\n`);
    return;
  }
  if (format === 'json') {
    context.print(`${JSON.stringify(objects)}\n`);
    return;
  }
  const template = parseTemplate(format, formatFunctions);
  for (const object of objects) context.print(`${renderTemplate(template, object)}\n`);
}

/** Prints a single object, as `json` or with a template. */
export function printObject(context: Context, object: unknown, format: string): void {
  const text = format === 'json' ? '{{json .}}' : format;
  context.print(`${renderTemplate(parseTemplate(text, formatFunctions), object)}\n`);
}
