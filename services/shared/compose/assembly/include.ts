/** `include`: the services and other objects of another project join this one. */
import { dirname } from 'node:path';
import { ShoalError } from '#lib/errors';
import { chargeAt, chargeCopy, charging } from '../document/budget.ts';
import { FileVariables } from '../document/file-variables.ts';
import { warnAt } from '../document/findings.ts';
import {
  entryOf,
  errorAt,
  isList,
  isMap,
  type Node,
  parsedAt,
  type Source,
} from '../document/node.ts';
import { shape, text, textOrTexts } from '../document/readers.ts';
import { fingerprint, mergeObjects } from './merge.ts';
import { type FileCount, readNamedFile, sourceIn } from './reading.ts';
import { documentsOf } from './sections.ts';

/** Merges files that belong together. `chain` has the files that lead here. */
export type Assemble = (
  documents: readonly Node[],
  count: FileCount,
  chain: readonly string[],
) => Node;

const longForm = shape({ path: textOrTexts, project_directory: text, env_file: textOrTexts });

/** Gives the files of one item the variables of its env files, unless the user has them. */
function withVariables(source: Source, item: Node, paths: readonly string[], count: FileCount) {
  const variables = new FileVariables(source);
  for (const path of paths.filter((given) => given !== '/dev/null')) {
    const file = { text: readNamedFile(item, path, count), name: item.source.resolvePath(path) };
    parsedAt(item, () => variables.add(file));
  }
  return { ...source, ...variables.lookups() };
}

function exists({ source }: Node, path: string): boolean {
  try {
    source.readFile(path);
    return true;
  } catch (error) {
    // The reader has refused the file, for example because no key fits.
    return error instanceof ShoalError;
  }
}

/** Replaces `shoal:NAME` with the file of that part. */
function fileOf(item: Node, path: string): string {
  const { findPart } = item.source;
  const name = /^shoal:(.*)$/s.exec(path)?.[1];
  return name === undefined || findPart === undefined ? path : parsedAt(item, () => findPart(name));
}

function includedDocuments(item: Node, count: FileCount): Node[] {
  const given = isMap(item.value) ? longForm(item) : { path: [text(item)] };
  const { path = [], project_directory, env_file } = given as ReturnType<typeof longForm>;
  const files = path.map((each) => fileOf(item, each));
  const [first] = files;
  if (first === undefined || first === '') throw errorAt(item, 'has no path');
  const { resolvePath } = item.source;
  const directory = resolvePath(project_directory ?? dirname(resolvePath(first)));
  const usual = `${directory}/.env`;
  const envFiles = env_file ?? (exists(item, usual) ? [usual] : []);
  const source = withVariables(item.source, item, envFiles, count);
  return files.flatMap((name) =>
    documentsOf(readNamedFile(item, name, count), {
      ...sourceIn(source, resolvePath(name), directory),
      isPart: !path.includes(name),
    }),
  );
}

/** Whether two definitions are the same one, for example of a file that is included twice. */
function isSame(section: string, a: Node, b: Node): boolean {
  if (fingerprint(a) !== fingerprint(b)) return false;
  const hasPaths = section !== 'networks' && section !== 'volumes';
  return !hasPaths || a.source.resolvePath('.') === b.source.resolvePath('.');
}

/**
 * Adds the objects of an included project. If `content` has one of the same name, it is merged over
 * the included one. `own` is the including file itself, which means to do that.
 */
function joined(content: Node, included: Node, own: Node): Node {
  const sections = new Map(isMap(content.value) ? content.value : []);
  for (const [name, section] of isMap(included.value) ? included.value : []) {
    const known = sections.get(name) ?? section;
    const objects = new Map(sections.has(name) && isMap(known.value) ? known.value : []);
    // Copying an entry costs a fraction of reading one.
    chargeAt(section, objects.size >> 4, 0);
    for (const [key, node] of isMap(section.value) ? section.value : []) {
      const other = objects.get(key);
      if (other === undefined || (other.tag === undefined && isSame(name, other, node))) {
        objects.set(key, node);
        continue;
      }
      if (entryOf(entryOf(own, name) ?? own, key) === undefined) {
        const place = `${other.source.file}, line ${other.line}`;
        warnAt(node, `is also in the included file ${place}: both are merged, and that one wins`);
      }
      charging(other, (budget) => chargeCopy(other, budget));
      objects.set(key, mergeObjects(name, node, other));
    }
    sections.set(name, { ...section, value: objects });
  }
  return { ...content, value: sections };
}

export function withIncludes(
  content: Node,
  include: Node | undefined,
  assemble: Assemble,
  count: FileCount,
  chain: readonly string[],
): Node {
  if (include === undefined || include.value === null) return content;
  if (!isList(include.value)) throw errorAt(include, 'must be a list');
  return include.value.reduce((all, item) => {
    const documents = includedDocuments(item, count);
    for (const { source } of documents) {
      if (!chain.includes(source.file)) continue;
      throw errorAt(item, `leads in a circle: ${[...chain, source.file].join(' → ')}`);
    }
    return joined(all, assemble(documents, count, chain), content);
  }, content);
}
