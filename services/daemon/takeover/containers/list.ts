/** Lists the stand-alone containers of an Engine, and what their move would change. */
import { type Clock, systemClock } from '#lib/clock';
import type { Client } from '#services/shared/client/client';
import type { Finding } from '../finding.ts';
import type { PublishedPort, StandaloneContainer } from '../steps.ts';
import {
  type Container,
  composeLabels,
  isTask,
  nameOf,
  stopTimeoutMsOf,
  volumesOf,
} from './docker-json.ts';
import { containerNotes, differs } from './findings.ts';
import { attachmentsOf, isLocal, localNetworksOf } from './networks.ts';
import { type Api, listContainers, missingPathNotes, readContainers } from './source.ts';
import { needsOf, type Source } from './translate.ts';
import { writtenFileNotes } from './written-files.ts';

/** The ids of networks of one node have 64 digits. */
const swarmIdPattern = /^[a-z0-9]{25}$/;

/** The fixed ports that the container holds now. */
function portsOf({ State, HostConfig: host }: Container): PublishedPort[] {
  const publishes = State.Running && !['host', 'none'].includes(host.NetworkMode);
  return Object.entries((publishes && host.PortBindings) || {}).flatMap(([target, bindings]) => {
    const protocol = target.split('/')[1] ?? 'tcp';
    const ports = new Set(bindings?.map(({ HostPort }) => Number(HostPort)));
    return [...ports]
      .filter((port) => port > 0)
      .map((port) => ({ port, protocol, mode: 'host' as const }));
  });
}

function entryOf(container: Container, source: Source): StandaloneContainer {
  const ids = attachmentsOf(container, source.networks).map(
    ({ network, endpoint }) => network?.Id ?? endpoint.NetworkID ?? '',
  );
  return {
    id: container.Id,
    name: nameOf(container),
    isRunning: container.State.Running,
    project: container.Config.Labels?.[composeLabels.project] ?? '',
    image: container.Config.Image,
    imageId: container.Image,
    volumes: volumesOf(container),
    swarmNetworks: ids.filter((id) => swarmIdPattern.test(id)),
    localNetworks: localNetworksOf([container], source.networks).map(({ Name }) => Name),
    needs: needsOf(container, source).map(({ Id }) => Id),
    ports: portsOf(container),
    stopTimeoutMs: stopTimeoutMsOf(container),
  };
}

function unusedNetworkFindings({ containers, networks }: Source, node: string): Finding[] {
  const used = new Set(localNetworksOf(containers, networks));
  const note = differs(
    'no container uses it, so it does not move',
    'Create it in Shoal if you need it.',
  );
  // A network with the driver `null` holds settings for a network of the swarm.
  return networks
    .filter((network) => isLocal(network) && !used.has(network) && network.Driver !== 'null')
    .map(({ Name }) => ({ ...note, Kind: 'network', Name, Node: node }));
}

export async function listStandalone(
  engine: Api & Pick<Client, 'connect'>,
  clock: Clock = systemClock,
): Promise<{ containers: StandaloneContainer[]; findings: Finding[] }> {
  const [all, { Name: node, DockerRootDir }] = await Promise.all([
    listContainers(engine),
    engine.get<{ Name: string; DockerRootDir: string }>('/info'),
  ]);
  const ids = all
    .filter((each) => !isTask(each) && !['removing', 'dead'].includes(each.State))
    .sort((a, b) => nameOf(a).localeCompare(nameOf(b)))
    .map(({ Id }) => Id);
  const source = await readContainers(engine, ids);
  const written = await writtenFileNotes(engine, source.containers, clock);
  const findings: Finding[] = [];
  for (const container of source.containers) {
    const notes = [
      ...containerNotes(container, source, DockerRootDir),
      ...(await missingPathNotes(container)),
      ...(written.get(container.Id) ?? []),
    ];
    const name = nameOf(container);
    findings.push(
      ...notes.map((note) => ({ ...note, Kind: 'container' as const, Name: name, Node: node })),
    );
  }
  return {
    containers: source.containers.map((container) => entryOf(container, source)),
    findings: [...findings, ...unusedNetworkFindings(source, node)],
  };
}
