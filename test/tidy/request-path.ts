/**
 * The architecture page lists the files that one request passes through. The list must stay short,
 * and a reader must find each file from an earlier one: by an import, or by its path in a comment.
 */
import { importedPaths } from './imports.ts';
import type { Page } from './links.ts';
import type { Finding, Source } from './source.ts';

export const architecturePath = 'docs/internals/architecture.md';
export const listHeading = '### The files on the way';
/** About what a newcomer can read in one sitting. */
export const requestFilesMax = 35;

interface ListedFile {
  readonly path: string;
  readonly line: number;
}

/** The files in the first column of the table below the heading. */
function listedFiles(lines: readonly string[]): ListedFile[] {
  const files: ListedFile[] = [];
  let isInside = false;
  for (const [index, text] of lines.entries()) {
    if (text.startsWith('#')) isInside = text === listHeading;
    const path = /^\| `([^`]+)`/.exec(text)?.[1];
    if (isInside && path !== undefined) files.push({ path, line: index + 1 });
  }
  return files;
}

function leadsTo(source: Source, path: string): boolean {
  const isNamed = source.lines.some((text) => text.includes(`\`${path}\``));
  return isNamed || importedPaths(source).includes(path);
}

export function checkRequestPath(pages: readonly Page[], sources: readonly Source[]): Finding[] {
  const files = listedFiles(pages.find(({ path }) => path === architecturePath)?.lines ?? []);
  const findings: Finding[] = [];
  const report = (line: number, message: string): void => {
    findings.push({ path: architecturePath, line, message });
  };
  if (files.length === 0) report(1, `no files are listed below "${listHeading}"`);
  const earlier: Source[] = [];
  for (const [index, { path, line }] of files.entries()) {
    if (index === requestFilesMax) {
      report(line, `a request passes ${files.length} files, the limit is ${requestFilesMax}`);
    }
    const source = sources.find((candidate) => candidate.path === path);
    if (source === undefined) {
      report(line, `${path} is not a source file`);
      continue;
    }
    if (index > 0 && !earlier.some((other) => leadsTo(other, path))) {
      report(line, `no earlier file imports or names ${path}`);
    }
    earlier.push(source);
  }
  return findings;
}
