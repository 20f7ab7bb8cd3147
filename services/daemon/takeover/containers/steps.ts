/**
 * Moves stand-alone containers between Docker and Shoal. Docker keeps each container stopped, and
 * Shoal gets one with the same id, name and volumes. No step removes a volume.
 */

import { type Clock, systemClock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { settleAll } from '#lib/signal';
import { plainRuntime } from '#model/service/runtimes';
import { runtimeName } from '#model/settings/types/container';
import { path } from '#services/shared/client/api';
import type { Containers, NodeSteps, SavedContainer } from '../steps.ts';
import {
  entryConflicts,
  namesakeConflicts,
  namesakeOf,
  networkCopiesOf,
  returnConflicts,
  type Situation,
} from './conflicts.ts';
import { copiesOf, type Daemons } from './copies.ts';
import { Daemon } from './daemon.ts';
import { type Container, type Network, nameOf, volumesOf } from './docker-json.ts';
import { containerNotes } from './findings.ts';
import { localNetworksOf, networkCreationOf } from './networks.ts';
import { creationOrder, inOrder } from './order.ts';
import { inspectAll, listContainers, missingPathNotes, readContainers } from './source.ts';
import { creationOf, type Source } from './translate.ts';

export type ContainerSteps = Pick<NodeSteps, keyof NodeSteps & `${string}Containers`>;

interface Both {
  readonly docker: Daemon;
  readonly shoal: Daemon;
}

const noRestart: SavedContainer['restartPolicy'] = { Name: 'no', MaximumRetryCount: 0 };

const idsOf = (saved: readonly SavedContainer[]): string[] => saved.map(({ id }) => id);
const runningIdsOf = (saved: readonly SavedContainer[]): ReadonlySet<string> =>
  new Set(idsOf(saved.filter(({ isRunning }) => isRunning)));

function refuse(problems: readonly string[]): void {
  if (problems.length > 0) throw new ShoalError('failed_precondition', problems.join('; '));
}

function readSource(docker: Daemon, ids: readonly string[]): Promise<Source> {
  return docker.call('read the containers', (api) => readContainers(api, ids));
}

async function readSituation(both: Both, ids: readonly string[]): Promise<Situation> {
  // Without the filter, a manager would wait for its leader.
  const query = { filters: '{"scope":{"local":true}}' };
  const [source, docker, shoal, shoalNetworks] = await Promise.all([
    readSource(both.docker, ids),
    both.docker.call('list the containers', listContainers),
    both.shoal.call('list the containers', listContainers),
    both.shoal.call('list the networks', (api) => api.get<Network[]>('/networks', query)),
  ]);
  return { ids, source, docker, shoal, shoalNetworks };
}

async function createNetworks(shoal: Daemon, situation: Situation, dryRun: boolean): Promise<void> {
  const { containers, networks } = situation.source;
  const missing = localNetworksOf(containers, networks).filter((n) => !namesakeOf(n, situation));
  await settleAll(
    missing.map((network) => {
      const options = { body: networkCreationOf(network), query: { dryRun } };
      const purpose = `create network ${network.Name}`;
      return shoal.change(purpose, (api) => api.post('/shoal/v1/takeover/networks', options));
    }),
  );
}

async function refuseBlocked(source: Source): Promise<void> {
  const problems: string[] = [];
  for (const container of source.containers) {
    const notes = [...containerNotes(container, source), ...(await missingPathNotes(container))];
    for (const { Refuses, Text, Remedy } of notes) {
      if (!Refuses) continue;
      problems.push(`container ${nameOf(container)} cannot move: ${Text}. ${Remedy}`);
    }
  }
  refuse(problems);
}

async function refuseMissingRuntimes(shoal: Daemon, { containers }: Source): Promise<void> {
  const runtimeOf = ({ HostConfig }: Container): string =>
    runtimeName.parse(String(HostConfig.Runtime || plainRuntime));
  const special = containers.filter((container) => runtimeOf(container) !== plainRuntime);
  if (special.length === 0) return;
  const { Runtimes } = await shoal.call('list the runtimes', (api) =>
    api.get<{ Runtimes: object }>('/info'),
  );
  const advice = 'see "shoal node inspect --pretty", and "runtimes" in the config file of shoald';
  refuse(
    special
      .filter((each) => !Object.hasOwn(Runtimes, runtimeOf(each)))
      .map((each) => `container ${nameOf(each)} needs the runtime ${runtimeOf(each)}: ${advice}`),
  );
}

/** Rejects for all that would be refused later, because nothing has stopped yet. */
async function describe(both: Both, ids: readonly string[]): Promise<Containers> {
  const situation = await readSituation(both, ids);
  await refuseBlocked(situation.source);
  await refuseMissingRuntimes(both.shoal, situation.source);
  refuse(entryConflicts(situation));
  await createNetworks(both.shoal, situation, true);
  const containers = situation.source.containers.map((container) => ({
    id: container.Id,
    name: nameOf(container),
    isRunning: container.State.Running,
    restartPolicy: container.HostConfig.RestartPolicy,
  }));
  return { containers };
}

async function setPolicy(
  docker: Daemon,
  container: Container,
  RestartPolicy: SavedContainer['restartPolicy'],
): Promise<void> {
  const { Id, HostConfig: host } = container;
  if ((host.RestartPolicy.Name || 'no') === (RestartPolicy.Name || 'no')) return;
  await docker.change(
    `set the restart policy of container ${nameOf(container)}`,
    (api) => api.post(path`/containers/${Id}/update`, { body: { RestartPolicy } }),
    404,
  );
}

/** Docker starts a stopped container with the policy `always` when the Engine starts. */
async function park({ docker }: Both, saved: readonly SavedContainer[]): Promise<void> {
  const source = await readSource(docker, idsOf(saved));
  const doomed = source.containers.filter((c) => c.State.Running && c.HostConfig.AutoRemove);
  refuse(doomed.map((each) => `container ${nameOf(each)} runs with --rm: a stop would delete it`));
  await settleAll(source.containers.map((container) => setPolicy(docker, container, noRestart)));
  await docker.stopAll(source);
}

/** Shoal would create a missing volume, and the container would start without its data. */
async function requireVolumes(shoal: Daemon, { containers }: Source): Promise<void> {
  await settleAll(
    [...new Set(containers.flatMap(volumesOf))].map((name) =>
      shoal.call(`find volume ${name}`, (api) => api.get(path`/volumes/${name}`)),
    ),
  );
}

async function start(both: Both, saved: readonly SavedContainer[]): Promise<void> {
  const situation = await readSituation(both, idsOf(saved));
  const { source, ids } = situation;
  const copies = copiesOf(situation, ids);
  const originalOf = (id: string): Container | undefined =>
    source.containers.find(({ Id }) => Id === id);
  const missing = saved.filter(({ id }) => !copies.some(({ originalId }) => originalId === id));
  refuse([
    ...source.containers
      .filter(({ State }) => State.Running)
      .map((each) => `container ${nameOf(each)} still runs in Docker`),
    ...missing
      .filter(({ id }) => originalOf(id) === undefined)
      .map(({ name }) => `container ${name} was removed in Docker during its move`),
  ]);
  await settleAll([
    requireVolumes(both.shoal, source),
    createNetworks(both.shoal, situation, false),
  ]);
  await inOrder(creationOrder(source), async (id) => {
    const [original, wanted] = [originalOf(id), missing.find((each) => each.id === id)];
    if (original === undefined || wanted === undefined) return;
    const HostConfig = { ...original.HostConfig, RestartPolicy: wanted.restartPolicy };
    const query = { id, name: nameOf(original), image: original.Image };
    const image = await both.shoal.call(`find the image of container ${query.name}`, (api) =>
      api.get<{ Id?: string }>(path`/images/${original.Image}/json`),
    );
    const body = creationOf({ ...original, HostConfig }, source, image.Id);
    await both.shoal.change(`create container ${query.name}`, (api) =>
      api.post('/shoal/v1/takeover/containers', { query, body }),
    );
  });
  // Compose has started, or left stopped, what it has recreated since an interrupted move.
  const present = new Set([...idsOf(missing), ...copies.map(({ Id }) => Id)]);
  await both.shoal.startAll(source, runningIdsOf(saved.filter(({ id }) => present.has(id))));
}

async function remove(both: Both, saved: readonly SavedContainer[]): Promise<void> {
  const { shoal } = both;
  const situation = await readSituation(both, idsOf(saved));
  refuse(returnConflicts(situation));
  const ids = copiesOf(situation, situation.ids).map(({ Id }) => Id);
  const containers = await shoal.call('read the containers', (api) => inspectAll(api, ids));
  await shoal.stopAll({ containers, networks: [], images: new Map() });
  await settleAll(
    containers.map((each) => {
      const target = path`/containers/${each.Id}`;
      const purpose = `remove container ${nameOf(each)}`;
      return shoal.change(purpose, (api) => api.delete(target, { force: true }), 404);
    }),
  );
  await settleAll(
    networkCopiesOf(situation).map(({ Id, Name }) =>
      shoal.change(`remove network ${Name}`, (api) => api.delete(path`/networks/${Id}`), 404),
    ),
  );
}

/** Leaves out a container that was removed in Docker, so that the others can return. */
async function resume(both: Both, saved: readonly SavedContainer[]): Promise<void> {
  const situation = await readSituation(both, idsOf(saved));
  const { source } = situation;
  const running = copiesOf(situation, situation.ids).filter(({ isRunning }) => isRunning);
  refuse([
    ...running.map(({ name }) => `container ${name} still runs in Shoal`),
    ...namesakeConflicts(situation),
  ]);
  const policies = saved.map(async ({ id, restartPolicy }) => {
    const container = source.containers.find(({ Id }) => Id === id);
    if (container !== undefined) await setPolicy(both.docker, container, restartPolicy);
  });
  // A policy that cannot be set must not keep the containers down.
  await settleAll(policies).finally(() => both.docker.startAll(source, runningIdsOf(saved)));
}

/** The caller must not run two steps at once. */
export function containerSteps(deps: Daemons & { readonly clock?: Clock }): ContainerSteps {
  const { engine, shoal, clock = systemClock } = deps;
  const both = {
    docker: new Daemon('Docker', engine, clock),
    shoal: new Daemon('Shoal', shoal, clock),
  };
  const step =
    (work: typeof park) =>
    async ({ containers }: Containers): Promise<void> => {
      if (containers.length > 0) await work(both, containers);
    };
  return {
    describeContainers: async ({ containerIds }) =>
      containerIds.length === 0 ? { containers: [] } : describe(both, containerIds),
    parkContainers: step(park),
    startContainers: step(start),
    removeContainers: step(remove),
    resumeContainers: step(resume),
  };
}
