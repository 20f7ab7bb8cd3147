/** `/shoal/v1/volumes/{name}`: inspects, saves, restores and removes a volume of any node. */

import { isShoalError, ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import type { VolumeArchives } from '#machine/volumes/volume-archives';
import { hostnameOf } from '#model/node/basics';
import { reportedVolume } from '#model/volumes/report';
import {
  type AgentService,
  createBackupVolumeRequest,
  createRemoveNodeVolumeRequest,
  createRestoreVolumeRequest,
} from '#proto/gen/shoal';
import type { Node } from '#proto/gen/swarm';
import type { VolumeJson } from '#services/shared/api-types/node';
import { withoutCommands } from '../../access/confine/masked-specs.ts';
import { seesVolume } from '../../access/confine/volumes.ts';
import { type Answer, empty, fileStream, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { controlDeadlineMs } from '../../limits.ts';
import { sendArchive } from '../../tasks/send-archive.ts';
import { listNodes } from '../cluster/control.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { withUpload } from '../upload.ts';
import { describeVolume } from './volume-facts.ts';
import { nodeOfVolume } from './volume-lookup.ts';
import { removeVolume } from './volume-removal.ts';

/** In the answer: lines to show to the user, percent-encoded. */
const noteHeader = 'shoal-note';

type Archives = Pick<VolumeArchives, 'backup' | 'restore'>;

function archivesOf({ backend }: RouteDeps, node: Node | undefined): Archives {
  return node === undefined ? backend.volumeArchives : remoteArchives(backend.agentOf(node.id));
}

/** Says so if a restore creates a second volume of this name: the user may have meant the first. */
async function notesOnSecondCopy(
  { backend }: RouteDeps,
  request: ApiRequest,
  node: Node | undefined,
): Promise<string[]> {
  if (node === undefined) return [];
  const name = request.param('name');
  const owners = (await listNodes(backend.swarm.control(), request)).filter((one) =>
    reportedVolume(one, name),
  );
  if (owners.length === 0 || owners.some(({ id }) => id === node.id)) return [];
  return [
    `${name} is a new volume on ${request.text('node')}. The volume of that name on ` +
      `${owners.map(hostnameOf).join(', ')} has not changed`,
  ];
}

function remoteArchives(agent: Client<typeof AgentService>): Archives {
  return {
    backup: (name, signal) => agent.backupVolume(createBackupVolumeRequest({ name }), { signal }),
    restore: async (wanted, archive, signal) => {
      const { notes } = await sendArchive(
        agent.restoreVolume({ signal }),
        createRestoreVolumeRequest(wanted),
        archive,
        (data) => createRestoreVolumeRequest({ data }),
      );
      return notes;
    },
  };
}

async function backup(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const name = request.param('name');
  const node = await nodeOfVolume(deps, request, 'read');
  const parts = archivesOf(deps, node).backup(name, request.signal)[Symbol.asyncIterator]();
  let next = await parts.next();
  const isFound = node !== undefined && request.text('node') === '';
  const notes = isFound ? [`volume ${name} is on node ${hostnameOf(node)}`] : [];
  for (; next.done !== true && next.value.data.length === 0; next = await parts.next()) {
    notes.push(next.value.note);
  }
  if (notes.length > 0) {
    request.answerHeaders.set(noteHeader, encodeURIComponent(notes.join('\n')));
  }
  const chunks = async function* (): AsyncGenerator<Uint8Array> {
    try {
      for (; next.done !== true; next = await parts.next()) {
        const { data, note } = next.value;
        if (data.length > 0) yield data;
        else deps.log.info('backup of a volume', { volume: name, note });
      }
    } catch (error) {
      // The client only sees that the connection ends early.
      if (isShoalError(error) && !request.signal.aborted) {
        deps.log.warn('backup of a volume failed', { volume: name, reason: error.message });
      }
      throw error;
    } finally {
      await parts.return?.(undefined);
    }
  };
  return fileStream(chunks(), 'application/x-tar');
}

async function restore(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const [force, allowsUsers] = [request.flag('force'), request.flag('in-use')];
  const wanted = { name: request.param('name'), force, allowsUsers };
  return withUpload(request, async (archive) => {
    const node = await nodeOfVolume(deps, request, 'write');
    const notes = await notesOnSecondCopy(deps, request, node);
    const own = await archivesOf(deps, node).restore(wanted, archive, request.signal);
    return json({ Notes: [...own, ...notes] });
  });
}

/** Only admins see the options, and what a plugin says: both may have the password of a share. */
async function inspect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, user } = deps;
  const name = request.param('name');
  const node = await nodeOfVolume(deps, request, 'read');
  if (node === undefined) return json(await describeVolume(backend, name));
  const missing = new ShoalError('not_found', `get ${name}: no such volume`);
  if (user !== undefined && !seesVolume(user, name)) throw missing;
  const answer = await backend
    .agentOf(node.id)
    .inspectVolume({ name }, { signal: request.signal, deadlineMs: controlDeadlineMs });
  if (answer.json === '') throw missing;
  const volume: VolumeJson = JSON.parse(answer.json);
  const Labels = user && volume.Labels && withoutCommands(user, volume.Labels);
  const hidden = { Labels, Options: null, ...(volume.Driver !== 'local' && { Status: undefined }) };
  const place = { NodeID: node.id, Hostname: hostnameOf(node) };
  return json({ ...volume, ...(deps.confinement && hidden), ...place });
}

async function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { signal } = request;
  const wanted = { name: request.param('name'), force: request.flag('force') };
  const node = await nodeOfVolume(deps, request, 'remove');
  if (node === undefined) await removeVolume(deps.backend, wanted, signal);
  else {
    await deps.backend
      .agentOf(node.id)
      .removeVolume(createRemoveNodeVolumeRequest(wanted), { signal });
  }
  return empty(204);
}

const pattern = '/shoal/v1/volumes/{name}/archive';

export const volumeArchiveRoutes: Routes = [
  route('GET', '/shoal/v1/volumes/{name}', inspect, {
    role: 'viewer',
    description: 'Describes a volume of `node`, or of the only node that has one of that name.',
  }),
  route('DELETE', '/shoal/v1/volumes/{name}', remove, {
    role: 'admin',
    action: 'remove a volume',
    description: 'Removes a volume of any node.',
  }),
  route('GET', pattern, backup, {
    role: 'admin',
    action: 'download a volume',
    description: "Returns a volume's files as a tar archive.",
  }),
  route('PUT', pattern, restore, {
    role: 'admin',
    action: 'restore a volume',
    description:
      "Restores a volume's files from a tar archive. Replacing files needs `force`, and also `in-use` while containers run with them.",
  }),
];
