/** Makes one document of all files of a project, in which everything has its place for errors. */
import type { Node } from '../document/node.ts';
import { withExtensions } from './extends.ts';
import { withIncludes } from './include.ts';
import { mergeFiles, withoutResets } from './merge.ts';
import type { FileCount } from './reading.ts';
import { sectionsOf } from './sections.ts';

function assembleFiles(
  documents: readonly Node[],
  count: FileCount,
  chain: readonly string[],
): Node {
  const complete = documents.map((document) => {
    const { content, include } = sectionsOf(document);
    const here = [...chain, document.source.file];
    const whole = withIncludes(content, include, assembleFiles, count, here);
    return withExtensions(whole, count);
  });
  return withoutResets(complete.reduce(mergeFiles));
}

/** Returns a mapping with the sections. Later documents are merged into earlier ones. */
export function assemble(documents: readonly Node[]): Node {
  return assembleFiles(documents, { files: 0 }, []);
}
