/** Lets managers copy files out of and into the containers of this node's tasks. */
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { dataOf } from '#lib/rpc/stream-data';
import type { Handlers } from '#lib/rpc/types';
import {
  type AgentService,
  createReadTaskFilesResponse,
  createStatTaskFileResponse,
  createWriteTaskFilesResponse,
} from '#proto/gen/shoal';
import type { ContainerFiles, FileAccess } from '../container-files.ts';

type Calls = Pick<
  Handlers<typeof AgentService>,
  'statTaskFile' | 'readTaskFiles' | 'writeTaskFiles'
>;

export interface FileCallsDeps {
  readonly files: Pick<ContainerFiles, 'of'>;
  readonly log: Logger;
  containerIdOf(taskId: string): string;
}

export function fileCalls({ files, log, containerIdOf }: FileCallsDeps): Calls {
  const filesOf = (taskId: string): FileAccess => files.of({ id: containerIdOf(taskId) });
  return {
    async statTaskFile({ taskId, path }) {
      return createStatTaskFileResponse({ file: await filesOf(taskId).stat(path) });
    },
    async *readTaskFiles({ taskId, path }, { peer, signal }) {
      log.info('a manager reads files of a task', { taskId, path, managerId: peer.nodeId });
      const { stat, archive } = await filesOf(taskId).read(path, signal);
      yield createReadTaskFilesResponse({ file: stat });
      for await (const data of archive) yield createReadTaskFilesResponse({ data });
    },
    async writeTaskFiles(requests, { peer, signal }) {
      const parts = requests[Symbol.asyncIterator]();
      const first = await parts.next();
      const start = first.done === true ? undefined : first.value.start;
      if (start === undefined) throw new ShoalError('invalid_argument', 'name a task and a path');
      const { taskId, path } = start;
      log.info('a manager writes files of a task', { taskId, path, managerId: peer.nodeId });
      await filesOf(taskId).write(start, dataOf(parts), signal);
      return createWriteTaskFilesResponse();
    },
  };
}
