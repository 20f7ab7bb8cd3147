/** Counts a node's GPUs, and decides how a container gets them: by CDI, or from NVIDIA's hook. Pure. */
import { ShoalError } from '#lib/errors';
import { type GpuRequest, gpuPrefix, isGpuName, vendorsOf } from '#model/settings/types/gpus';
import type { GpuCard, NodeGpus } from '#proto/gen/swarm';
import { type CdiCatalog, describeCatalog } from './cdi.ts';
import type { SpecEdits } from './edits.ts';

export const nvidiaHookName = 'nvidia-container-runtime-hook';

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
  for (const vendor of vendorsOf(request)) {
    const prefix = gpuPrefix(vendor);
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

/** An index, or that of a card and of its MIG instance. */
const indexPattern = /=\d+(:\d+)?$/;

/** The names of one card have the same device nodes. */
function identityOf(name: string, { devices }: CdiCatalog): string {
  const own = devices.get(name)?.at(-1);
  return JSON.stringify(own?.deviceNodes.length ? own.deviceNodes : own);
}

/** Toolkits list each card by its index, by its UUID or by both, and all of them as `all`. */
function cardsOf(names: readonly string[], catalog: CdiCatalog): GpuCard[] {
  const single = names.length === 1 ? names : names.filter((name) => !name.endsWith('=all'));
  const indexes = single.filter((name) => indexPattern.test(name));
  const others = new Set(single.filter((name) => !indexPattern.test(name)));
  if (indexes.length === 0) return [...others].map((name) => ({ name, aliases: [] }));
  return indexes.map((index) => {
    const identity = identityOf(index, catalog);
    const uuid = others.values().find((name) => identityOf(name, catalog) === identity);
    if (uuid === undefined) return { name: index, aliases: [] };
    others.delete(uuid);
    return { name: uuid, aliases: [index] };
  });
}

export function describeGpus(catalog: CdiCatalog, hookPath: string | undefined): NodeGpus {
  const names = [...catalog.devices.keys()].filter(isGpuName);
  const byVendor = Map.groupBy(names, (name) => name.split('=', 1)[0]);
  const cards = [...byVendor.values()].flatMap((ofVendor) => cardsOf(ofVendor, catalog));
  const known = new Set(cards.flatMap(({ name, aliases }) => [name, ...aliases]));
  const otherNames = names.filter((name) => !known.has(name));
  return { cards, otherNames, hasHook: hookPath !== undefined };
}
