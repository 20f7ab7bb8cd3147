/** Style as a test: all rules over all sources and the manual. */
import { checkBans } from './bans.ts';
import { checkCycles } from './cycles.ts';
import { checkHostAccess, checkImports } from './imports.ts';
import { checkLinks, type Manual } from './links.ts';
import { checkModelUsers } from './model-users.ts';
import { checkPatterns } from './patterns.ts';
import { checkScripts } from './scripts.ts';
import { checkSize } from './sizes.ts';
import type { Finding, Source } from './source.ts';
import { checkTexts } from './texts.ts';
import { checkVersions } from './versions.ts';

export function tidy(sources: readonly Source[], manual?: Manual): Finding[] {
  return [
    ...sources.flatMap((source) => [
      ...checkSize(source),
      ...checkImports(source),
      ...checkBans(source),
      ...checkPatterns(source),
      ...checkScripts(source),
      ...checkTexts(source),
    ]),
    ...checkCycles(sources),
    ...checkHostAccess(sources),
    ...checkModelUsers(sources),
    ...(manual === undefined ? [] : [...checkLinks(manual), ...checkVersions(manual)]),
  ];
}

export function render(findings: readonly Finding[]): string {
  return findings.map(({ path, line, message }) => `${path}:${line}: ${message}\n`).join('');
}
