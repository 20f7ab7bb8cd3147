/** `/shoal/v1/volumes/{name}`: saves, restores and removes a volume of any node. */

import { isShoalError, ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import type { VolumeArchives } from '#machine/volumes/volume-archives';
import {
  type AgentService,
  createBackupVolumeRequest,
  createRemoveNodeVolumeRequest,
  createRestoreVolumeRequest,
} from '#proto/gen/shoal';
import { type Answer, empty, fileStream, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { sendArchive } from '../../tasks/send-archive.ts';
import { listNodes } from '../cluster/control.ts';
import { resolveNode } from '../cluster/resolve.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { withUpload } from '../upload.ts';
import { removeVolume } from './volume-removal.ts';

/** In the answer: lines to show to the user, percent-encoded. */
const noteHeader = 'shoal-note';
const thisNode = 'self';

type Archives = Pick<VolumeArchives, 'backup' | 'restore'>;

/** The agent of the node in the query; undefined for this node. */
async function agentOf(
  { backend }: RouteDeps,
  request: ApiRequest,
): Promise<Client<typeof AgentService> | undefined> {
  const node = request.text('node');
  if (node === '') await refuseForeign({ backend }, request);
  if (node === '' || node === thisNode) return undefined;
  const { id } = await resolveNode(backend.swarm.control(), request, node);
  return backend.agentOf(id);
}

async function archivesOf(deps: RouteDeps, request: ApiRequest): Promise<Archives> {
  const agent = await agentOf(deps, request);
  return agent === undefined ? deps.backend.volumeArchives : remoteArchives(agent);
}

/** The names of the nodes that have the volume, by their ids. */
async function ownersOf(
  { backend }: Pick<RouteDeps, 'backend'>,
  request: ApiRequest,
): Promise<Map<string, string>> {
  const name = request.param('name');
  const owners = (await listNodes(backend.swarm.control(), request)).filter(({ description }) =>
    description?.volumes.some((volume) => volume.name === name),
  );
  return new Map(owners.map(({ id, description }) => [id, description?.hostname || id]));
}

/** Says so if a restore creates a second volume of this name: the user may have meant the first. */
async function notesOnSecondCopy(deps: RouteDeps, request: ApiRequest): Promise<string[]> {
  const node = request.text('node');
  if (node === '' || node === thisNode) return [];
  const owners = await ownersOf(deps, request);
  const { id } = await resolveNode(deps.backend.swarm.control(), request, node);
  if (owners.size === 0 || owners.has(id)) return [];
  return [
    `${request.param('name')} is a new volume on ${node}. The volume of that name on ` +
      `${[...owners.values()].join(', ')} has not changed`,
  ];
}

/** Throws `not_found` if only other nodes have the volume: the client probably means one of them. */
async function refuseForeign({ backend }: Pick<RouteDeps, 'backend'>, request: ApiRequest) {
  if (!backend.swarm.membership().controlAvailable) return;
  const name = request.param('name');
  if ((await backend.volumes()).some((volume) => volume.name === name)) return;
  if ((await backend.pluginVolumes?.inspect(name)) !== undefined) return;
  const owners = [...(await ownersOf({ backend }, request)).values()];
  const [first] = owners;
  if (first === undefined) return;
  throw new ShoalError(
    'not_found',
    `volume ${name} is on ${owners.join(', ')}: add --node ${first}, or --node ${thisNode} for ` +
      'this node',
  );
}

function remoteArchives(agent: Client<typeof AgentService>): Archives {
  return {
    backup: (name, signal) => agent.backupVolume(createBackupVolumeRequest({ name }), { signal }),
    restore: async ({ name, force }, archive, signal) => {
      const { notes } = await sendArchive(
        agent.restoreVolume({ signal }),
        createRestoreVolumeRequest({ name, force }),
        archive,
        (data) => createRestoreVolumeRequest({ data }),
      );
      return notes;
    },
  };
}

async function backup(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const name = request.param('name');
  const archives = await archivesOf(deps, request);
  const parts = archives.backup(name, request.signal)[Symbol.asyncIterator]();
  let next = await parts.next();
  const notes: string[] = [];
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
  const archives = await archivesOf(deps, request);
  const wanted = { name: request.param('name'), force: request.flag('force') };
  const notes = await notesOnSecondCopy(deps, request);
  return withUpload(request, async (archive) =>
    json({ Notes: [...(await archives.restore(wanted, archive, request.signal)), ...notes] }),
  );
}

async function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { signal } = request;
  const wanted = { name: request.param('name'), force: request.flag('force') };
  const agent = await agentOf(deps, request);
  if (agent === undefined) {
    await removeVolume(deps.backend, wanted, signal);
    return empty(204);
  }
  try {
    await agent.removeVolume(createRemoveNodeVolumeRequest(wanted), { signal });
  } catch (error) {
    if (!isShoalError(error, 'unimplemented')) throw error;
    throw new ShoalError(
      'failed_precondition',
      `cannot remove volume ${wanted.name}: node ${request.text('node')} or the leader runs an ` +
        'older version. Upgrade it, or run "shoal volume rm" on that node',
    );
  }
  return empty(204);
}

const pattern = '/shoal/v1/volumes/{name}/archive';

export const volumeArchiveRoutes: Routes = [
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
    description: "Restores a volume's files from a tar archive.",
  }),
];
