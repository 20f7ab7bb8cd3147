/** The part of the cluster that one viewer or operator sees and may change. */
import { ShoalError, unlessMissing } from '#lib/errors';
import type { CallOptions } from '#lib/rpc/types';
import { mapInBatches } from '#lib/slices';
import type { ReadTx } from '#manager/state/store/types';
import { grantedSinceMs } from '#model/access/grants';
import { coversStack, sharedNames, stackLabel, stackOf, stackOfName } from '#model/access/roles';
import { msOfTimestamp } from '#model/base/time';
import { aboutField } from '#model/base/validate';
import { isPredefined, predefinedLabel } from '#model/network/network';
import { isOneOff, sourceServiceId } from '#model/service/one-off';
import {
  type Annotations,
  type GetConfigRequest,
  GetNetworkRequest,
  type GetSecretRequest,
  GetServiceRequest,
  type Network,
  type Service,
  type ServiceSpec,
  type Task,
  type UserSpec,
  type VolumeRights,
} from '#proto/gen/swarm';
import type { Swarm } from '../../backend.ts';
import type { Control } from '../../routes/cluster/control.ts';
import { refusal } from '../refusal.ts';
import { fallbackObjections, routeSecretObjections } from './routes.ts';
import { labelObjections } from './service-labels.ts';
import {
  type Facts,
  mayUse,
  nodeObjections,
  objectedField,
  onlyScalesOrRestarts,
  taskObjections,
  usernsObjections,
} from './service-spec.ts';
import { taskCountObjections } from './task-count.ts';
import { unverifiedVolumes } from './volumes.ts';

export interface Labelled {
  readonly spec: { readonly annotations: Annotations | undefined } | undefined;
}

/** Objects outside the scope look as if they did not exist. */
export function notFound(kind: string, id: string): ShoalError {
  return new ShoalError('not_found', `${kind} ${id} not found`);
}

/** Leaves out objects that do not exist: no task can get their data. */
async function annotationsOf<T>(
  references: readonly T[],
  read: (reference: T) => Promise<Labelled | undefined>,
): Promise<Annotations[]> {
  const found = await mapInBatches(references, (reference) => unlessMissing(read(reference)));
  return found.flatMap((object) => object?.spec?.annotations ?? []);
}

function entryAction(task: Task): string {
  const name = task.serviceAnnotations?.name;
  return isOneOff(task) ? `start this container for ${name}` : `enter the tasks of ${name}`;
}

type TaskPart = Pick<ServiceSpec, 'task' | 'annotations' | 'networks'>;

export class Scope {
  readonly user: UserSpec;
  readonly #swarm: Swarm;
  readonly #nodePorts: readonly number[];

  constructor(user: UserSpec, swarm: Swarm, nodePorts: readonly number[]) {
    this.user = user;
    this.#swarm = swarm;
    this.#nodePorts = nodePorts;
  }

  /** Without any limits. */
  get control(): Control {
    return this.#swarm.control();
  }

  get view(): ReadTx {
    return this.#swarm.localStore().view;
  }

  get isWholeSwarm(): boolean {
    return this.user.stacks.length === 0;
  }

  readonly owns = ({ spec }: Labelled): boolean =>
    coversStack(this.user, stackOf(spec?.annotations));
  readonly seesSecret = ({ spec }: Labelled): boolean =>
    mayUse(this.user, 'secret', spec?.annotations);
  readonly seesConfig = ({ spec }: Labelled): boolean =>
    mayUse(this.user, 'config', spec?.annotations);

  readonly seesNetwork = (network: Network): boolean =>
    isPredefined(network) ||
    network.spec?.ingress === true ||
    mayUse(this.user, 'network', network.spec?.annotations);

  /** A task follows its service to another stack, although it keeps the old labels. */
  readonly seesTask = (task: Task): boolean => {
    if (this.isWholeSwarm) return true;
    const service = this.view.service.get(sourceServiceId(task));
    if (service !== undefined) return this.owns(service);
    return this.hadStack(stackOf(task.serviceAnnotations), msOfTimestamp(task.meta?.createdAt));
  };

  /** For what a removed service has left behind: its stack's name may have been another team's. */
  hadStack(stack: string, timeMs: number): boolean {
    return timeMs >= grantedSinceMs(this.view, this.user, stack);
  }

  /** Throws `not_found` unless the service is in the user's stacks. */
  async service(serviceId: string, options?: CallOptions): Promise<Service> {
    const { service } = await this.control.getService(
      GetServiceRequest.create({ serviceId }),
      options,
    );
    if (service === undefined || !this.owns(service)) throw notFound('service', serviceId);
    return service;
  }

