/** Decides whether a task has to be replaced to match its service's current spec. */

import { hasRoutes } from '#model/edge/routes';
import { runsShoald } from '#model/levels/nodes';
import { hasSameHostPorts } from '#model/updates/container-identity';
import { PortConfigPublishMode, type Task } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { specVersionOf } from '../task.ts';

/** Call `adoptSpec` first: any difference that remains then needs another container or node. */
export function isDirty(draft: Draft, task: Task): boolean {
  if (specVersionOf(task) === specVersionOf(draft.service)) return false;
  const difference = draft.differenceOf(task);
  if (difference.container || difference.placement || difference.reservations) return true;
  return !fitsEndpoint(draft, task);
}

/**
 * Whether the task's container can have the ports that its service publishes now. Ingress ports
 * need a node in the mesh, which a Docker Engine worker is not. Routes need a node that knows them.
 */
export function fitsEndpoint({ service, info }: Draft, task: Task): boolean {
  const requested = service.spec?.endpoint;
  if (!hasSameHostPorts(task.endpoint?.spec, requested)) return false;
  const node = info.nodeOf(task.nodeId);
  if (node === undefined || runsShoald(node)) return true;
  const { INGRESS } = PortConfigPublishMode;
  const hasIngress = (requested?.ports ?? []).some(({ publishMode }) => publishMode === INGRESS);
  return !hasIngress && !hasRoutes(service.spec);
}
