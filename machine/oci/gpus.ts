/** Decides how a container gets GPUs: as CDI devices, or else from NVIDIA's hook. Pure. */
import { ShoalError } from '#lib/errors';
import type { GpuRequest } from '#model/settings/types/gpus';
import { type CdiCatalog, describeCatalog } from './cdi.ts';
import type { SpecEdits } from './edits.ts';

export const nvidiaHookName = 'nvidia-container-runtime-hook';
const vendors = ['nvidia', 'amd'];

export interface GpuPlan {
  readonly cdiDevices: readonly string[];
  readonly edits: SpecEdits;
}

/** More than any machine has; it bounds the list of indexes. */
const gpusMax = 1024;

function idsOf({ count, ids }: GpuRequest): readonly string[] {
  if (ids.length > 0) return ids;
  if (count < 0) return ['all'];
  return Array.from({ length: Math.min(count, gpusMax) }, (_, index) => String(index));
}

function hookEdits(request: GpuRequest, path: string): SpecEdits {
  const capabilities = request.capabilities.join(',');
  return {
    env: [
      `NVIDIA_VISIBLE_DEVICES=${idsOf(request).join(',') || 'void'}`,
      ...(capabilities === '' ? [] : [`NVIDIA_DRIVER_CAPABILITIES=${capabilities}`]),
    ],
    hooks: [{ hookName: 'prestart', path, args: [nvidiaHookName, 'prestart'] }],
  };
}

/** `hookPath` is undefined if the node has no hook. Errors: failed_precondition. */
export function planGpus(
  request: GpuRequest,
  catalog: CdiCatalog,
  hookPath: string | undefined,
): GpuPlan {
  for (const vendor of request.driver === '' ? vendors : [request.driver]) {
    const prefix = `${vendor}.com/gpu=`;
    const known = [...catalog.devices.keys()].filter((name) => name.startsWith(prefix));
    if (known.length > 0) {
      const namesOf = (id: string): readonly string[] =>
        id === 'all' && !known.includes(`${prefix}all`) ? known : [`${prefix}${id}`];
      return { cdiDevices: idsOf(request).flatMap(namesOf), edits: {} };
    }
    if (vendor === 'nvidia' && hookPath !== undefined) {
      return { cdiDevices: [], edits: hookEdits(request, hookPath) };
    }
  }
  throw new ShoalError(
    'failed_precondition',
    `could not select device driver "${request.driver}" for GPUs: install the container toolkit ` +
      `of their vendor on this node (${describeCatalog(catalog)})`,
  );
}
