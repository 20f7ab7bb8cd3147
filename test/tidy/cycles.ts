/** Files that import each other, also if only for types, cannot be read one after the other. */
import { importedPaths } from './imports.ts';
import type { Finding, Source } from './source.ts';

export function checkCycles(sources: readonly Source[]): Finding[] {
  const checked = sources.filter(({ path, isTest }) => !isTest && !path.startsWith('test/'));
  const imports = new Map(checked.map((source) => [source.path, importedPaths(source)]));
  const findings: Finding[] = [];
  const visited = new Set<string>();
  const visit = (path: string, importers: readonly string[]): void => {
    if (importers.includes(path)) {
      const cycle = [...importers.slice(importers.indexOf(path)), path].join(' → ');
      findings.push({ path, line: 1, message: `imports form a cycle: ${cycle}` });
    }
    if (visited.has(path)) return;
    visited.add(path);
    for (const next of imports.get(path) ?? []) visit(next, [...importers, path]);
  };
  for (const path of imports.keys()) visit(path, []);
  return findings;
}
