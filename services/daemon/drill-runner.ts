/** Runs the client's part of a drill in the daemon, on a socket of its own that closes with the drill. */

import { mkdir } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import type { DrillRunner } from '#manager/data/copies/drills';
import { systemActor } from '#model/events/actor';
import { UserSpec } from '#proto/gen/swarm';
import type { ApiServer } from './api/api.ts';

const user = UserSpec.create({ name: 'drills', role: 'admin' });

/** Only root can enter `directory`. */
export function drillRunner(directory: string, api: Pick<ApiServer, 'serveDelegate'>): DrillRunner {
  return {
    async run(order, signal) {
      const { unattendedContext } = await import('#services/workflows/context/unattended');
      const { drill } = await import('#services/workflows/copy/drill');
      const socket = `${directory}/${order.stack}.sock`;
      const actor = systemActor('drills');
      const server = await mkdir(directory, { recursive: true, mode: 0o700 })
        .then(() => api.serveDelegate({ socket, groupId: 0, user, actor, signal }))
        .catch((cause: unknown) => {
          throw new ShoalError('unavailable', `the leader cannot listen on ${socket}`, { cause });
        });
      try {
        return await abortable(drill(unattendedContext(socket, signal), order), signal);
      } finally {
        await server.stop();
      }
    },
  };
}
