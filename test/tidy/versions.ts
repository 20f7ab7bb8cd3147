/**
 * The manual describes today's Shoal, so only the changelog and the pages on upgrades name a version.
 * The output of a command may show the current one.
 */
import type { Manual, Page } from './links.ts';
import type { Finding } from './source.ts';

const changelog = 'CHANGELOG.md';
const historical = [changelog, 'docs/guides/upgrade.md', 'docs/reference/upgrades.md'];

/** Three numbers that are no part of an address, or of a longer version. */
const versionPattern = /(?<![\d.])\d+\.\d+\.\d+(?!\.?\d)/g;

export function checkVersions({ pages }: Pick<Manual, 'pages'>): Finding[] {
  const lines = pages.find(({ path }) => path === changelog)?.lines ?? [];
  const versions = lines.flatMap((text) => /^## (\d\S+)/.exec(text)?.[1] ?? []);
  return pages
    .filter(({ path }) => !historical.includes(path) && !path.startsWith('test/'))
    .flatMap((page) => checkPage(page, versions));
}

/** `versions` begins with the current one. */
function checkPage({ path, lines }: Page, versions: readonly string[]): Finding[] {
  let isOutput = false;
  return lines.flatMap((text, index) => {
    if (text.startsWith('```')) isOutput = text === '```console';
    return (text.match(versionPattern) ?? [])
      .filter((version) => versions.slice(isOutput ? 1 : 0).includes(version))
      .map((version) => ({
        path,
        line: index + 1,
        message: `${version}: only the changelog and the pages on upgrades name a version`,
      }));
  });
}
