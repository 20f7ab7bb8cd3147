/** `/volumes`: the volumes of this node, local ones and those of plugins. */

import { isShoalError, ShoalError } from '#lib/errors';
import { filterInTurns } from '#lib/slices';
import { driverKey, MissingPluginError } from '#machine/volumes/plugins/drivers';
import {
  isPluginDriver,
  type PluginVolume,
  type PluginVolumeRequest,
} from '#machine/volumes/plugins/requests';
import { setAsideLabel } from '#machine/volumes/records';
import { containersWith } from '#machine/volumes/volume-users';
import { refusalOf } from '#model/base/validate';
import { refuseUnknownLabels } from '#model/settings/validate';
import { anonymousLabel } from '#model/volumes/report';
import type { Backend, VolumeInfo } from '../../backend.ts';
import { textMap } from '../../convert/values.ts';
import { emitPrune } from '../../events/prune-event.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { readBody } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { isRemoved } from '../prune.ts';
import { describeVolume, type ListedVolume, volumeJson } from './volume-facts.ts';
import { readUsers, removeVolume } from './volume-removal.ts';

const filterKeys = ['dangling', 'driver', 'label', 'name'] as const;
const pruneFilterKeys = ['all', 'label', 'label!'] as const;
/** Since this API version, `prune` keeps volumes with a name unless the filter `all` is given. */
const pruneAnonymousVersion = '1.42';

/** Whether the volume is known to have no options. */
function isPlain({ options, damage }: ListedVolume): boolean {
  return Object.keys(options).length === 0 && damage === undefined;
}

/** The size of a volume; -1 if it is on another file system, whose size says nothing about it. */
export async function volumeBytes(
  { localVolumes }: Backend,
  volume: ListedVolume,
): Promise<number> {
  if (!isPlain(volume)) return -1;
  return localVolumes.bytes({ ...volume, driver: 'local', ownerTaskId: '' });
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const filters = request.filters(filterKeys);
  const dangling = filters.flag('dangling');
  const containers = dangling === undefined ? [] : await backend.containers.list();
  const isNamed = filters.patterns('name');
  const wantsPlugins = filters.allows('driver', isPluginDriver);
  const [local, ofPlugins] = await Promise.all([
    backend.volumes(),
    wantsPlugins ? backend.pluginVolumes?.list() : undefined,
  ]);
  const taken = new Set(local.map(({ name }) => name));
  const volumes = await filterInTurns<ListedVolume>(
    [...local, ...(ofPlugins?.volumes ?? []).filter(({ name }) => !taken.has(name))],
    (volume) =>
      isNamed(volume.name) &&
      filters.allows('driver', (value) => driverKey(volume.driver) === driverKey(value)) &&
      (dangling === undefined ||
        dangling === (containersWith(containers, volume.name).length === 0)) &&
      filters.allowsLabels(volume.labels),
  );
  const warnings = [
    ...volumes.flatMap(({ damage }) => damage ?? []),
    ...(ofPlugins?.warnings ?? []),
  ];
  return json({
    Volumes: volumes.map(volumeJson),
    Warnings: warnings.length === 0 ? null : warnings,
  });
}

