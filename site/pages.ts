/**
 * Collects the pages of the site: the manual's index, and everything that its links lead to. A link
 * that leaves `docs/`, such as one to an example, gets a page that shows the file or the directory.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';

/** The contents of the site's files, by their paths on the site. */
export type Pages = Map<string, string | Buffer>;

/** Matches code, too, so that what looks like a link inside code stays as it is. */
const codeOrLink = /^```[\s\S]*?^```|`[^`]*`|\]\((?![a-z]+:)([^()\s#]+)/gm;
const comment = /^<!--.*-->$/gm;
const image = /\.(png|svg)$/;
const highlighted = /(?<=\.)(yml|json|js|ts)$|Dockerfile$/;

/** The path on the site of a path in the repository. */
function sitePath(path: string): string {
  const moved = path.startsWith('docs/') ? path.slice('docs/'.length) : `repository/${path}`;
  if (path.endsWith('.md') || image.test(path)) return moved.replace(/README\.md$/, 'index.md');
  return `${moved.replaceAll('.', '-')}.md`;
}

function codeBlock(file: string): string {
  const fence = '`'.repeat(4);
  return `${fence}${highlighted.exec(file)?.[0] ?? ''}\n${readFileSync(file, 'utf8')}${fence}\n`;
}

/** Shows a file that is not Markdown, or the files of a directory. */
function listing(root: string, path: string): string {
  const place = join(root, path);
  const parts = statSync(place).isFile()
    ? [codeBlock(place)]
    : readdirSync(place, { withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ name }) => `## ${name}\n\n${codeBlock(join(place, name))}`);
  return ['---\nsearch: false\n---', `# ${path}\n`, ...parts].join('\n');
}

/** Throws if a link leads to a missing file. */
export function collectPages(root: string): Pages {
  const pages: Pages = new Map();
  const paths = new Set(['docs/README.md']);
  const contentOf = (path: string): string | Buffer => {
    if (image.test(path)) return readFileSync(join(root, path));
    if (!path.endsWith('.md')) return listing(root, path);
    const text = readFileSync(join(root, path), 'utf8').replace(comment, '');
    return text.replace(codeOrLink, (match, link: string | undefined) => {
      if (link === undefined) return match;
      const target = posix.join(posix.dirname(path), link);
      paths.add(target);
      return `](/${sitePath(target)}`;
    });
  };
  // The loop also visits the paths that are added while it runs.
  for (const path of paths) pages.set(sitePath(path), contentOf(path));
  return pages;
}
