/**
 * The control service as a viewer or operator has it. The checks see the decoded messages with
 * resolved ids, exactly as the leader will. A method that is not listed here is for admins.
 */

import type { Service as RpcService } from '#lib/rpc/service';
import type { CallOptions } from '#lib/rpc/types';
import { flatMapInTurns } from '#lib/slices';
import { coversStack, hasRole } from '#model/access/roles';
import { isActive } from '#model/base/task-state';
import { isOneOff } from '#model/service/one-off';
import {
  type Cluster,
  ControlService,
  type Node,
  type Task,
  TaskState,
  VolumeRights,
} from '#proto/gen/swarm';
import type { Control } from '../../routes/cluster/control.ts';
import { refusal } from '../refusal.ts';
import { storageFilters } from './backups.ts';
import { ownCopies } from './copies.ts';
import { MaskedSpecs } from './masked-specs.ts';
import { forecastsFor, ownStatus } from './problems.ts';
import { ownRoutes } from './routes.ts';
import { type Labelled, notFound, type Scope } from './scope.ts';
import { seesVolume } from './volumes.ts';
import { writeChecks } from './writes.ts';

type Method = keyof Control;
type Response<M extends Method> = Awaited<ReturnType<Control[M]>>;
type ReadFilters = {
  readonly [M in Method]?: (
    response: Response<M>,
    ...call: Parameters<Control[M]>
  ) => Response<M> | Promise<Response<M>>;
};
type AnyFunctions = Readonly<Record<string, (...args: unknown[]) => unknown>>;

function seen<T extends { readonly id: string }>(
  kind: string,
  object: T | undefined,
  sees: (object: T) => boolean,
): T | undefined {
  if (object === undefined || sees(object)) return object;
  throw notFound(kind, object.id);
}

/** `swarm join-token` prints these, where empty ones would look like a fault. */
const hiddenTokens = { worker: 'ONLY-SHOWN-TO-ADMINS', manager: 'ONLY-SHOWN-TO-ADMINS' };

/** A client with a join token can add a node, and read the secrets of its tasks. */
export function withoutTokens(cluster: Cluster): Cluster {
  return { ...cluster, rootCa: cluster.rootCa && { ...cluster.rootCa, joinTokens: hiddenTokens } };
}

/** The variables of `service run` and `debug` may be passwords, like those of `exec`. */
function withoutOneOffEnv(task: Task): Task {
  const { spec } = task;
  if (spec?.container === undefined || !isOneOff(task)) return task;
  return { ...task, spec: { ...spec, container: { ...spec.container, env: [] } } };
}

