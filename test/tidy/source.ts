/** The source files that the rules look at, with what every rule needs of them. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

export interface Source {
  /** Path from the root of the repository, with slashes. */
  readonly path: string;
  readonly lines: readonly string[];
  readonly isTest: boolean;
}

/** One broken rule: where, and what to do instead. */
export interface Finding {
  readonly path: string;
  readonly line: number;
  readonly message: string;
}

const rooms = ['lib', 'proto', 'model', 'manager', 'machine', 'agent', 'services', 'test'];

/** Fakes, fixtures and harnesses live in `testing/` directories, which are not part of the build. */
export function isTestSupport(path: string): boolean {
  return path.includes('/testing/');
}

export function makeSource(path: string, text: string): Source {
  const isTest = path.startsWith('test/') || path.endsWith('.test.ts') || isTestSupport(path);
  return { path, lines: text.split('\n'), isTest };
}

export function readSources(root: string): Source[] {
  const sources: Source[] = [];
  for (const room of rooms) {
    for (const name of readdirSync(join(root, room), { recursive: true, encoding: 'utf8' })) {
      const path = `${room}/${name}`;
      if (!/\.tsx?$/.test(name) || path.startsWith('proto/gen/')) continue;
      if (!statSync(join(root, path)).isFile()) continue;
      sources.push(makeSource(path, readFileSync(join(root, path), 'utf8')));
    }
  }
  return sources.sort((a, b) => a.path.localeCompare(b.path));
}
