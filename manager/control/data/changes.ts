/** What secrets and configs have in common: services refer to them, and only their labels change. */

import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { validateLabels } from '#model/base/validate';
import { refusedAs } from '#model/reasons/refusals';
import type { Annotations, Driver } from '#proto/gen/swarm';
import { refuseUsedInDocker } from '../takeover/refusals.ts';

export type DataKind = 'secret' | 'config';

/** The part that the specs of both kinds have in common. */
export interface DataSpec {
  readonly annotations: Annotations | undefined;
  readonly data: Uint8Array;
  readonly templating: Driver | undefined;
}

/**
 * Returns the stored spec with the labels of the new one. Throws `invalid_argument` if the new spec
 * has another name or other data: tasks that run would not see the change.
 */
export function withNewLabels<T extends DataSpec>(stored: T, next: DataSpec | undefined): T {
  const isSame =
    next?.annotations?.name === stored.annotations?.name &&
    (next?.data.length === 0 || Buffer.compare(next?.data ?? stored.data, stored.data) === 0);
  if (!isSame || stored.annotations === undefined) {
    throw new ShoalError('invalid_argument', 'only updates to Labels are allowed', {
      details: refusedAs('other-data'),
    });
  }
  const labels = next?.annotations?.labels ?? {};
  validateLabels('Labels', labels);
  return { ...stored, annotations: { ...stored.annotations, labels } };
}

/** Throws `invalid_argument`, as in Swarm, if the spec of a service refers to the object. */
export function refuseUsed(
  view: ReadTx,
  kind: DataKind,
  { id, spec }: { readonly id: string; readonly spec?: DataSpec | undefined },
): void {
  const users = view.service.where(kind, id);
  refuseUsedInDocker(kind, { id, spec }, users);
  const names = users.map((service) => service.spec?.annotations?.name ?? service.id).sort();
  if (names.length === 0) return;
  const services = names.length === 1 ? 'service' : 'services';
  const name = spec?.annotations?.name ?? id;
  throw new ShoalError(
    'invalid_argument',
    `${kind} '${name}' is in use by the following ${services}: ${names.join(', ')}`,
  );
}
