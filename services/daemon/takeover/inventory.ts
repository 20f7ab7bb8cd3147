/** Reads what the Docker Engine of a node has beside the objects of the swarm. Changes nothing. */

import { isNodeLocal } from '#model/volumes/data-mounts';
import { volumeOptionsProblem } from '#model/volumes/driver-options';
import type { InfoJson } from '#services/shared/api-types/node';
import type { Client } from '#services/shared/client/client';
import type { Network } from './containers/docker-json.ts';
import { listStandalone } from './containers/list.ts';
import { listContainers } from './containers/source.ts';
import { optionFindings } from './daemon-json/engine-options.ts';
import { type DockerVolume, listVolumes } from './docker-volumes.ts';
import type { Finding } from './finding.ts';
import { blocks, differs } from './findings.ts';
import { jobFindings, thisHost } from './host/jobs.ts';
import { type ImageJson, referencesOf } from './images.ts';
import { type DockerPlugin, isVolumePlugin, listPlugins } from './plugins.ts';
import { runningTasksOf } from './replicas.ts';
import type { DockerImage, DockerTask, DockerTasks, Inventory, NetworkSettings } from './steps.ts';

function settingsOf({ Name, Options, IPAM }: Network): NetworkSettings {
  const pools = (IPAM?.Config ?? []).map(({ Subnet = '', IPRange = '', Gateway = '' }) => ({
    subnet: Subnet,
    range: IPRange,
    gateway: Gateway,
  }));
  return { name: Name, options: Options ?? {}, pools };
}

function volumeFindings({ Name: name, Driver, Options }: DockerVolume): Finding[] {
  const about = { kind: 'volume', name } as const;
  if (Driver !== 'local') return [];
  const problem = volumeOptionsProblem(Options ?? {});
  if (problem !== undefined) {
    const remedy = 'Create it again with the options type, device and o';
    return [blocks(about, `Shoal refuses its options: ${problem}`, remedy)];
  }
  if (Options?.size === undefined) return [];
  const remedy = 'Watch its size, or give it a file system of its own';
  return [differs(about, 'Shoal ignores its option size', remedy)];
}

/** An image may declare volumes, which the service's spec does not show. */
function anonymousFindings(tasks: readonly DockerTask[]): Finding[] {
  return [...Map.groupBy(tasks, ({ service }) => service)].flatMap(([name, own]) => {
    const about = { kind: 'service', name } as const;
    const volumes = own.flatMap((task) => task.volumes);
    return [...Map.groupBy(volumes, ({ canKeep }) => canKeep)].map(([canKeep, some]): Finding => {
      const paths = [...new Set(some.map(({ target }) => target))].join(', ');
      if (canKeep) {
        const problem = `Its anonymous volume at ${paths} moves under a new name, but as in Docker, a later task may start with an empty one`;
        return differs(about, problem, 'If you need the data, run the command that `move` prints');
      }
      const problem = `Its anonymous volume at ${paths} has a driver, options or a second container, so it cannot move, and Docker may delete it`;
      const remedy =
        'Copy the data to a named volume and mount that, or move with --discard-anonymous-volumes';
      return { ...differs(about, problem, remedy, 'data'), DeletesVolume: true };
    });
  });
}

function nodeFindings(
  name: string,
  plugins: readonly DockerPlugin[],
  warnings: readonly string[],
): Finding[] {
  const ofPlugins = plugins
    .filter(({ Enabled }) => Enabled)
    .map((plugin): Finding => {
      const { Name } = plugin;
      if (isVolumePlugin(plugin)) {
        const problem = `Shoal runs its own copy of the plugin ${Name}, with the settings and files that it has at the start`;
        const remedy = 'Make later changes of the plugin in both systems';
        return differs({ kind: 'node', name }, problem, remedy);
      }
      const problem = `Shoal does not run the plugin ${Name}`;
      const remedy = `Replace what it does, then run "docker plugin disable ${Name}"`;
      return differs({ kind: 'node', name }, problem, remedy);
    });
  const ofWarnings = warnings.map((warning): Finding => {
    const problem = `Docker cannot list all its volumes: ${warning}`;
    return blocks({ kind: 'node', name }, problem, 'Repair or remove the plugin');
  });
  return [...ofPlugins, ...ofWarnings];
}

async function listImages(engine: Pick<Client, 'get'>): Promise<DockerImage[]> {
  const images = await engine.get<readonly ImageJson[]>('/images/json');
  return images.map((image) => ({
    id: image.Id,
    references: referencesOf(image),
    bytes: image.Size,
  }));
}

export async function readDockerTasks(engine: Pick<Client, 'get'>): Promise<DockerTasks> {
  const [containers, images] = await Promise.all([listContainers(engine), listImages(engine)]);
  // Afterwards, so that the list has the volumes of all these containers.
  const { volumes } = await listVolumes(engine);
  return { tasks: runningTasksOf(containers, volumes), images };
}

/** The inventory without stand-alone containers and settings. */
export async function readStorage(
  engine: Pick<Client, 'get'>,
): Promise<Omit<Inventory, 'containers'>> {
  const [info, { volumes, warnings }, containers, images, networks, plugins] = await Promise.all([
    engine.get<InfoJson>('/info'),
    listVolumes(engine),
    listContainers(engine),
    listImages(engine),
    engine.get<readonly Network[]>('/networks'),
    listPlugins(engine),
  ]);
  const tasks = runningTasksOf(containers, volumes);
  return {
    nodeId: info.Swarm?.NodeID ?? '',
    hostname: info.Name,
    engineVersion: info.ServerVersion,
    dataRoot: info.DockerRootDir,
    volumes: volumes.map(({ Name, Driver, Options }) => ({
      name: Name,
      driver: Driver,
      isNodeBound: isNodeLocal(Driver, Options ?? {}),
    })),
    tasks,
    images,
    networkSettings: networks.filter(({ ConfigOnly }) => ConfigOnly).map(settingsOf),
    findings: [
      ...nodeFindings(info.Name, plugins, warnings),
      ...volumes.flatMap(volumeFindings),
      ...anonymousFindings(tasks),
    ],
  };
}

export async function readInventory(engine: Client, host = thisHost): Promise<Inventory> {
  const [storage, standalone, ofSettings] = await Promise.all([
    readStorage(engine),
    listStandalone(engine),
    optionFindings(engine),
  ]);
  const ofJobs = await jobFindings(storage.hostname, host);
  const findings = [...storage.findings, ...standalone.findings, ...ofSettings, ...ofJobs];
  return {
    ...storage,
    containers: standalone.containers,
    findings: findings.map((finding) => ({ ...finding, Node: storage.hostname })),
  };
}