function readFilters(scope: Scope): ReadFilters {
  const { owns, seesTask, seesNetwork, seesSecret, seesConfig, user } = scope;
  const shown = ({ description, ...node }: Node): Node => ({
    ...node,
    description: description && {
      ...description,
      volumes: description.volumes.filter(({ name }) => seesVolume(user, name)),
      removedVolumes: description.removedVolumes.filter(({ name }) => seesVolume(user, name)),
    },
  });
  const ofService = async <T>(
    response: T,
    { serviceId }: { readonly serviceId: string },
    options?: CallOptions,
  ): Promise<T> => {
    await scope.service(serviceId, options);
    return response;
  };
  const ofStack = <T>(response: T, { stack }: { readonly stack: string }): T => {
    if (coversStack(user, stack)) return response;
    throw notFound('stack', stack);
  };
  const masked = (): MaskedSpecs => new MaskedSpecs(user, scope.view);
  const withRevisions = <T extends Response<'listServiceRevisions'>>(response: T): T => ({
    ...response,
    revisions: masked().revisions(response.revisions),
  });
  return {
    ...storageFilters(scope),
    getCluster: ({ cluster }) => ({ cluster: cluster && withoutTokens(cluster) }),
    getNode: ({ node }) => ({ node: node && shown(node) }),
    listNodes: ({ nodes }) => ({ nodes: nodes.map(shown) }),
    getService: ({ service }) => ({
      service: seen('service', service && masked().service(service), owns),
    }),
    listServices: async ({ services }) => {
      const specs = masked();
      return {
        services: await flatMapInTurns(services.filter(owns), (one) => [specs.service(one)]),
      };
    },
    // The ids in the request come from a filtered list.
    listServiceStatuses: (response) => response,
    listServiceRevisions: (response, ...call) => ofService(withRevisions(response), ...call),
    listDeployments: (response, request) => ofStack(withRevisions(response), request),
    getDeploymentLog: ofStack,
    listFollowedStacks: (response) => {
      const stacks = response.stacks.filter(({ stack }) => coversStack(user, stack));
      return { stacks, lacks: stacks.length === 0 ? [] : response.lacks };
    },
    listStackCopies: (response) => ownCopies(user, masked(), response),
    getRollbackSpec: ofService,
    getServiceExplanation: ofService,
    getRebalancePlan: ofService,
    listRoutes: (response) => ownRoutes(user, response),
    getStatus: (response) => ownStatus(user, response),
    getForecast: ({ forecasts }) => ({
      forecasts: forecastsFor(forecasts, (stack) => coversStack(user, stack)),
    }),
    getRouteAuthority: (response) => response,
    getTask: ({ task }) => ({
      task: seen('task', task && withoutOneOffEnv(masked().task(task)), seesTask),
    }),
    listTasks: async ({ tasks }) => {
      const specs = masked();
      const shown = (task: Task): Task[] => [withoutOneOffEnv(specs.task(task))];
      return { tasks: await flatMapInTurns(tasks.filter(seesTask), shown) };
    },
    getNetwork: ({ network }) => ({ network: seen('network', network, seesNetwork) }),
    listNetworks: ({ networks }) => ({ networks: networks.filter(seesNetwork) }),
    getSecret: ({ secret }) => ({ secret: seen('secret', secret, seesSecret) }),
    listSecrets: ({ secrets }) => ({ secrets: secrets.filter(seesSecret) }),
    getConfig: ({ config }) => ({ config: seen('config', config, seesConfig) }),
    listConfigs: ({ configs }) => ({ configs: configs.filter(seesConfig) }),
  };
}

/** Not services: `stack deploy --prune` would remove one that has joined the stack unasked. */
const labellingMethods: readonly string[] = ['createSecret', 'createConfig', 'createNetwork'];

export function confinedControl(scope: Scope): Control {
  const filters = readFilters(scope) as AnyFunctions;
  const checks = (hasRole(scope.user, 'operator') ? writeChecks(scope) : {}) as AnyFunctions;
  const call = async (name: string, given: unknown, ...others: unknown[]): Promise<unknown> => {
    const [filter, check] = [filters[name], checks[name]];
    if ((filter ?? check) === undefined) throw refusal(scope.user, `call ${name}`, 'ask an admin');
    const request = labellingMethods.includes(name)
      ? { ...(given as object), spec: scope.withStackLabel(given as Labelled) }
      : given;
    const checked = await check?.(request, ...others);
    const setsSpec = ['createService', 'updateService', 'moveRoutes'].includes(name);
    const sent = setsSpec
      ? { ...(request as object), volumeRights: checked ?? VolumeRights.create() }
      : request;
    const response = await (scope.control as unknown as AnyFunctions)[name]?.(sent, ...others);
    return filter === undefined ? response : filter(response, request, ...others);
  };
  const { methods }: RpcService = ControlService;
  const calls = Object.keys(methods).map((name) => [name, call.bind(undefined, name)]);
  return Object.fromEntries(calls) as Control;
}

/** For routes that choose a task and work inside it: they get no task that the user may not enter. */
export function enteringControl(scope: Scope, control: Control): Control {
  return {
    ...control,
    getTask: async (request, options) => {
      const response = await control.getTask(request, options);
      if (response.task !== undefined) await scope.requireEntry(response.task, options);
      return response;
    },
    listTasks: async (request, options) => {
      const response = await control.listTasks(request, options);
      // The desired state of a job's task is COMPLETE.
      const running = response.tasks.filter(
        ({ desiredState }) => desiredState >= TaskState.RUNNING && isActive(desiredState),
      );
      const keyOf = (task: Task): string => JSON.stringify([task.serviceId, task.spec]);
      // Replicas mostly share one spec object, which may be too large to print for each of them.
      const samples = [...new Map(running.map((task) => [task.spec, task])).values()];
      const distinct = new Map(
        await flatMapInTurns(samples, (task) => [[keyOf(task), task] as const]),
      );
      for (const task of distinct.values()) await scope.requireEntry(task, options);
      for (const task of running) scope.requireVerifiedVolumes(task);
      return response;
    },
  };
}
