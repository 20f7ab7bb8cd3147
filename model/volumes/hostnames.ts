/**
 * The hostnames that replicas with data keep, because programs such as RabbitMQ name their files
 * after the hostname. Such a name looks like the short id of a container, as in Docker.
 */
import { sha256Hex } from '#lib/sha256';
import type { Service, Task, TaskSpec } from '#proto/gen/swarm';
import { keepsData } from './anonymous.ts';

const hostnameLength = 12;

/**
 * The name for a task on this node; empty if the service keeps none. A seed is the service's name,
 * so a replica that finds its volumes again after `stack rm` also gets its hostname again.
 */
export function replicaHostname(service: Service | undefined, task: Task, nodeId: string): string {
  if (!service?.hostnameSeed || task.jobIteration !== undefined) return '';
  const name = sha256Hex(`${service.hostnameSeed}/${task.slot || nodeId}`).slice(0, hostnameLength);
  // The C library takes a name of only digits for an address.
  return /^\d+$/.test(name) ? `a${name.slice(1)}` : name;
}

export function mountsData(spec: TaskSpec | undefined): boolean {
  return spec?.container?.mounts.some(keepsData) === true;
}

/** Empty unless the task's replica keeps a hostname. `anonymousPaths` are those of its container. */
export function keptHostnameOf(task: Task, anonymousPaths: readonly string[]): string {
  if (task.keptHostname === '' || task.spec?.container?.hostname) return '';
  return anonymousPaths.length > 0 || mountsData(task.spec) ? task.keptHostname : '';
}