  /** Throws `permission_denied` unless these labels put the object into the user's stacks. */
  requireOwn(action: string, annotations: Annotations | undefined): void {
    if (coversStack(this.user, stackOf(annotations))) return;
    const reason = `it is outside the user's stacks: it needs the label ${stackLabel}=${this.user.stacks.join(' or ')}`;
    throw refusal(this.user, `${action} ${annotations?.name}`, reason);
  }

  /** Labels a new object that has no stack, if its name begins with a stack of the user. */
  withStackLabel({ spec }: Labelled): Labelled['spec'] {
    const annotations = spec?.annotations;
    if (annotations === undefined || stackOf(annotations) !== '') return spec;
    const stack = stackOfName(this.user, annotations.name);
    if (stack === undefined) return spec;
    const labels = { ...annotations.labels, [stackLabel]: stack };
    return { ...spec, annotations: { ...annotations, labels } };
  }

  /** Names are unique in the swarm, so a user must not take those that other stacks look for. */
  requireCreatable(kind: string, annotations: Annotations | undefined): void {
    this.requireOwn(`create ${kind}`, annotations);
    const { name = '', labels = {} } = annotations ?? {};
    const action = `create ${kind} ${name}`;
    if (Object.hasOwn(labels, predefinedLabel)) {
      throw refusal(this.user, action, `the label ${predefinedLabel} is the swarm's own`);
    }
    const prefix = `${stackOf(annotations)}_`;
    if (this.isWholeSwarm || name.startsWith(prefix)) return;
    throw refusal(this.user, action, `its name must begin with ${prefix}`);
  }

  async objections(spec: TaskPart, options?: CallOptions): Promise<readonly string[]> {
    return taskObjections(spec.task, await this.#factsOf(spec, options));
  }

  /** Asks the leader for the objects, because a deployment has created them a moment ago. */
  async #factsOf({ task, annotations, networks }: TaskPart, options?: CallOptions): Promise<Facts> {
    const { control } = this;
    const { secrets = [], configs = [] } = task?.container ?? {};
    const attached = await Promise.all(
      [...networks, ...(task?.networks ?? [])].map(({ target }) =>
        control.getNetwork(GetNetworkRequest.create({ networkId: target }), options),
      ),
    );
    const secret = async ({ secretId }: GetSecretRequest): Promise<Labelled | undefined> =>
      (await control.getSecret({ secretId }, options)).secret;
    const config = async ({ configId }: GetConfigRequest): Promise<Labelled | undefined> =>
      (await control.getConfig({ configId }, options)).config;
    return {
      user: this.user,
      service: annotations,
      networks: attached.flatMap(({ network }) => network ?? []),
      secrets: await annotationsOf(secrets, secret),
      configs: await annotationsOf(configs, config),
      view: this.view,
    };
  }

  /**
   * Throws `permission_denied` unless the user may give a service this spec. Returns what the leader
   * must know so that the nodes can check its volumes.
   */
  async requireSpec(
    spec: ServiceSpec,
    before: ServiceSpec | undefined,
    options?: CallOptions,
  ): Promise<VolumeRights> {
    const shared = sharedNames(this.user, 'volume');
    const action = `${before ? 'update' : 'create'} service ${spec.annotations?.name}`;
    this.refuseUse(action, taskCountObjections(spec, before));
    if (before === undefined) this.requireCreatable('service', spec.annotations);
    else if (onlyScalesOrRestarts(spec, before)) return { shared, keepsSpec: true };
    else this.requireOwn('update service', spec.annotations);
    const facts = await this.#factsOf(spec, options);
    const objections = [
      ...taskObjections(spec.task, facts),
      ...nodeObjections(spec, before, this.#nodePorts),
      ...usernsObjections(spec, before, this.view),
      ...labelObjections({ user: this.user, spec, before, view: this.view }),
      ...(await routeSecretObjections(
        { user: this.user, spec, before, control: this.control, view: this.view },
        options,
      )),
    ];
    if (objections.length > 0) {
      aboutField(objectedField(spec.task, facts), () => this.refuseUse(action, objections));
    }
    return { shared, keepsSpec: false };
  }

  /** A command in a task has all that the task has. */
  async requireEntry(task: Task, options?: CallOptions): Promise<void> {
    const service = { task: task.spec, annotations: task.serviceAnnotations, networks: [] };
    this.refuseUse(entryAction(task), [
      ...(await this.objections(service, options)),
      ...fallbackObjections(this.view.service.get(sourceServiceId(task))?.spec),
    ]);
    this.requireVerifiedVolumes(task);
  }

  /** The part of `requireEntry` that depends on the task's node. */
  requireVerifiedVolumes(task: Task): void {
    const node = this.view.node.get(task.nodeId);
    this.refuseUse(entryAction(task), unverifiedVolumes(this.user, task, node));
  }

  refuseUse(action: string, objections: readonly string[]): void {
    if (objections.length === 0) return;
    throw refusal(this.user, action, `it uses ${objections.join(' and ')}; ask an admin`);
  }
}
