/** The files of a task's container on any node. */

import { ShoalError } from '#lib/errors';
import { dataOf } from '#lib/rpc/stream-data';
import type { Client } from '#lib/rpc/types';
import type { FileAccess, PathStat } from '#machine/containers/container-files';
import {
  type AgentService,
  createReadTaskFilesRequest,
  createStatTaskFileRequest,
  createWriteTaskFilesRequest,
  createWriteTaskFilesStart,
} from '#proto/gen/shoal';
import { sendArchive } from './send-archive.ts';

function required(file: PathStat | undefined): PathStat {
  if (file !== undefined) return file;
  throw new ShoalError('internal', 'the node does not say what the file is');
}

export function remoteFiles(
  agent: Client<typeof AgentService>,
  taskId: string,
  signal: AbortSignal,
): Omit<FileAccess, 'readAll'> {
  return {
    stat: async (path) => {
      const request = createStatTaskFileRequest({ taskId, path });
      return required((await agent.statTaskFile(request, { signal })).file);
    },
    read: async (path) => {
      const request = createReadTaskFilesRequest({ taskId, path });
      const responses = agent.readTaskFiles(request, { signal })[Symbol.asyncIterator]();
      const first = await responses.next();
      const stat = required(first.done === true ? undefined : first.value.file);
      return { stat, archive: dataOf(responses) };
    },
    write: async (request, archive) => {
      const start = createWriteTaskFilesStart({ taskId, ...request });
      await sendArchive(
        agent.writeTaskFiles({ signal }),
        createWriteTaskFilesRequest({ start }),
        archive,
        (data) => createWriteTaskFilesRequest({ data }),
      );
    },
  };
}
