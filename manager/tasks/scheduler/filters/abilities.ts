/**
 * The node must report the abilities that the task needs. Docker Engines lack some of them: they
 * would refuse the task, or run it without what was asked for.
 */

import { isRouted } from '#model/edge/routes';
import { carriesFiles } from '#model/files/carried';
import { needsHostAccess } from '#model/host-access/policy';
import { coveredImagesOf } from '#model/images/signatures';
import { isDockerEngine, runsShoald } from '#model/levels/nodes';
import { isEncrypted, isLan, isMesh, isNodeLocal, macvlanPlugin } from '#model/network/network';
import { encryptionPlugin } from '#model/network/wireguard';
import { hasSwapSettings, isTooOldForSwap } from '#model/node/swap';
import { httpCheckOf } from '#model/probes/http-check';
import { hasPrimaryCheck } from '#model/probes/primary';
import { hasReadyCheck } from '#model/probes/ready';
import { hasSecretEnv } from '#model/secrets/env';
import { isOneOff, isUnattended } from '#model/service/one-off';
import { MountType, type Node, type PluginDescription, type Task } from '#proto/gen/swarm';
import { countNodes, type Filter } from './filter.ts';

type Ability = (node: Node) => boolean;

/** `refusal` is followed by the number of nodes. */
function requiring(isAble: Ability, refusal: string): Filter {
  return {
    lacks: ({ node }) => (isAble(node) ? undefined : ''),
    explain: (nodes) => `${refusal} on ${countNodes(nodes)}`,
  };
}

function hasPlugin(wanted: Pick<PluginDescription, 'type' | 'name'>): Ability {
  return (node) =>
    (node.description?.engine?.plugins ?? []).some(
      ({ type, name }) => type === wanted.type && name === wanted.name,
    );
}

/**
 * Networks that span nodes, and ports in ingress mode, need a node that follows the managers'
 * tables. On a Docker Engine the task would run but be unreachable.
 */
export function tablesFilter({ networks, endpoint }: Task): Filter | undefined {
  const spansNodes = networks.some(({ network }) => network !== undefined && !isNodeLocal(network));
  if (!spansNodes && !endpoint?.ports.some(isMesh)) return undefined;
  return requiring(runsShoald, 'networks of the swarm not possible');
}

/** The node needs no HAProxy, but it must wait until the task listens, and drain its requests. */
export function routesFilter(task: Task): Filter | undefined {
  if (!isRouted(task)) return undefined;
  return requiring(runsShoald, 'routes need shoald');
}

export function encryptionFilter({ networks }: Task): Filter | undefined {
  if (!networks.some(({ network }) => isEncrypted(network?.spec))) return undefined;
  return requiring(hasPlugin(encryptionPlugin), 'encrypted networks not possible');
}

/** A macvlan network needs no tunnel. The edges of all nodes send requests to a task with routes. */
export function publicPathsFilter(task: Task): Filter | undefined {
  const hasOverlay = task.networks.some(
    ({ network }) => network !== undefined && !isNodeLocal(network) && !isLan(network),
  );
  if (!hasOverlay && !task.endpoint?.ports.some(isMesh) && !isRouted(task)) return undefined;
  return {
    lacks: ({ node, swarm }) => (swarm.isCutOff(node) ? '' : undefined),
    explain: (nodes) => `WireGuard for public addresses not possible on ${countNodes(nodes)}`,
    awaited: () => 'which cannot encrypt its traffic on public addresses',
  };
}

export function lanFilter({ networks }: Task): Filter | undefined {
  if (!networks.some(({ network }) => network !== undefined && isLan(network))) return undefined;
  return requiring(hasPlugin(macvlanPlugin), 'macvlan networks not possible');
}

export function imageMountsFilter({ spec }: Task): Filter | undefined {
  if (!spec?.container?.mounts.some(({ type }) => type === MountType.IMAGE)) return undefined;
  return requiring(runsShoald, 'mounts of type image not possible');
}

export function swapFilter({ spec }: Task): Filter | undefined {
  if (!hasSwapSettings(spec)) return undefined;
  return requiring((node) => !isTooOldForSwap(spec, node), 'swap settings need a newer Docker');
}

export function secretEnvFilter({ spec }: Task): Filter | undefined {
  if (!hasSecretEnv(spec)) return undefined;
  return requiring(runsShoald, 'secrets as variables need shoald');
}

export function carriedFilesFilter({ spec }: Task): Filter | undefined {
  if (!carriesFiles(spec)) return undefined;
  return requiring(runsShoald, 'carried paths need shoald');
}

export function httpCheckFilter({ spec }: Task): Filter | undefined {
  if (httpCheckOf(spec?.container) === undefined) return undefined;
  return requiring(runsShoald, 'HTTP health checks need shoald');
}

export function primaryCheckFilter({ spec }: Task): Filter | undefined {
  if (!hasPrimaryCheck(spec)) return undefined;
  return requiring(runsShoald, 'primary checks need shoald');
}

export function readyCheckFilter({ spec }: Task): Filter | undefined {
  if (!hasReadyCheck(spec)) return undefined;
  return requiring(runsShoald, 'ready checks need shoald');
}

/** A Docker Engine may have any image under a signed digest's name. */
export function signaturesFilter({ spec }: Task): Filter {
  return {
    lacks: ({ node, swarm: { signatureRules: rules } }) =>
      rules.size > 0 && isDockerEngine(node) && coveredImagesOf(rules, spec).length > 0
        ? ''
        : undefined,
    explain: (nodes) => `signed images need shoald on ${countNodes(nodes)}`,
  };
}

export function hostAccessFilter({ spec }: Task): Filter | undefined {
  if (!needsHostAccess(spec)) return undefined;
  const refusal = 'privileges, devices and host namespaces need shoald';
  return requiring(runsShoald, refusal);
}

/** A Docker Engine would start the container without its user, and leave it running. */
export function oneOffFilter(task: Task): Filter | undefined {
  if (!isOneOff(task)) return undefined;
  return requiring(
    runsShoald,
    isUnattended(task) ? 'the job needs shoald' : 'run and debug need shoald',
  );
}

/** A Docker Engine would not mark the volumes, which then could not be removed with their copy. */
export function copyFilter({ copyId }: Task): Filter | undefined {
  if (copyId === '') return undefined;
  return requiring(runsShoald, 'copies of stacks need shoald');
}
