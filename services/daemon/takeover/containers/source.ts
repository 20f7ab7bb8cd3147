/** Reads stand-alone containers from an Engine, with their networks and images. Changes nothing. */
import { stat } from 'node:fs/promises';
import { unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { isSocketPath } from '#machine/volumes/node-paths';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import type { Container, ContainerSummary, Network } from './docker-json.ts';
import { blocks, type Note } from './findings.ts';
import type { DockerImage, Source } from './translate.ts';

/** The calls that the steps make to either daemon. */
export type Api = Pick<Client, 'get' | 'find' | 'post' | 'delete'>;

/** More requests at once make no daemon faster. */
export const requestsAtOnce = 16;

export function listContainers(daemon: Pick<Api, 'get'>): Promise<ContainerSummary[]> {
  return daemon.get<ContainerSummary[]>('/containers/json', { all: true });
}

/** Leaves out the containers that do not exist. */
export async function inspectAll(daemon: Api, ids: readonly string[]): Promise<Container[]> {
  const limiter = new Limiter(requestsAtOnce);
  const found = await Promise.all(
    ids.map((id) => limiter.run(() => daemon.find<Container>(path`/containers/${id}/json`))),
  );
  return found.filter((container) => container !== undefined);
}

export async function readContainers(engine: Api, ids: readonly string[]): Promise<Source> {
  const [containers, networks] = await Promise.all([
    inspectAll(engine, ids),
    engine.get<Network[]>('/networks'),
  ]);
  const images = new Map<string, DockerImage>();
  const limiter = new Limiter(requestsAtOnce);
  await Promise.all(
    [...new Set(containers.map(({ Image }) => Image))].map(async (id) => {
      const image = await limiter.run(() => engine.find<DockerImage>(path`/images/${id}/json`));
      if (image !== undefined) images.set(id, image);
    }),
  );
  return { containers, networks, images };
}

/** `--mount` needs its source at each creation, also that of a stopped container. */
export async function missingPathNotes({ HostConfig: host }: Container): Promise<Note[]> {
  const notes: Note[] = [];
  for (const { Type, Source: source = '', BindOptions: options } of host.Mounts ?? []) {
    const isCreated = (options as { CreateMountpoint?: boolean } | undefined)?.CreateMountpoint;
    if (Type !== 'bind' || isCreated === true || isSocketPath(source)) continue;
    if (await unlessMissing(stat(source), 'ENOTDIR')) continue;
    notes.push(blocks(`it mounts ${source}, which does not exist`, 'Create that, or remove it.'));
  }
  return notes;
}
