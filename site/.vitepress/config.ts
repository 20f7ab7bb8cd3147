/** The settings of VitePress. `SITE_BASE` is the path below which the site is served. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type MarkdownRenderer } from 'vitepress';
import { anchorOf } from '../../test/tidy/links.ts';
import { collectPages } from '../pages.ts';
import { sidebarOf } from '../sidebar.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const pages = collectPages(root);
// Each page imports Vue, so the pages must lie below the package that has it.
const srcDir = join(root, 'site', 'dist');
rmSync(srcDir, { recursive: true, force: true });
for (const [path, content] of pages) {
  mkdirSync(dirname(join(srcDir, path)), { recursive: true });
  writeFileSync(join(srcDir, path), content);
}

/** Keeps Vue from evaluating templates such as `{{.Task.Slot}}`. */
function protectInlineCode({ renderer, utils }: MarkdownRenderer): void {
  renderer.rules.code_inline = (tokens, index): string =>
    `<code v-pre>${utils.escapeHtml(tokens[index]?.content ?? '')}</code>`;
}

// VitePress sends the text of these two functions to the browser, so they can use nothing else.

/** Forgives one typing error, except in short words: "502" is not "503". */
function fuzzy(term: string): number {
  return term.length > 5 ? 1 : 0;
}

/** Ranks guides before the reference, and that before commands and pages for developers. */
function boostDocument(url: string): number {
  if (/\/(internals\/|repository\/(?!examples)|reference\/commands)/.test(url)) return 0.3;
  return url.includes('/reference/') ? 1 : 2;
}

export default defineConfig({
  title: 'Shoal',
  description: 'The manual of Shoal, a drop-in replacement for Docker Swarm',
  base: process.env.SITE_BASE ?? '/',
  srcDir,
  outDir: join(root, 'dist', 'site'),
  metaChunk: true,
  markdown: {
    html: false,
    linkify: false,
    attrs: { disable: true },
    anchor: { slugify: anchorOf },
    config: protectInlineCode,
  },
  // The search index is one large chunk, which the browser loads at the first search.
  vite: { build: { chunkSizeWarningLimit: 2_000 } },
  themeConfig: {
    nav: [
      { text: 'Getting started', link: '/getting-started' },
      { text: 'Commands', link: '/reference/commands' },
      { text: 'Changelog', link: '/repository/CHANGELOG' },
    ],
    sidebar: sidebarOf(pages),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: { miniSearch: { searchOptions: { boostDocument, fuzzy } } },
    },
  },
});
