/**
 * Hides secrets and passwords from viewers in the commands, checks and variables of specs. Operators
 * send specs back, and can read the values inside a task anyway.
 */
import type { Mask } from '#lib/text/mask';
import type { ContainerInfo } from '#machine/runtime/types';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { hiddenVariablesIn } from '#model/secrets/decrypted';
import { commandLabels, StackMasks } from '#model/secrets/mask';
import { sourceServiceId } from '#model/service/one-off';
import {
  ContainerSpec,
  HealthConfig,
  type Service,
  type ServiceSpec,
  type StackCopyStatus,
  type Task,
  type TaskSpec,
  type UserSpec,
} from '#proto/gen/swarm';

type Labels = Readonly<Record<string, string>>;

interface Hidden {
  readonly mask: Mask;
  /** Earlier revisions and tasks may have plain values of the variables that are secret now. */
  readonly variables: ReadonlySet<string>;
}

function secretVariablesOf(specs: readonly (ServiceSpec | undefined)[]): Set<string> {
  return new Set(specs.flatMap((spec) => [...hiddenVariablesIn(spec?.annotations?.labels).keys()]));
}

function maskedWords(words: readonly string[], { mask }: Hidden): string[] {
  return words.map((word) => mask.apply(word));
}

function maskedEnv(env: readonly string[], { mask, variables }: Hidden): string[] {
  return env.map((entry) => {
    const [name = ''] = entry.split('=', 1);
    return variables.has(name) ? `${name}=***` : name + mask.apply(entry.slice(name.length));
  });
}

function maskedLabels(labels: Labels, { mask }: Hidden): Labels {
  const entries = Object.entries(labels).map(([name, value]) => [
    name,
    commandLabels.includes(name) ? mask.apply(value) : value,
  ]);
  return Object.fromEntries(entries);
}

/** Volumes and the events of containers repeat these labels, apart from the spec that has the mask. */
export function withoutCommands({ role }: Pick<UserSpec, 'role'>, labels: Labels): Labels {
  const names = role === 'viewer' ? commandLabels.filter((name) => name in labels) : [];
  return { ...labels, ...Object.fromEntries(names.map((name) => [name, '***'])) };
}

/** The fields that specs and containers have in common. */
function maskedProgram(
  { command, args, env, labels }: Pick<ContainerSpec, 'command' | 'args' | 'env' | 'labels'>,
  hidden: Hidden,
) {
  return {
    command: maskedWords(command, hidden),
    args: maskedWords(args, hidden),
    env: maskedEnv(env, hidden),
    labels: maskedLabels(labels, hidden),
  };
}

function maskedTask(spec: TaskSpec | undefined, hidden: Hidden): TaskSpec | undefined {
  if (spec?.container === undefined) return spec;
  const { healthcheck, mounts } = spec.container;
  const container = {
    ...spec.container,
    ...maskedProgram(spec.container, hidden),
    healthcheck: healthcheck && { ...healthcheck, test: maskedWords(healthcheck.test, hidden) },
    mounts: mounts.map(({ volumeOptions: options, ...mount }) => ({
      ...mount,
      volumeOptions: options && { ...options, labels: maskedLabels(options.labels, hidden) },
    })),
  };
  return { ...spec, container };
}

/** Serves one answer. A worker has no `view`, and knows neither the stack nor the present spec. */
export class MaskedSpecs {
  readonly #isViewer: boolean;
  readonly #view: ReadTx | undefined;
  readonly #masks: StackMasks;

  constructor({ role }: UserSpec, view: ReadTx | undefined) {
    this.#isViewer = role === 'viewer';
    this.#view = view;
    this.#masks = new StackMasks(view);
  }

  service(service: Service): Service {
    if (!this.#isViewer) return service;
    const { spec, previousSpec, earlierRevision: earlier } = service;
    const variables = secretVariablesOf([spec]);
    return {
      ...service,
      spec: this.#spec(spec, new Set()),
      previousSpec: this.#spec(previousSpec, variables),
      earlierRevision: earlier && { ...earlier, spec: this.#spec(earlier.spec, variables) },
    };
  }

  revisions<T extends { readonly spec: ServiceSpec | undefined }>(all: readonly T[]): readonly T[] {
    if (!this.#isViewer) return all;
    const variables = secretVariablesOf(all.map(({ spec }) => spec));
    return all.map((revision) => ({ ...revision, spec: this.#spec(revision.spec, variables) }));
  }

  task(task: Task): Task {
    return this.#isViewer ? { ...task, spec: maskedTask(task.spec, this.#hiddenOf(task)) } : task;
  }

  /** `task` is undefined for a container outside services. */
  container(container: ContainerInfo, task: Task | undefined): ContainerInfo {
    if (!this.#isViewer) return container;
    const { request, labels, commandLine } = container;
    const { healthcheck } = request;
    const hidden = this.#hiddenIn(container, task);
    return {
      ...container,
      labels: maskedLabels(labels, hidden),
      commandLine: maskedWords(commandLine, hidden),
      request: {
        ...request,
        ...maskedProgram(request, hidden),
        ...(healthcheck && {
          healthcheck: { ...healthcheck, test: maskedWords(healthcheck.test, hidden) },
        }),
      },
    };
  }

  copy(status: StackCopyStatus): StackCopyStatus {
    if (!this.#isViewer || status.loads.length === 0) return status;
    const mask = this.#masks.of(status.copy?.stack ?? '');
    const loads = status.loads.map((one) => ({ ...one, loadCommand: mask.apply(one.loadCommand) }));
    return { ...status, loads };
  }

  /** The rows of `ps`, which have the commands of the processes. */
  processes(
    rows: readonly (readonly string[])[],
    task: Task | undefined,
    container?: ContainerInfo,
  ): readonly (readonly string[])[] {
    if (!this.#isViewer) return rows;
    const hidden = container ? this.#hiddenIn(container, task) : this.#hiddenOf(task);
    return rows.map((fields) => maskedWords(fields, hidden));
  }

  #spec(spec: ServiceSpec | undefined, variables: Hidden['variables']): ServiceSpec | undefined {
    if (spec === undefined) return undefined;
    const { annotations, task } = spec;
    const mask = this.#masks.of(stackOf(annotations), annotations?.name, [task?.container]);
    return { ...spec, task: maskedTask(task, { mask, variables }) };
  }

  #hiddenOf(task: Task | undefined, more?: ContainerSpec): Hidden {
    const { serviceAnnotations: annotations, spec } = task ?? {};
    const service = task && this.#view?.service.get(sourceServiceId(task));
    return {
      mask: this.#masks.of(stackOf(annotations), annotations?.name, [spec?.container, more]),
      variables: secretVariablesOf([service?.spec]),
    };
  }

  #hiddenIn({ image, request, commandLine }: ContainerInfo, task: Task | undefined): Hidden {
    const healthcheck = HealthConfig.create({ test: request.healthcheck?.test ?? [] });
    const own = ContainerSpec.create({ image, env: request.env, args: commandLine, healthcheck });
    return this.#hiddenOf(task, own);
  }
}
