/** Splits a YAML document of a Compose file into its top-level keys, with variables filled in. */

import { own } from '#lib/objects';
import { interpolate } from '../document/interpolate.ts';
import { errorAt, isMap, type Node, noMapping, type Source } from '../document/node.ts';
import { parseYaml } from '../document/parse-yaml.ts';
import { readEach, refusedKey, unknownKey } from '../document/wrong-keys.ts';

export const sectionNames = ['services', 'networks', 'volumes', 'secrets', 'configs'] as const;
/** `loadCompose` reads the name; versions have not meant anything for years. */
const skipped = ['version', 'name'];

const refused: Readonly<Record<string, string>> = { models: 'run the model as a service' };

export interface Sections {
  /** A mapping with some of `sectionNames`, each of them a mapping or empty. */
  readonly content: Node;
  readonly include: Node | undefined;
}

/** Returns at least one document. Later ones are merged into earlier ones, like further files. */
export function documentsOf(text: string, source: Source): Node[] {
  const documents = parseYaml(text, source).filter(({ value }) => value !== null);
  if (documents.length === 0) {
    throw errorAt({ source, path: '', line: 1, value: null }, 'the file is empty');
  }
  const [, second] = documents;
  if (second !== undefined) {
    source.warnings.add(
      `${source.file}, line ${second.line}: a second YAML document starts here. Shoal and ` +
        'Compose merge all documents; docker stack reads only the first. Put each into a file ' +
        'of its own',
    );
  }
  return documents;
}

export function sectionsOf(top: Node): Sections {
  if (!isMap(top.value)) throw errorAt(top, 'must be a mapping with the key services');
  const sections = new Map<string, Node>();
  let include: Node | undefined;
  readEach(top.value, ([key, node]) => {
    if (key.startsWith('x-') || skipped.includes(key)) return;
    const advice = own(refused, key);
    if (advice !== undefined) throw refusedKey(node, advice);
    const isSection = sectionNames.some((name) => name === key);
    if (!isSection && key !== 'include') {
      throw unknownKey(node, key, [...sectionNames, ...skipped, 'include']);
    }
    const filled = interpolate(node);
    if (!isSection) include = filled;
    else if (filled.value === null || isMap(filled.value)) sections.set(key, filled);
    else throw noMapping(filled);
  });
  return { content: { ...top, value: sections }, include };
}
