/**
 * The manual must not point to what is gone: relative links lead to files and headings that exist, and
 * the paths and source files that its pages name in code exist.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Finding } from './source.ts';

export interface Page {
  /** Path from the root of the repository, with slashes. */
  readonly path: string;
  readonly lines: readonly string[];
}

export interface Manual {
  readonly pages: readonly Page[];
  /** Whether the repository has a file or directory of this path. */
  exists(path: string): boolean;
  /** Names of all files, without their directories. */
  readonly names: ReadonlySet<string>;
}

const directories = [
  'agent',
  'docs',
  'examples',
  'infra',
  'lib',
  'machine',
  'manager',
  'parts',
  'model',
  'proto',
  'services',
  'test',
];

const linkPattern = /\]\(([^()\s]+)\)/g;
/** A path at the beginning of a word; `*`, `…` and `$` stand for something that the reader fills in. */
const pathPattern = new RegExp(`(?<![\\w./-])(?:${directories.join('|')})/[\\w./*…$-]*`, 'g');

/** A source file that is named without its directory. */
const namePattern = /(?<![\w./*…$-])[\w-]+(?:\.\w+)*\.ts\b/g;

export function readManual(root: string): Manual {
  const nested = directories.flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' }).map(
      (name) => `${directory}/${name}`,
    ),
  );
  const pages = [...readdirSync(root), ...nested]
    .filter((path) => path.endsWith('.md'))
    .sort()
    .map((path) => ({ path, lines: readFileSync(join(root, path), 'utf8').split('\n') }));
  const names = new Set(nested.map((path) => posix.basename(path)));
  return { pages, exists: (path) => existsSync(join(root, path)), names };
}

export function checkLinks(manual: Manual): Finding[] {
  return manual.pages.flatMap((page) => checkPage(page, manual));
}

function checkPage(page: Page, manual: Manual): Finding[] {
  const findings: Finding[] = [];
  let isBlock = false;
  for (const [index, text] of page.lines.entries()) {
    if (text.startsWith('```')) {
      isBlock = !isBlock;
      continue;
    }
    const code = isBlock ? [text] : [...text.matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? '');
    const links = isBlock ? [] : [...text.matchAll(linkPattern)].map((match) => match[1] ?? '');
    const messages = [
      ...code.flatMap((words) => missingPaths(words, manual)),
      ...links.flatMap((target) => brokenLink(page, target, manual)),
    ];
    findings.push(...messages.map((message) => ({ path: page.path, line: index + 1, message })));
  }
  return findings;
}

function missingPaths(words: string, manual: Manual): string[] {
  const paths = [...words.matchAll(pathPattern)].map(([path]) => path.replace(/[./]+$/, ''));
  const names = [...words.matchAll(namePattern)].map(([name]) => name);
  return [
    ...paths.filter((path) => !/[*…$]/.test(path) && !manual.exists(path)),
    ...names.filter((name) => !manual.names.has(name)),
  ].map((path) => `${path} does not exist`);
}

function brokenLink(page: Page, target: string, manual: Manual): string[] {
  if (/^[a-z]+:/.test(target)) return [];
  const [file = '', anchor] = target.split('#');
  const path = file === '' ? page.path : posix.join(posix.dirname(page.path), file);
  if (!manual.exists(path)) return [`the link ${target} leads nowhere`];
  const other = manual.pages.find((candidate) => candidate.path === path);
  if (anchor === undefined || other === undefined) return [];
  const headings = other.lines.filter((text) => text.startsWith('#')).map(anchorOf);
  return headings.includes(anchor) ? [] : [`${path} has no heading #${anchor}`];
}

/** As GitHub makes it from a heading. */
export function anchorOf(heading: string): string {
  const text = heading.replace(/^#+ /, '').toLowerCase();
  return text.replace(/[^\p{Letter}\p{Number}\s_-]/gu, '').replace(/\s/g, '-');
}
