/**
 * Warns before a deployment changes a variable whose line in an env file has not changed. That
 * happens when a file that was read as written is now read in Compose's format: after an upgrade
 * from 0.2.0, or when its entry or another of its lines was edited. The value may be the password
 * of a database.
 */
import type { ServiceJson } from '#services/api-types/cluster';
import { noFindings, remark, warningsOf } from '#services/compose/document/findings';
import type { Loaded } from '#services/compose/load';
import { fullName } from '#services/compose/specs/scope';
import type { DeployContext } from '../context.ts';
import { stackFilter } from './objects.ts';

function warningFor(service: string): string {
  return (
    `gets another value in the service ${service}, which has the value as it is written. ` +
    "The file is now read in Compose's format, with quotes, comments and variables. " +
    'To keep the old value, name the file as {path: FILE, format: raw} and deploy again'
  );
}

export async function warnOfReinterpreted(
  context: DeployContext,
  stack: string,
  { interpreted }: Loaded,
): Promise<void> {
  if ([...interpreted.values()].every((lines) => lines.length === 0)) return;
  const services = await context.client().list<ServiceJson>('/services', [stackFilter(stack)]);
  const findings = noFindings();
  for (const [key, lines] of interpreted) {
    const { Spec } =
      services.find((one) => one.Spec.Name === fullName(stack, 'services', key)) ?? {};
    if (Spec === undefined) continue;
    const running = new Set(Spec.TaskTemplate.ContainerSpec?.Env);
    for (const { place, value } of lines) {
      if (running.has(`${place.key}=${value}`)) remark(findings, place, warningFor(Spec.Name));
    }
  }
  for (const warning of warningsOf(findings)) context.note(`${warning}\n`);
}
