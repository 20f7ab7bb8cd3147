/** Makes one document of all files of a project, in which everything has its place for errors. */
import { entryOf, type Node } from '../document/node.ts';
import { withExtensions } from './extends.ts';
import { type Assemble, withIncludes } from './include.ts';
import { mergeFiles, withoutResets } from './merge.ts';
import { checkPartOverrides, type Part } from './part-overrides.ts';
import { sectionsOf } from './sections.ts';

/** Returns a mapping with the sections. Later documents are merged into earlier ones. */
export function assemble(all: readonly Node[]): Node {
  const parts: Part[] = [];
  const assembleFiles: Assemble = (documents, count, chain) => {
    const complete = documents.map((document) => {
      const { content, include } = sectionsOf(document);
      if (document.source.isPart) {
        parts.push({ content, unsupported: entryOf(document, 'x-unsupported') });
      }
      const here = [...chain, document.source.file];
      const whole = withIncludes(content, include, assembleFiles, count, here);
      return withExtensions(whole, count);
    });
    return withoutResets(complete.reduce(mergeFiles));
  };
  const project = assembleFiles(all, { files: 0 }, []);
  for (const part of parts) checkPartOverrides(part, project);
  return project;
}
