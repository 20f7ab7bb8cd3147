/** Environment variables of a service: its files first, then its own, then the user's. */
import { decodeText } from '#lib/text/text-file';
import { envFileWarnings, parseEnvFile } from '../../parse/env-file.ts';
import { chargeText, charging, lineBreak } from '../document/budget.ts';
import { lookUp } from '../document/interpolate.ts';
import { errorAt, isList, isMap, type Node, parsedAt } from '../document/node.ts';
import { flag, pairs, type Reader, shape, text } from '../document/readers.ts';

export type Environment = Readonly<Record<string, string | null>>;

const longForm = shape({ path: text, required: flag, format: text });

function readFile(node: Node, path: string, isRequired: boolean): Environment {
  const { source } = node;
  const file = source.resolvePath(path);
  let bytes: Uint8Array;
  try {
    bytes = source.readFile(file);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (isMissing && !isRequired) return {};
    throw errorAt(node, `cannot be read: ${(error as Error).message}`);
  }
  const variable = (name: string): string | undefined => charging(node, () => lookUp(name, source));
  const lines = parsedAt(node, () => {
    const content = decodeText(bytes, file);
    chargeText(content, lineBreak, source.budget);
    for (const warning of envFileWarnings(content, file)) source.warnings.add(warning);
    return parseEnvFile(content, file, (name) => lookUp(name, source));
  });
  return Object.fromEntries(
    lines.map((line) => {
      const at = line.indexOf('=');
      const [name, value] = [line.slice(0, at), line.slice(at + 1)];
      return [name, value || (variable(name) ?? value)];
    }),
  );
}

/** One path, or a list of paths and `{path, required, format}`. Later files win. */
export const environmentFiles: Reader<Environment> = (node) => {
  const items = isList(node.value) ? node.value : [node];
  const files = items.map((item) => {
    if (!isMap(item.value)) return readFile(item, text(item), true);
    const { path, required = true, format } = longForm(item);
    if (path === undefined) throw errorAt(item, 'has no path');
    // Without a format, Compose removes quotes and fills in variables; `docker stack` does not.
    if (format !== undefined && format !== 'raw') throw errorAt(item, 'has an unknown format');
    return readFile(item, path, required);
  });
  return Object.fromEntries(files.flatMap((file) => Object.entries(file)));
};

const readPairs = pairs(null);

/** Variables without a value, or with an empty one, take the user's, as with `docker stack`. */
export const environment: Reader<Environment> = (node) => {
  const sources = isMap(node.value) ? node.value : new Map<string, Node>();
  const entries = Object.entries(readPairs(node)).map(([name, value]) => {
    const at = sources.get(name) ?? node;
    return [name, value || (charging(at, () => lookUp(name, at.source)) ?? value)];
  });
  return Object.fromEntries(entries);
};
