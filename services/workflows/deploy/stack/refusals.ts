/** Says where in the Compose files the cause of a refusal stands, in the terms of those files. */
import { isShoalError, messageOf } from '#lib/errors';
import { allSettings } from '#model/settings/table';
import { ApiError, hasStatus } from '#services/shared/client/api';
import { errorAt } from '#services/shared/compose/document/node';
import type { Loaded } from '#services/shared/compose/load';
import { placeOf, type Subject } from '#services/shared/compose/specs/places';

/** Builds the error for a refusal of an object of the files. `field` is a path in its spec. */
export type Refuse = (subject: Subject, reason: string, field?: string) => Error;

/** The keys for the flags in the daemon's advice, which is written for other commands. */
const keysOfFlags: ReadonlyMap<string, string> = new Map([
  ...allSettings.flatMap(({ name, flag }): [string, string][] =>
    flag === undefined ? [] : [[flag.replace(/ .*/, ''), `the label ${name}`]],
  ),
  ...Object.entries({
    '--attachable': 'attachable',
    '--constraint': 'deploy.placement.constraints',
    '--driver': 'the driver',
    '--env-rm': 'environment:',
    '--force': 'another change',
    '--ip-range': 'ip_range',
    '--ipv6': 'enable_ipv6',
    '--limit-memory': 'deploy.resources.limits.memory',
    '--memory-swap': 'memswap_limit',
    '--network': 'network_mode',
    '--publish-rm': 'the entry of ports for',
    '--replicas-max-per-node': 'deploy.placement.max_replicas_per_node',
    '--secret-env-rm': 'in the label shoal.secret-env',
    '--subnet': 'subnet',
    '--update-order': 'deploy.update_config.order',
    '-o': 'driver_opts',
  }),
]);

/** Writes keys in place of flags. What is in quotes stays: a whole command, or the user's value. */
export function inFileTerms(text: string): string {
  // A label may have its flag beside it.
  return text
    .replace(/(?<=\bshoal\.[\w.-]+) \(--[a-z-]+\)/g, '')
    .replace(
      /"[^"]*"|`[^`]*`|(?<=\s)'[^']*'|(?<=[\s(])--?[a-z][a-z\d-]*/g,
      (found) => keysOfFlags.get(found) ?? found,
    );
}

export function refuserOf(stack: string, loaded: Loaded): Refuse {
  return (subject, reason, field) => {
    const place = placeOf(stack, loaded, subject, field);
    if (place === undefined) return new Error(reason);
    return errorAt({ ...place, path: `${place.path}:` }, reason);
  };
}

/** The daemon has judged the request. Other errors, such as a lost quorum, have no place. */
const refusingStatuses = [400, 403, 404, 409, 422, 501];

function refusalIn(error: unknown): { readonly field?: string | undefined } | undefined {
  if (isShoalError(error)) return error.details;
  if (error instanceof ApiError && error.field !== undefined) return error;
  return hasStatus(error, ...refusingStatuses) ? {} : undefined;
}

function adviceFor(field = ''): string {
  // Only the check of templates adds the name of the variable to the path.
  if (/Env\[\d+\] /.test(field)) return '. To pass {{ to the program, write {{"{{"}}';
  return field === 'Name' ? ': rename it, or the stack' : '';
}

/** Like `attempt`, and adds the place to a refusal. */
export async function attemptOn<T>(
  refuse: Refuse,
  verb: 'create' | 'update',
  subject: Subject,
  act: () => Promise<T>,
): Promise<T> {
  try {
    return await act();
  } catch (cause) {
    const refusal = refusalIn(cause);
    const reason = inFileTerms(messageOf(cause).replace(` (${refusal?.field})`, ''));
    const why = refusal && refuse(subject, reason + adviceFor(refusal.field), refusal.field);
    const what = `${verb} ${subject.kind} ${subject.spec.Name}`;
    throw new Error(`failed to ${what}: ${messageOf(why ?? cause)}`, { cause });
  }
}
