/**
 * Changes the limits of a container: those of its processes at once, and those in its record, from
 * which later runs start.
 */
import { ShoalError } from '#lib/errors';
import { createContainer } from '#proto/gen/containerd/containers';
import { Status } from '#proto/gen/containerd/task-types';
import { callOptions } from '../../containerd-client/connection.ts';
import { runcRefusal } from '../../containerd-client/errors.ts';
import { jsonAny, textOf, typeUrls } from '../../containerd-client/values.ts';
import { renderResourceChange, renderResources } from '../../oci/limits.ts';
import type { OciSpec } from '../../oci/oci.ts';
import { specJson } from '../../oci/spec.ts';
import type { ResourceRequest } from '../../runtime/types.ts';
import type { ContainersDeps } from './deps.ts';
import { parseStored, recordExtension, renderExtension } from './record.ts';
import type { RecordStore } from './record-store.ts';

/** Errors: not_found, invalid_argument, failed_precondition with the reason of the runtime. */
export async function updateContainer(
  id: string,
  resources: ResourceRequest,
  { connection, info }: Pick<ContainersDeps, 'connection' | 'info'>,
  records: RecordStore,
): Promise<void> {
  const { containers, tasks } = connection.clients;
  const { request } = await records.get(id);
  const limits = renderResources(resources, info);
  const task = await records.task(id);
  if (task !== undefined && task.status !== Status.STOPPED) {
    const change = renderResourceChange(renderResources(request.resources, info), limits);
    const message = {
      containerId: id,
      resources: jsonAny(typeUrls.resources, JSON.stringify(change)),
      annotations: {},
    };
    try {
      await tasks.update(message, callOptions);
    } catch (error) {
      throw runcRefusal(error, `the limits of container ${request.name} cannot be changed: `);
    }
  }
  const { container } = await containers.get({ id }, callOptions);
  const stored = container && parseStored(container);
  if (container === undefined || stored === undefined) {
    throw new ShoalError('not_found', `No such container: ${id}`);
  }
  const spec = JSON.parse(textOf(container.spec)) as OciSpec;
  const linux = { ...spec.linux, resources: limits };
  const changed = createContainer({
    id,
    spec: jsonAny(typeUrls.spec, specJson({ ...spec, linux })),
    extensions: renderExtension({ ...stored, request: { ...stored.request, resources } }),
  });
  await records.update(changed, ['spec', `extensions.${recordExtension}`]);
}
