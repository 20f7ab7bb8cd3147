/** Hides stored secrets in output. A client knows only those that its own files have. */
import { Mask, secretTextsOf } from '#lib/text/mask';
import { passwordsAmong } from '#lib/text/password';
import type { Secret, Service, Task } from '#proto/gen/swarm';
import { stackOf } from '../access/roles.ts';
import { carriedPathLabel } from '../files/carried.ts';

interface View {
  readonly secret: { get(id: string): Secret | undefined };
  readonly service: { all(): readonly Service[] };
}

/** Larger ones are no passwords or keys, and would cost time for each piece of the output. */
const secretBytesMax = 32 * 1024;

export function maskableTexts(secret: Secret | undefined): string[] {
  const { annotations, data = new Uint8Array() } = secret?.spec ?? {};
  const isKey = data.length <= secretBytesMax && !annotations?.labels[carriedPathLabel];
  return isKey ? secretTextsOf(data) : [];
}

function passwordsOf(task: Task | undefined): string[] {
  const { env = [], image = '' } = task?.spec?.container ?? {};
  const variables = env.map((entry) => {
    const [name = ''] = entry.split('=', 1);
    return [name, entry.slice(name.length + 1)] as const;
  });
  return passwordsAmong(variables, [image]);
}

/** Other secrets stay out, because a mask would confirm a guess of a user who cannot mount them. */
function maskOf(view: View, stack: string, task?: Task): Mask {
  const services = view.service
    .all()
    .filter(({ spec }) => stack !== '' && stackOf(spec?.annotations) === stack);
  const specs = services.flatMap(({ spec, previousSpec }) => [spec?.task, previousSpec?.task]);
  const references = [task?.spec, ...specs].flatMap((spec) => spec?.container?.secrets ?? []);
  const ids = new Set(references.map(({ secretId }) => secretId));
  const names = [task?.serviceAnnotations, ...services.map(({ spec }) => spec?.annotations)];
  return new Mask(
    [...[...ids].flatMap((id) => maskableTexts(view.secret.get(id))), ...passwordsOf(task)],
    [stack, ...names.map((annotations) => annotations?.name ?? '')],
  );
}

export function withoutSecrets(view: View, stack: string, text: string): string {
  return maskOf(view, stack).apply(text);
}

/** Undefined if a secret of the task is gone, or has not reached this manager yet. */
export function maskOfTask(view: View, task: Task): Mask | undefined {
  const own = task.spec?.container?.secrets ?? [];
  if (own.some(({ secretId }) => view.secret.get(secretId) === undefined)) return undefined;
  return maskOf(view, stackOf(task.serviceAnnotations), task);
}
