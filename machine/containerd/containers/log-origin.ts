/** Looks up what log drivers tell about a container. */
import { unlessMissing } from '#lib/errors';
import type { LogOrigin } from '#model/logging/log-origin';
import { type Connection, callOptions } from '../../containerd-client/connection.ts';
import { imageLabel, parseRecord } from './record.ts';
import { baseSpecOf } from './store-run-spec.ts';

interface SpecWithEnvironment {
  readonly process?: { readonly env?: readonly string[] };
}

/**
 * With the variables of the image, but without those from secrets: log options could print them.
 * Returns undefined if there is no such container.
 */
export async function findLogOrigin(
  id: string,
  { clients }: Connection,
  hostname: string,
): Promise<LogOrigin | undefined> {
  const found = await unlessMissing(clients.containers.get({ id }, callOptions));
  const container = found?.container;
  const record = container && parseRecord(container);
  if (container === undefined || record === undefined) return undefined;
  const { request, commandLine, createdAt } = record;
  const spec = JSON.parse(baseSpecOf(container) || '{}') as SpecWithEnvironment;
  const env = (spec.process?.env ?? []).map((entry): [string, string] => {
    const [, name = '', value = ''] = /^([^=]*)=?(.*)$/s.exec(entry) ?? [];
    return [name, value];
  });
  return {
    containerId: id,
    name: request.name,
    imageId: container.labels[imageLabel] ?? '',
    imageName: request.imageText ?? request.image,
    command: commandLine,
    createdAt,
    env: Object.fromEntries(env),
    labels: request.labels,
    hostname,
  };
}
