/** Scales a service without disturbing its update, which stays paused or goes on. */

import { isUpdateOpen } from '#manager/model/open-update';
import { isScaling } from '#manager/state/history/specs';
import { openRelease } from '#model/release/release';
import { desiredReplicas, withAutoscaling } from '#model/scaling/replicas';
import type { Service, ServiceSpec } from '#proto/gen/swarm';
import { scaledLike } from './previous.ts';

/**
 * The stored `service` with the replicas of `spec`. It keeps its `specVersion`, by which the update
 * knows its own tasks. Undefined if `spec` changes more, or if no update is open. Releases have
 * their own rule in `release.ts`.
 */
export function scaledDuringUpdate(service: Service, spec: ServiceSpec): Service | undefined {
  if (!isUpdateOpen(service) || openRelease(service) || !isScaling(service.spec, spec)) {
    return undefined;
  }
  // Clients send the autoscaler's number back with any other request.
  if (spec.replicated?.replicas === desiredReplicas(service)) return undefined;
  const scaled = { ...service, ...withAutoscaling(spec, service), repeatedSpecVersion: undefined };
  if (!isScaling(service.spec, scaled.spec)) return service;
  return { ...scaled, ...scaledLike(scaled.spec, service) };
}
