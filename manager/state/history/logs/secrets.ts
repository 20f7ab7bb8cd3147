/** Hides the secrets of a stack's services. A client knows only those that its own files have. */
import { Mask } from '#lib/text/mask';
import type { ReadTx } from '#manager/state/store/types';
import type { Task, TaskSpec } from '#proto/gen/swarm';
import { stackOf } from '#proto/model/access/roles';
import { maskableText } from '#proto/model/secrets/maskable';
import { servicesOf } from '../deployments.ts';

/** Other secrets stay out, because a mask would confirm a guess of a user who cannot mount them. */
function maskOf(view: ReadTx, stack: string, task?: Task): Mask {
  const services = stack === '' ? [] : servicesOf(view, stack);
  const specs: (TaskSpec | undefined)[] = [
    task?.spec,
    ...services.flatMap(({ spec, previousSpec }) => [spec?.task, previousSpec?.task]),
  ];
  const ids = specs.flatMap((spec) => spec?.container?.secrets ?? []).map((one) => one.secretId);
  return new Mask(
    [...new Set(ids)].map((id) => maskableText(view.secret.get(id))),
    [stack, ...services.map(({ spec }) => spec?.annotations?.name ?? '')],
  );
}

export function withoutSecrets(view: ReadTx, stack: string, text: string): string {
  return maskOf(view, stack).apply(text);
}

/** Undefined if a secret of the task is gone, or has not reached this manager yet. */
export function maskOfTask(view: ReadTx, task: Task): Mask | undefined {
  const own = task.spec?.container?.secrets ?? [];
  if (own.some(({ secretId }) => view.secret.get(secretId) === undefined)) return undefined;
  return maskOf(view, stackOf(task.serviceAnnotations), task);
}
