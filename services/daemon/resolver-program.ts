/** Finds the program of the resolver's process, beside the daemon's own bundle or sources. */
import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { resolverFiles } from '#machine/network/resolver/process/files';
import type { ResolverProgram } from '#machine/network/resolver/process/messages';
import type { ResolverProcessSettings } from '#machine/network/resolver/process/placement';

/** The process keeps little and has one thread of work, so a small heap and pool save memory. */
const memoryFlags = ['--max-semi-space-size=1', '--v8-pool-size=1'];

export function resolverProcessOf(execRoot: string): ResolverProcessSettings {
  return { files: resolverFiles(execRoot), program: () => installedProgram(execRoot) };
}

function installedProgram(execRoot: string): ResolverProgram {
  const isSource = import.meta.url.endsWith('.ts');
  const main = new URL(isSource ? './helpers/resolver.ts' : '../resolver/main.js', import.meta.url);
  const path = fileURLToPath(main);
  const conditions = isSource ? ['--conditions=source'] : [];
  const stamps = [process.execPath, path].map((file) => {
    const { size, mtimeMs } = statSync(file);
    return `${file} ${size} ${mtimeMs}`;
  });
  return {
    command: [process.execPath, ...memoryFlags, ...conditions, path, execRoot],
    build: stamps.join(', '),
  };
}
