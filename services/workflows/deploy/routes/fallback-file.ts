/** What the stack file of a fallback needs, and the refusal of a file that lacks it. Pure. */
import { ShoalError } from '#lib/errors';
import { settings } from '#model/settings/table';
import type { PortJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { proxyProtocolOf } from './traefik.ts';

export const fallbackLabel = settings.routeFallback.name;

export function isFallbackSpec({ Labels }: ServiceSpecJson): boolean {
  return ![undefined, 'false'].includes(Labels?.[fallbackLabel]?.trim().toLowerCase());
}

export function isEdgePort({ Protocol, PublishedPort }: PortJson): boolean {
  return Protocol === 'tcp' && (PublishedPort === 80 || PublishedPort === 443);
}

/** `spec` is that of a fallback. */
export function stackFileAdvice(spec: ServiceSpecJson): string {
  const { args, env } = proxyProtocolOf(spec.TaskTemplate.ContainerSpec);
  const list = (key: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [`${key}:`, ...items.map((item) => `  - ${item}`)];
  const lines = [
    ...list('command', args),
    ...list('environment', env),
    ...['deploy:', '  labels:', `    ${fallbackLabel}: "${spec.Labels?.[fallbackLabel]}"`],
  ];
  const head = `In the stack file, remove the TCP ports 80 and 443 of ${spec.Name}, and add:`;
  return [head, ...lines.map((line) => `    ${line}`)].join('\n');
}

/** Throws if `next` looks like the file from before `route fallback`, or lacks a part of it. */
export function refuseFileWithoutFallback(before: ServiceSpecJson, next: ServiceSpecJson): void {
  if (!isFallbackSpec(before)) return;
  const hasProtocol = ({ TaskTemplate }: ServiceSpecJson): boolean =>
    Object.values(proxyProtocolOf(TaskTemplate.ContainerSpec)).flat().length > 0;
  // The value `false` says that the user means to end the fallback.
  const isLacking = isFallbackSpec(next)
    ? next.EndpointSpec?.Ports?.some(isEdgePort) || (hasProtocol(before) && !hasProtocol(next))
    : next.Labels?.[fallbackLabel] === undefined;
  if (!isLacking) return;
  throw new ShoalError(
    'failed_precondition',
    'it is the fallback of the routes, and the file lacks the settings for that.\n' +
      `${stackFileAdvice(before)}\nTo end the fallback instead, set that label to "false".`,
    { details: { field: `Labels.${fallbackLabel}` } },
  );
}
