/** The child's side of `ChildFiles`: does one job on the directory that it has inherited. */
import { open } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { isShoalError, messageOf } from '#lib/errors';
import { ContainerFiles, type FileAccess } from '../container-files.ts';
import { type FileJob, type FileReport, rootDescriptor } from './child-files.ts';

type Streams = Pick<NodeJS.Process, 'stdin' | 'stdout' | 'send'>;

export async function serveFileJob(message: unknown, streams: Streams): Promise<void> {
  const job = message as FileJob;
  const report = (what: FileReport): void => void streams.send?.(what);
  const { signal } = new AbortController();
  const { work } = job;
  try {
    const files = await filesOf(job);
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

async function filesOf({ info, name, mountPaths }: FileJob): Promise<FileAccess> {
  const directory = await open(`/proc/self/fd/${rootDescriptor}`, 'r');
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
