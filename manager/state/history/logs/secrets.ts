/** Hides the secrets of a stack's services. A client knows only those that its own files have. */
import { masked } from '#lib/text/mask';
import type { ReadTx } from '#manager/state/store/types';
import { carriedPathLabel } from '#proto/model/files/carried';
import { servicesOf } from '../deployments.ts';

/** Larger ones are no passwords or keys, and would cost the leader time for each piece of a log. */
const secretBytesMax = 32 * 1024;

/** Other secrets stay out, because a mask would confirm a guess of a user who cannot mount them. */
export function withoutSecrets(view: ReadTx, stack: string, text: string): string {
  const ids = servicesOf(view, stack)
    .flatMap(({ spec, previousSpec }) => [spec, previousSpec])
    .flatMap((spec) => spec?.task?.container?.secrets ?? [])
    .map(({ secretId }) => secretId);
  const secrets = [...new Set(ids)]
    .flatMap((id) => view.secret.get(id)?.spec ?? [])
    .filter(
      ({ annotations, data }) =>
        data.length <= secretBytesMax && !annotations?.labels[carriedPathLabel],
    );
  return masked(
    text,
    secrets.map(({ data }) => Buffer.from(data).toString()),
    stack,
  );
}
