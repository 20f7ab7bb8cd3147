/**
 * The daemon as a viewer or operator has it. The routes run unchanged on it, so their lists,
 * look-ups by name and error messages know only what the user may see.
 */

import { ShoalError } from '#lib/errors';
import type { ExecRequest } from '#machine/containers/execs';
import type { ContainerInfo } from '#machine/runtime/types';
import type { PluginVolume } from '#machine/volumes/plugins/requests';
import type { Change } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { taskIdLabel } from '#model/base/task-name';
import { isOneOff } from '#model/service/one-off';
import type { Task, UserSpec } from '#proto/gen/swarm';
import type { Backend, Swarm, VolumeInfo } from '../../backend.ts';
import { type Control, localView } from '../../routes/cluster/control.ts';
import { refusal } from '../refusal.ts';
import { confinedArchive } from './archive.ts';
import { withoutTokens } from './control.ts';
import { MaskedSpecs, withoutCommands } from './masked-specs.ts';
import { notFound, type Scope } from './scope.ts';
import { seesVolume } from './volumes.ts';

/** Who created each exec, with the rights of that time. */
const execOwners = new WeakMap<ExecRequest, UserSpec>();

/** Like a spread, but also for instances of classes. */
export function replacing<T extends object>(original: T, replaced: Partial<T>): T {
  return new Proxy(original, {
    get: (_, key) => {
      if (Object.hasOwn(replaced, key)) return Reflect.get(replaced, key);
      const value: unknown = Reflect.get(original, key);
      return typeof value === 'function' ? value.bind(original) : value;
    },
  });
}

/** The task decides, because the stack label of a container is whatever its spec says. */
export function taskOf(backend: Backend, { id, labels }: ContainerInfo): Task | undefined {
  if (backend.agentStatus(id).standalone !== undefined) return undefined;
  return backend.tasks().find((task) => task.id === labels[taskIdLabel]);
}

function confinedSwarm(swarm: Swarm, scope: Scope, control: Control): Swarm {
  const sees = (change: Change): boolean => {
    if (change.table === 'task') return scope.seesTask(change.object);
    return change.table === 'service' ? scope.owns(change.object) : change.table === 'node';
  };
  return replacing(swarm, {
    control: () => {
      // Throws at once on a worker, as the routes expect.
      swarm.control();
      return control;
    },
    watch: (listener) =>
      swarm.watch(({ version, changes }) => listener({ version, changes: changes.filter(sees) })),
    cluster: () => {
      const cluster = swarm.cluster();
      return cluster && withoutTokens(cluster);
    },
  });
}

function confinedContainers(backend: Backend, scope: Scope): Backend['containers'] {
  const { containers } = backend;
  const { user } = scope;
  const sees = (container: ContainerInfo): boolean => {
    const task = taskOf(backend, container);
    return task === undefined ? scope.isWholeSwarm : scope.seesTask(task);
  };
  const masked = (): MaskedSpecs => new MaskedSpecs(user, localView(backend.swarm));
  const shown = (specs: MaskedSpecs, whole: ContainerInfo): ContainerInfo => {
    const task = taskOf(backend, whole);
    const container = specs.container(whole, task);
    // Hides the variables of one-off tasks. A container whose task is gone may have been one.
    const hidesEnv = task === undefined ? taskIdLabel in whole.labels : isOneOff(task);
    return hidesEnv ? { ...container, request: { ...container.request, env: [] } } : container;
  };
  return replacing(containers, {
    list: async () => {
      const all = await containers.list();
      const specs = masked();
      return all.filter(sees).map((container) => shown(specs, container));
    },
    inspect: async (id) => {
      const container = await containers.inspect(id);
      return container && sees(container) ? shown(masked(), container) : undefined;
    },
    processes: async (id, psArgs) => {
      const container = await containers.inspect(id);
      if (container === undefined) throw notFound('container', id);
      const listing = await containers.processes(id, psArgs);
      const task = taskOf(backend, container);
      return { ...listing, processes: masked().processes(listing.processes, task, container) };
    },
    execs: replacing(containers.execs, {
      create: (place, request, startElsewhere) => {
        if (request.isPrivileged) throw refusal(user, 'run a privileged command', 'ask an admin');
        execOwners.set(request, user);
        return containers.execs.create(place, request, startElsewhere);
      },
      get: (id) => {
        const exec = containers.execs.get(id);
        if (deepEqual(execOwners.get(exec.request), user)) return exec;
        throw new ShoalError('not_found', `No such exec instance: ${id}`);
      },
    }),
  });
}

