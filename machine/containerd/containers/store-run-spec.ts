/** Gives containerd the spec for the next run of a container, and keeps that of its creation. */
import { explain } from '#lib/errors';
import { TaskError } from '#model/reasons/task';
import { type Container, createContainer } from '#proto/gen/containerd/containers';
import { type Connection, callOptions } from '../../containerd-client/connection.ts';
import { jsonAny, textOf, typeUrls } from '../../containerd-client/values.ts';
import type { OciSpec } from '../../oci/oci.ts';
import { type RunSpecDeps, resolveRunSpec } from '../../oci/run-spec.ts';
import { specJson } from '../../oci/spec.ts';
import type { ContainerRequest } from '../../runtime/types.ts';
import type { RecordStore } from './record-store.ts';

/** Each run starts from this spec, so that nothing of an earlier run's devices remains. */
const baseExtension = 'shoal.base-spec';

/** The JSON of the spec of the creation. It has no variables from secrets. */
export function baseSpecOf(container: Container | undefined): string {
  return textOf(container?.extensions[baseExtension] ?? container?.spec);
}

/** Errors: failed_precondition, and those of containerd. */
export async function storeRunSpec(
  request: ContainerRequest,
  deps: RunSpecDeps & { readonly connection: Connection; readonly records: RecordStore },
): Promise<void> {
  const { id, name } = request;
  const { containers } = deps.connection.clients;
  const { container: stored } = await containers.get({ id }, callOptions);
  const base = baseSpecOf(stored);
  let spec: OciSpec;
  try {
    spec = await resolveRunSpec(JSON.parse(base) as OciSpec, request, deps);
  } catch (error) {
    const message = `container ${name} cannot be started: ${explain(error)}`;
    throw new TaskError('not-started', 'failed_precondition', message);
  }
  const container = createContainer({
    id,
    spec: jsonAny(typeUrls.spec, specJson(spec)),
    extensions: { [baseExtension]: jsonAny(typeUrls.spec, base) },
  });
  await deps.records.update(container, ['spec', `extensions.${baseExtension}`]);
}
