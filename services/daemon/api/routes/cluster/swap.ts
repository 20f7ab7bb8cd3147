/** The swap settings of a service, which API 1.52 has added: what clients may send, and warnings. */
import { ShoalError } from '#lib/errors';
import { hasSwapSettings, isTooOldForSwap, swapBytesOf, swappinessOf } from '#model/node/swap';
import { type Node, ResourceRequirements, type Service, type ServiceSpec } from '#proto/gen/swarm';
import type { Backend } from '../../backend.ts';
import type { ApiRequest } from '../../http/request.ts';

const swapVersion = '1.52';
const namedNodesMax = 3;
const noLimitText = 'memory swap provided, but no memory-limit was set';

function lacksLimit({ task }: ServiceSpec): boolean {
  return task?.resources?.swapBytes !== undefined && swapBytesOf(task) === undefined;
}

/**
 * Returns the spec to store. An older client keeps the settings of the `current` service: it does
 * not know the fields, and would remove them and replace all containers even when it only scales.
 * Throws `invalid_argument`, as Docker does, if a current client adds swap without a memory limit.
 */
export function withSwapSettings(
  spec: ServiceSpec,
  request: ApiRequest,
  current?: Service,
): ServiceSpec {
  const stored = current?.spec;
  const isNewlyLacking = lacksLimit(spec) && !(stored !== undefined && lacksLimit(stored));
  if (isNewlyLacking && request.asksFor(swapVersion)) {
    const advice = 'add --limit-memory, or leave out the swap (TaskTemplate.Resources.SwapBytes)';
    throw new ShoalError('invalid_argument', `${noLimitText}: ${advice}`);
  }
  const { task } = spec;
  if (request.speaks(swapVersion) || task === undefined || !hasSwapSettings(stored?.task)) {
    return spec;
  }
  const sent = task.resources ?? ResourceRequirements.create();
  if (sent.swapBytes !== undefined || sent.memorySwappiness !== undefined) return spec;
  const { swapBytes, memorySwappiness } = stored?.task?.resources ?? {};
  const hasLimit = (sent.limits?.memoryBytes ?? 0) > 0;
  const resources = { ...sent, swapBytes: hasLimit ? swapBytes : undefined, memorySwappiness };
  return { ...spec, task: { ...task, resources } };
}

/** One warning about the nodes, or none if there are no nodes. */
function about(nodes: readonly Node[], text: (names: string) => string): string[] {
  if (nodes.length === 0) return [];
  const names = nodes.map(({ id, description }) => description?.hostname || id).sort();
  const more = names.length > namedNodesMax ? ` and ${names.length - namedNodesMax} more` : '';
  return [text(`${names.slice(0, namedNodesMax).join(', ')}${more}`)];
}

export function swapWarnings(spec: ServiceSpec, { swarm }: Pick<Backend, 'swarm'>): string[] {
  const { task } = spec;
  const unused = lacksLimit(spec) ? [`${noLimitText}: the swap limit does nothing`] : [];
  if (!hasSwapSettings(task)) return unused;
  const nodes = swarm.localStore().view.node.all();
  const tooOld = nodes.filter((node) => isTooOldForSwap(task, node));
  const withoutSwappiness = nodes.filter(({ description }) => description?.cgroupVersion === 2);
  return [
    ...unused,
    ...about(
      tooOld,
      (names) => `the swap settings need a newer Docker on ${names}: upgrade to run tasks there`,
    ),
    ...about(
      swappinessOf(task) === undefined ? [] : withoutSwappiness,
      (names) =>
        `the swappiness is ignored on ${names}, because cgroup v2 has none for a container: ` +
        'limit the swap with --memory-swap',
    ),
  ];
}
