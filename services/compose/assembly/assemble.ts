/** Makes one document of all files of a project, in which everything has its place for errors. */
import type { Node } from '../document/node.ts';
import { withExtensions } from './extends.ts';
import { type NamedText, withIncludes } from './include.ts';
import { mergeFiles, withoutResets } from './merge.ts';
import type { FileCount } from './reading.ts';
import { sectionsOf } from './sections.ts';

function assembleFiles(
  files: readonly NamedText[],
  count: FileCount,
  chain: readonly string[],
): Node {
  const complete = files.map(({ text, source }) => {
    const { content, include } = sectionsOf(text, source);
    const here = [...chain, source.file];
    const whole = withIncludes(content, include, assembleFiles, count, here);
    return withExtensions(whole, count);
  });
  return withoutResets(complete.reduce(mergeFiles));
}

/** Returns a mapping with the sections. Later files are merged into earlier ones. */
export function assemble(files: readonly NamedText[]): Node {
  return assembleFiles(files, { files: 0 }, []);
}