type Agent = ReturnType<Backend['agentOf']>;

function confinedAgent(agent: Agent, scope: Scope): Agent {
  return {
    ...agent,
    listTaskProcesses: async (request, options) => {
      const { task } = await scope.control.getTask({ taskId: request.taskId }, options);
      const listing = await agent.listTaskProcesses(request, options);
      const rows = listing.processes.map(({ fields }) => fields);
      const shown = new MaskedSpecs(scope.user, scope.view).processes(rows, task);
      return { ...listing, processes: shown.map((fields) => ({ fields })) };
    },
  };
}

/** The options of a network share may hold its password. */
function withoutOptions<T extends Pick<VolumeInfo, 'options'>>(volume: T): T {
  return { ...volume, options: {} };
}

type PluginVolumes = NonNullable<Backend['pluginVolumes']>;

/** What a plugin says about a volume may quote its options. */
function confinedPluginVolumes(volumes: PluginVolumes, user: Scope['user']): PluginVolumes {
  const shown = ({ status: _, ...volume }: PluginVolume): PluginVolume => withoutOptions(volume);
  return replacing(volumes, {
    list: async () => {
      const all = await volumes.list();
      return {
        ...all,
        volumes: all.volumes.filter(({ name }) => seesVolume(user, name)).map(shown),
      };
    },
    inspect: async (name) => {
      const volume = seesVolume(user, name) ? await volumes.inspect(name) : undefined;
      return volume && shown(volume);
    },
  });
}

export function confinedBackend(backend: Backend, scope: Scope, control: Control): Backend {
  const { user } = scope;
  const shown = <T extends Pick<VolumeInfo, 'options' | 'labels'>>(volume: T): T => ({
    ...withoutOptions(volume),
    labels: withoutCommands(user, volume.labels),
  });
  const refuseBridges = (): never => {
    throw refusal(user, "change a node's bridge networks", 'use --driver overlay');
  };
  return replacing(backend, {
    containers: confinedContainers(backend, scope),
    agentOf: (nodeId) => confinedAgent(backend.agentOf(nodeId), scope),
    archive: backend.archive && replacing(backend.archive, confinedArchive(backend.archive, scope)),
    swarm: confinedSwarm(backend.swarm, scope, control),
    bridges: replacing(backend.bridges, {
      list: () => (scope.isWholeSwarm ? backend.bridges.list() : []),
      find: (target) => (scope.isWholeSwarm ? backend.bridges.find(target) : undefined),
      create: refuseBridges,
      remove: refuseBridges,
    }),
    volumes: async () =>
      (await backend.volumes()).filter(({ name }) => seesVolume(user, name)).map(shown),
    localVolumes: replacing(backend.localVolumes, {
      inspect: async (name) => {
        if (seesVolume(user, name)) return shown(await backend.localVolumes.inspect(name));
        throw new ShoalError('not_found', `get ${name}: no such volume`);
      },
    }),
    pluginVolumes: backend.pluginVolumes && confinedPluginVolumes(backend.pluginVolumes, user),
    networks: {
      verifications: async (id, signal) => {
        const response = await backend.networks.verifications(id, signal);
        const seen = new Set(
          scope.view.network
            .all()
            .filter(scope.seesNetwork)
            .map((each) => each.id),
        );
        return {
          ...response,
          nodes: response.nodes.filter(({ networkId }) => seen.has(networkId)),
        };
      },
    },
  });
}