async function inspect({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  return json(await describeVolume(backend, request.param('name')));
}

/** Returns undefined if the request is for a local volume. */
async function createInPlugin(
  { pluginVolumes }: Backend,
  wanted: PluginVolumeRequest,
): Promise<PluginVolume | undefined> {
  const { name, driver } = wanted;
  try {
    const volume = await pluginVolumes?.create(wanted);
    if (volume !== undefined || !isPluginDriver(driver)) return volume;
  } catch (error) {
    if (!(error instanceof MissingPluginError && isPluginDriver(driver))) throw error;
  }
  throw new ShoalError(
    'not_found',
    `create ${name}: error looking up volume plugin ${driver}: plugin "${driver}" not found`,
  );
}

async function create({ backend, random }: RouteDeps, request: ApiRequest) {
  const body = await readBody(request);
  const wanted = body.text('Name');
  if (body.has('ClusterVolumeSpec')) {
    const message = 'cluster volumes are not available yet: use volumes of the nodes';
    throw new ShoalError('unimplemented', message);
  }
  // The docker client takes "v:/data" for a path of Windows.
  if (wanted.length === 1) {
    const rule = 'names should be at least two alphanumeric characters';
    const message = `create ${wanted}: volume name is too short, ${rule}`;
    throw new ShoalError('invalid_argument', message);
  }
  const labels = body.get('Labels', textMap, {});
  const options = body.get('DriverOpts', textMap, {});
  const name = wanted === '' ? Buffer.from(random.bytes(32)).toString('hex') : wanted;
  for (const refusal of refusalOf(() => refuseUnknownLabels('volume', labels))) {
    // A script may repeat the request with which an older version created the volume.
    if (!(await backend.volumes()).some((stored) => stored.name === name)) throw refusal;
  }
  const asked = {
    name,
    labels: wanted === '' ? { ...labels, [anonymousLabel]: '' } : labels,
    options,
    ownerTaskId: '',
  };
  const volume =
    (await createInPlugin(backend, { ...asked, driver: body.text('Driver') })) ??
    (await backend.localVolumes.create(asked));
  return json(volumeJson(volume), 201);
}

async function remove({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const wanted = { name: request.param('name'), force: request.flag('force') };
  await removeVolume(backend, wanted, request.signal);
  return empty(204);
}

function isAnonymous({ labels }: VolumeInfo): boolean {
  return Object.hasOwn(labels, anonymousLabel);
}

interface Prunable {
  readonly volumes: readonly VolumeInfo[];
  /** Why other unused volumes stay. */
  readonly warnings: readonly string[];
}

/**
 * A prune removes unused volumes without options: the data of the others is not on this node. A damaged
 * volume stays, because the labels that would protect it are not known. So does one that is shared
 * with Docker, whose containers may use it. Copies that were set aside stay, too, and as
 * in Docker so do the volumes of plugins, and those that replicas need.
 */
async function findPrunable(backend: Backend, request: ApiRequest): Promise<Prunable> {
  const filters = request.filters(pruneFilterKeys);
  const withNamed = filters.flag('all') ?? !request.speaks(pruneAnonymousVersion);
  const chosen = (await backend.volumes()).filter(
    (volume: ListedVolume) =>
      isPlain(volume) &&
      volume.link?.isShared !== true &&
      !Object.hasOwn(volume.labels, setAsideLabel) &&
      (withNamed || isAnonymous(volume)) &&
      filters.allowsLabels(volume.labels),
  );
  const kept = await keptForReplicas(backend, chosen, request.signal);
  const [volumes, warnings]: [VolumeInfo[], string[]] = [[], []];
  for (const volume of chosen) {
    const { name } = volume;
    if ((await readUsers(backend, name)).length > 0) continue;
    if (!kept.names.has(name)) volumes.push(volume);
    else warnings.push(`volume ${name} stays, because ${kept.reason}; "volume rm" removes it`);
  }
  return { volumes, warnings };
}

async function removeAll({ backend, events }: RouteDeps, prunable: Prunable): Promise<Answer> {
  const { volumes, warnings: Warnings } = prunable;
  const VolumesDeleted: string[] = [];
  let SpaceReclaimed = 0;
  for (const volume of volumes) {
    const bytes = await volumeBytes(backend, volume);
    if (!(await pruneOne(backend, volume.name))) continue;
    VolumesDeleted.push(volume.name);
    SpaceReclaimed += bytes;
  }
  emitPrune({ events }, 'volume', SpaceReclaimed);
  return json({ VolumesDeleted, SpaceReclaimed, ...(Warnings.length > 0 && { Warnings }) });
}

async function prune(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return removeAll(deps, await findPrunable(deps.backend, request));
}

async function planPrune({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { volumes } = await findPrunable(backend, request);
  const Names = volumes.filter((volume) => !isAnonymous(volume)).map(({ name }) => name);
  return json({ Names, Anonymous: volumes.length - Names.length });
}

/** A volume may have lost its service since the user has seen the plan. */
async function pruneAgreed(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const agreed = new Set((await readBody(request)).texts('Names'));
  const { volumes, warnings } = await findPrunable(deps.backend, request);
  const chosen = volumes.filter((volume) => isAnonymous(volume) || agreed.has(volume.name));
  return removeAll(deps, { volumes: chosen, warnings });
}

/** Without an answer from the leader, all volumes with a name count. */
async function keptForReplicas(
  backend: Backend,
  volumes: readonly VolumeInfo[],
  signal: AbortSignal,
): Promise<{ readonly names: ReadonlySet<string>; readonly reason: string }> {
  const named = volumes.filter((volume) => !isAnonymous(volume)).map(({ name }) => name);
  try {
    const needed = named.length === 0 ? [] : await backend.findNeededVolumes(named, signal);
    return { names: new Set(needed), reason: 'a service needs it' };
  } catch (error) {
    if (!isShoalError(error) || signal.aborted) throw error;
    return {
      names: new Set(named),
      reason: `the leader has not said whether a service needs it (${error.message})`,
    };
  }
}

/** False if the volume has come into use or was removed in the meantime. */
async function pruneOne(backend: Backend, name: string): Promise<boolean> {
  const users = await readUsers(backend, name);
  return isRemoved(backend.localVolumes.remove(name, users), 'already_exists');
}

export const volumeRoutes: Routes = [
  route('GET', '/volumes', list, { role: 'viewer' }),
  route('POST', '/volumes/create', create, { role: 'admin' }),
  route('POST', '/volumes/prune', prune, { role: 'admin' }),
  route('GET', '/shoal/v1/volume-prune', planPrune, {
    role: 'admin',
    description:
      "Returns the `Names` of this node's volumes that a prune with `filters` would remove, and the number of `Anonymous` ones.",
  }),
  route('POST', '/shoal/v1/volume-prune', pruneAgreed, {
    role: 'admin',
    description:
      "As Docker's prune of volumes, but removes a named volume only if it is in `Names`.",
  }),
  route('GET', '/volumes/{name}', inspect, { role: 'viewer' }),
  route('DELETE', '/volumes/{name}', remove, { role: 'admin' }),
];
