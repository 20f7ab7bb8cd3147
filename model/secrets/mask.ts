/**
 * Says which values are hidden when the output of a task becomes part of a problem, an alert or a
 * record, and when a viewer reads a spec. Managers and nodes use the same rule on what they know.
 */
import { passwordsInCommand } from '#lib/text/command-passwords';
import { Mask, secretTextsOf } from '#lib/text/mask';
import { passwordsIn, unlessOrdinary } from '#lib/text/password';
import type { ContainerSpec, Secret, Service, Task } from '#proto/gen/swarm';
import { stackOf } from '../access/roles.ts';
import { carriedPathLabel } from '../files/carried.ts';
import { settings } from '../settings/table.ts';

interface View {
  readonly secret: { get(id: string): Secret | undefined };
  readonly service: { all(): readonly Service[] };
}

/** Larger ones are no passwords or keys, and would cost time for each piece of the output. */
const secretBytesMax = 32 * 1024;

/** The labels of containers and mounts whose values are commands or checks. */
export const commandLabels: readonly string[] = [
  settings.healthHttp,
  settings.readyHttp,
  settings.readyCmd,
  settings.primaryHttp,
  settings.primaryCmd,
  settings.backupBefore,
  settings.backupLoad,
].map(({ name }) => name);

function textsOf(secret: Secret | undefined): string[] {
  const { annotations, data = new Uint8Array() } = secret?.spec ?? {};
  const isKey = data.length <= secretBytesMax && !annotations?.labels[carriedPathLabel];
  return isKey ? secretTextsOf(data) : [];
}

/** A variable may also hold options, as `REDIS_ARGS` does. */
function passwordsOf({ env, command, args, healthcheck, labels, mounts }: ContainerSpec): string[] {
  const inVariables = env.flatMap((entry) => {
    const [name = ''] = entry.split('=', 1);
    const value = entry.slice(name.length + 1);
    return [...passwordsIn(name, value), ...passwordsInCommand([value])];
  });
  const scripts = [labels, ...mounts.map(({ volumeOptions }) => volumeOptions?.labels)].flatMap(
    (some) => commandLabels.flatMap((name) => some?.[name] ?? []),
  );
  const commands = [[...command, ...args], healthcheck?.test ?? [], scripts];
  return [...inVariables, ...commands.flatMap((words) => passwordsInCommand(words))];
}

function secretIdsOf({ secrets }: ContainerSpec): string[] {
  return secrets.map(({ secretId }) => secretId);
}

function ordinaryTextsOf({ image, mounts }: ContainerSpec): string[] {
  return [image, ...mounts.flatMap(({ source, target }) => [source, target])];
}

/** Hides the secrets and the passwords of the specs. A value that is part of the `names` stays. */
export function maskOf(
  specs: readonly ContainerSpec[],
  names: readonly string[],
  secretOf: (id: string) => Secret | undefined,
): Mask {
  const secrets = [...new Set(specs.flatMap(secretIdsOf))].flatMap((id) => textsOf(secretOf(id)));
  const passwords = unlessOrdinary(specs.flatMap(passwordsOf), specs.flatMap(ordinaryTextsOf));
  // A mask in place of the word `secret` would give that password away, and garble paths.
  return new Mask([...secrets, ...passwords], ['secret', ...names]);
}

/** The masks of one request. Tasks with the same passwords share one. A worker has no `view`. */
export class StackMasks {
  readonly #view: View | undefined;
  readonly #masks = new Map<string, Mask>();
  #stacks: ReadonlyMap<string, readonly Service[]> | undefined;

  constructor(view: View | undefined) {
    this.#view = view;
  }

  /**
   * Covers the services of the stack, and the `own` specs of the service `name`. Other secrets stay
   * out, because a mask would confirm a guess of a user who cannot mount them.
   */
  of(stack: string, name = '', own: readonly (ContainerSpec | undefined)[] = []): Mask {
    const specs = own.filter((spec) => spec !== undefined);
    const key = JSON.stringify([stack, name, specs.map(secretIdsOf), specs.map(passwordsOf)]);
    return this.#masks.getOrInsertComputed(key, () => {
      const services = stack === '' ? [] : this.#servicesOf(stack);
      const others = services
        .flatMap(({ spec, previousSpec }) => [spec, previousSpec])
        .flatMap((spec) => spec?.task?.container ?? []);
      const names = [stack, name, ...services.map(({ spec }) => spec?.annotations?.name ?? '')];
      return maskOf([...specs, ...others], names, (id) => this.#view?.secret.get(id));
    });
  }

  ofTask({ spec, serviceAnnotations }: Task): Mask {
    return this.of(stackOf(serviceAnnotations), serviceAnnotations?.name, [spec?.container]);
  }

  #servicesOf(stack: string): readonly Service[] {
    this.#stacks ??= Map.groupBy(this.#view?.service.all() ?? [], ({ spec }) =>
      stackOf(spec?.annotations),
    );
    return this.#stacks.get(stack) ?? [];
  }
}

export function withoutSecrets(view: View, stack: string, text: string): string {
  return new StackMasks(view).of(stack).apply(text);
}

/** Undefined if a secret of the task is gone, or has not reached this manager yet. */
export function maskOfTask(view: View, task: Task): Mask | undefined {
  const own = task.spec?.container?.secrets ?? [];
  if (own.some(({ secretId }) => view.secret.get(secretId) === undefined)) return undefined;
  return new StackMasks(view).ofTask(task);
}
