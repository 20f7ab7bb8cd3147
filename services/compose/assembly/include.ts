/** `include`: the services and other objects of another project join this one. */
import { dirname } from 'node:path';
import { chargeAt } from '../document/budget.ts';
import { parseDotEnv } from '../document/dot-env.ts';
import { errorAt, isList, isMap, type Node, parsedAt, type Source } from '../document/node.ts';
import { shape, text, textOrTexts } from '../document/readers.ts';
import { fingerprint } from './merge.ts';
import { type FileCount, readNamedFile, sourceIn } from './reading.ts';

export interface NamedText {
  readonly text: string;
  readonly source: Source;
}

/** Merges files that belong together. `chain` has the files that lead here. */
type Assemble = (files: readonly NamedText[], count: FileCount, chain: readonly string[]) => Node;

const longForm = shape({ path: textOrTexts, project_directory: text, env_file: textOrTexts });

/** Gives the files of one item the variables of its env files, unless the user has them. */
function withVariables(source: Source, item: Node, paths: readonly string[], count: FileCount) {
  const values = new Map<string, string>();
  const variable = (name: string): string | undefined => source.variable(name) ?? values.get(name);
  for (const path of paths.filter((given) => given !== '/dev/null')) {
    const content = readNamedFile(item, path, count);
    const file = item.source.resolvePath(path);
    const read = parsedAt(item, () => parseDotEnv(content, file, { ...source, variable }));
    for (const [name, value] of read) values.set(name, value);
  }
  return { ...source, variable };
}

function exists({ source }: Node, path: string): boolean {
  try {
    source.readFile(path);
    return true;
  } catch {
    return false;
  }
}

function includedFiles(item: Node, count: FileCount): NamedText[] {
  const given = isMap(item.value) ? longForm(item) : { path: [text(item)] };
  const { path = [], project_directory, env_file } = given as ReturnType<typeof longForm>;
  const [first] = path;
  if (first === undefined || first === '') throw errorAt(item, 'has no path');
  const { resolvePath } = item.source;
  const directory = resolvePath(project_directory ?? dirname(resolvePath(first)));
  const usual = `${directory}/.env`;
  const envFiles = env_file ?? (exists(item, usual) ? [usual] : []);
  const source = withVariables(item.source, item, envFiles, count);
  return path.map((name) => ({
    text: readNamedFile(item, name, count),
    source: sourceIn(source, resolvePath(name), directory),
  }));
}

/** Whether two definitions are the same one, for example of a file that is included twice. */
function isSame(section: string, a: Node, b: Node): boolean {
  if (fingerprint(a) !== fingerprint(b)) return false;
  const hasPaths = section !== 'networks' && section !== 'volumes';
  return !hasPaths || a.source.resolvePath('.') === b.source.resolvePath('.');
}

/** Adds the objects of an included project. Two different ones with one name are refused. */
function joined(content: Node, included: Node): Node {
  const sections = new Map(isMap(content.value) ? content.value : []);
  for (const [name, section] of isMap(included.value) ? included.value : []) {
    const own = sections.get(name)?.value ?? null;
    // Copying an entry costs a fraction of reading one.
    chargeAt(section, isMap(own) ? own.size >> 4 : 0, 0);
    const objects = new Map(isMap(own) ? own : []);
    for (const [key, node] of isMap(section.value) ? section.value : []) {
      const other = objects.get(key);
      if (other !== undefined && !isSame(name, other, node)) {
        const place = `${node.source.file}, line ${node.line}`;
        const advice = 'rename one, or change the included one in a later file';
        throw errorAt(other, `is also defined in the included file ${place}: ${advice}`);
      }
      objects.set(key, node);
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
    const files = includedFiles(item, count);
    for (const { source } of files) {
      if (!chain.includes(source.file)) continue;
      throw errorAt(item, `leads in a circle: ${[...chain, source.file].join(' → ')}`);
    }
    return joined(all, assemble(files, count, chain));
  }, content);
}
