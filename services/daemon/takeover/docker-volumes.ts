/** Volumes as a Docker Engine lists them, with the fields that the steps read. */
import type { Client } from '#services/shared/client/client';
import type { Labels } from './containers/docker-json.ts';

export interface DockerVolume {
  readonly Name: string;
  readonly Driver: string;
  readonly Mountpoint: string;
  readonly Labels?: Labels | null;
  readonly Options?: Labels | null;
  /** Only for a volume of the swarm. */
  readonly ClusterVolume?: unknown;
}

export interface ListedVolumes {
  readonly volumes: readonly DockerVolume[];
  /** One for each driver whose volumes are missing from the list. */
  readonly warnings: readonly string[];
}

/** The volumes of this node, without those of the swarm. */
export async function listVolumes(engine: Pick<Client, 'get'>): Promise<ListedVolumes> {
  const { Volumes, Warnings } = await engine.get<{
    Volumes?: readonly DockerVolume[] | null;
    Warnings?: readonly string[] | null;
  }>('/volumes');
  const volumes = (Volumes ?? []).filter(({ ClusterVolume }) => !ClusterVolume);
  return { volumes, warnings: Warnings ?? [] };
}

/** Engines before 23 give an anonymous volume no label. */
export function isAnonymous(name: string): boolean {
  return /^[0-9a-f]{64}$/.test(name);
}
