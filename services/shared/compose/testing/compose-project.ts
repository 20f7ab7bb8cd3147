/** Loads Compose files from memory. They lie in the directory /app. */
import { resolve } from 'node:path';
import { type Loaded, loadCompose } from '../load.ts';

export interface ComposeProject {
  /** By absolute path, or by a path in /app. */
  readonly files: Readonly<Record<string, string | Uint8Array>>;
  readonly variables?: Readonly<Record<string, string>>;
  readonly stack?: string;
  readonly profiles?: readonly string[];
}

/** `names` are the files of `-c`. */
export function loadProject(project: ComposeProject, ...names: readonly string[]): Loaded {
  const { files, variables = {}, profiles, stack } = project;
  const byPath = new Map(
    Object.entries(files).map(([name, text]) => [resolve('/app', name), text]),
  );
  const read = (path: string): Uint8Array => {
    const text = byPath.get(path);
    if (text === undefined) throw Object.assign(new Error(`no ${path}`), { code: 'ENOENT' });
    return Buffer.from(text);
  };
  return loadCompose(
    names.map((name) => ({ name, text: String(read(resolve('/app', name))) })),
    {
      variable: (name) => (Object.hasOwn(variables, name) ? variables[name] : undefined),
      resolvePath: (path) => resolve('/app', path),
      readFile: read,
      stack,
    },
    profiles,
  );
}
