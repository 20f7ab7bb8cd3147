/** The child's side of `ChildFiles` and `bindAllInChild`: one job on the directory that it inherits. */
import { type FileHandle, open } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { isShoalError, messageOf } from '#lib/errors';
import { type Binds, type BindsReport, bindAll } from '../../containerd/files/binds.ts';
import { rootDescriptor } from '../../runtime/file-program.ts';
import { ContainerFiles, type FileAccess } from '../container-files.ts';
import type { FileJob, FileReport } from './child-files.ts';

type Streams = Pick<NodeJS.Process, 'stdin' | 'stdout' | 'send'>;

export async function serveFileJob(message: unknown, streams: Streams): Promise<void> {
  const job = message as FileJob | { readonly binds: Binds };
  const report = (what: FileReport | BindsReport): void => void streams.send?.(what);
  const { signal } = new AbortController();
  try {
    const directory = await open(`/proc/self/fd/${rootDescriptor}`, 'r');
    if ('binds' in job) return report({ mountPaths: await bindAll(directory, job.binds) });
    const { work } = job;
    const files = filesOf(directory, job);
    if (work.kind === 'stat') return report({ stat: await files.stat(work.path) });
    if (work.kind === 'write') {
      await files.write(work, streams.stdin, signal);
    } else {
      const { stat, archive } = await files.read(work.path, signal);
      report({ stat });
      await pipeline(archive, streams.stdout, { end: false });
    }
    report({});
  } catch (error) {
    const code = isShoalError(error) ? error.code : 'internal';
    report({ error: { code, message: messageOf(error) } });
  } finally {
    streams.stdout.end();
  }
}

function filesOf(directory: FileHandle, { info, name, mountPaths }: FileJob): FileAccess {
  const root = { directory, mountPaths, close: () => directory.close() };
  const files = new ContainerFiles({
    runtime: {
      containers: { inspect: async () => info, openRoot: async () => root },
      images: { find: async () => undefined },
    },
    holdVolumes: async () => () => undefined,
  });
  return files.of({ id: info.id, name });
}
