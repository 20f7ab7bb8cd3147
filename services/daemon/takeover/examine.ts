/** Compares what runs in Shoal on this node with what Docker had. Changes nothing. */
import { stat } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type Clock, within } from '#lib/clock';
import { unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { driverKey } from '#machine/volumes/plugins/drivers';
import { dataDirectory } from '#machine/volumes/records';
import type { LocalVolumes } from '#machine/volumes/volumes';
import { deepEqual } from '#model/base/equal';
import { hasFileSystem } from '#model/volumes/driver-options';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { type BothLists, copiesOf } from './containers/copies.ts';
import { type Container, nameOf } from './containers/docker-json.ts';
import { listContainers } from './containers/source.ts';
import type { DockerVolume } from './docker-volumes.ts';
import type { Comparison, ExamineRequest, SavedContainer } from './steps.ts';

/** A port of the own node answers at once; one that leads to another node may lose a packet. */
const connectMsMax = 1_500;
/** On loopback, Docker's proxy accepts each connection, and closes it if nothing listens behind. */
const proxyMs = 300;
const probesMax = 64;
/** The next move shares such a volume. */
export const unsharedText = 'Docker has it, and Shoal does not';

type Api = Pick<Client, 'get' | 'find'>;

export interface ExamineDeps {
  readonly clock: Clock;
  readonly shoal: Api;
  /** Undefined once the Engine is disabled. */
  readonly engine: Api | undefined;
  readonly dockerRoot: string;
  readonly volumes: Pick<LocalVolumes, 'find'>;
  readonly hostname: string;
  /** Addresses of this node. A port may be published on only one of them. */
  readonly addresses: readonly string[];
}

async function inodeOf(directory: string): Promise<string | undefined> {
  const found = await unlessMissing(stat(directory, { bigint: true }));
  return found && `${found.dev}:${found.ino}`;
}

async function volumeProblem(name: string, deps: ExamineDeps): Promise<string> {
  const own = await deps.volumes.find(name);
  const theirs = await deps.engine?.find<DockerVolume>(path`/volumes/${name}`);
  if (theirs !== undefined && theirs.Driver !== 'local') {
    const driver = (await deps.shoal.find<DockerVolume>(path`/volumes/${name}`))?.Driver;
    if (driver === undefined) return unsharedText;
    const isSame = driverKey(driver) === driverKey(theirs.Driver);
    return isSame ? '' : `it has the driver ${driver}, not ${theirs.Driver}`;
  }
  if (own?.damage !== undefined) return own.damage;
  if (own === undefined) return theirs === undefined ? '' : unsharedText;
  const options = theirs?.Options ?? {};
  if (hasFileSystem(own.options) || hasFileSystem(options)) {
    const isSame = theirs === undefined || deepEqual(own.options, options);
    return isSame ? '' : 'it has other options than in Docker';
  }
  const directory = theirs?.Mountpoint ?? join(deps.dockerRoot, 'volumes', name, dataDirectory);
  const [ownInode, inode] = await Promise.all([inodeOf(own.mountpoint), inodeOf(directory)]);
  if (ownInode === undefined) return `its directory ${own.mountpoint} is missing`;
  // A task that is new on this node has created the volume in Shoal.
  if (inode === undefined || inode === ownInode) return '';
  return `its data is in ${own.mountpoint}, not in Docker's ${directory}`;
}

/** Returns why no connection came about; empty if one did. */
async function probe(host: string, port: number, clock: Clock): Promise<string> {
  const socket = connect({ host, port });
  const outcome = new Promise<string>((resolve) => {
    socket.on('connect', () => resolve(''));
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      resolve(code === 'ECONNREFUSED' ? 'connections are refused' : message),
    );
  });
  const firstNews = new Promise<string>((resolve) => {
    socket.on('data', () => resolve(''));
    socket.on('close', () => resolve('connections are closed at once'));
  });
  let problem = await within(clock, connectMsMax, outcome);
  if (problem === '' && host === '127.0.0.1') {
    problem = (await within(clock, proxyMs, firstNews)) ?? '';
  }
  socket.destroy();
  return problem ?? `no answer within ${connectMsMax} ms`;
}

async function portProblem(port: number, { addresses, clock }: ExamineDeps): Promise<string> {
  let first = '';
  for (const address of addresses) {
    const problem = await probe(address, port, clock);
    if (problem === '') return '';
    first ||= problem;
  }
  return first;
}

async function containerProblem(
  saved: SavedContainer,
  lists: BothLists,
  { engine, shoal }: ExamineDeps,
): Promise<string> {
  // Without the Engine, only its name tells a container that Compose has recreated.
  const copy = copiesOf(lists, [saved.id])[0] ?? lists.shoal.find((c) => nameOf(c) === saved.name);
  const found = copy && (await shoal.find<Container>(path`/containers/${copy.Id}/json`));
  if (found === undefined) return 'Shoal does not have it';
  if (!saved.isRunning) return '';
  if (!found.State.Running) return 'it does not run';
  if (found.State.Restarting === true) return 'it has ended and waits for a restart';
  if (found.State.Health?.Status !== 'unhealthy') return '';
  // Docker calls each stopped container unhealthy, but keeps the count of its failed checks.
  const original = await engine?.find<Container>(path`/containers/${saved.id}/json`);
  return (original?.State.Health?.FailingStreak ?? 0) > 0 ? '' : 'it is unhealthy';
}

/** Leaves out ports other than TCP, which give no answer that could be judged. */
export async function examine(request: ExamineRequest, deps: ExamineDeps): Promise<Comparison[]> {
  const limiter = new Limiter(probesMax);
  const compare = async (what: string, problem: () => Promise<string>): Promise<Comparison> => ({
    subject: `${what} on ${deps.hostname}`,
    problem: await limiter.run(problem),
  });
  const list = async (daemon: Api | undefined): Promise<BothLists['docker']> =>
    daemon === undefined || request.containers.length === 0 ? [] : listContainers(daemon);
  const lists = { docker: await list(deps.engine), shoal: await list(deps.shoal) };
  const probed = request.ports.filter(({ port, protocol }) => protocol === 'tcp' && port !== 0);
  return Promise.all([
    ...request.containers.map((saved) =>
      compare(`container ${saved.name}`, () => containerProblem(saved, lists, deps)),
    ),
    ...request.volumes.map((name) => compare(`volume ${name}`, () => volumeProblem(name, deps))),
    ...[...new Set(probed.map(({ port }) => port))].map((port) =>
      compare(`port ${port}/tcp`, () => portProblem(port, deps)),
    ),
  ]);
}
