/**
 * Takes from a task what would make its node reach other machines for it. The node itself closes
 * the networks of a task that is marked as isolated, and the shares that it has mounted. Pure.
 */

import { fileLogDriver, isRemoteLogDriver } from '#model/logging/log-driver';
import { settings } from '#model/settings/table';
import { Driver, type Mount, type ServiceSpec, type Task, type TaskSpec } from '#proto/gen/swarm';

/** The driver or its options may name a share, to which production writes. */
function asPlainVolume(mount: Mount): Mount {
  const { volumeOptions: options } = mount;
  return { ...mount, volumeOptions: options && { ...options, driverConfig: undefined } };
}

function localLog(driver: Driver | undefined): Driver | undefined {
  return isRemoteLogDriver(driver?.name ?? '') ? undefined : driver;
}

export function closedTaskSpec(spec: TaskSpec): TaskSpec {
  const { container } = spec;
  // A task that sees the node's processes can enter their network.
  const { [settings.namespaces.name]: _, ...labels } = container?.labels ?? {};
  return {
    ...spec,
    container: container && { ...container, labels, mounts: container.mounts.map(asPlainVolume) },
    logDriver: localLog(spec.logDriver),
  };
}

export function closedServiceSpec(spec: ServiceSpec): ServiceSpec {
  return { ...spec, task: spec.task && closedTaskSpec(spec.task) };
}

/** The task as its node gets it. Every task passes here, whichever part has made its spec. */
export function closedIfIsolated(task: Task): Task {
  if (!task.isIsolated) return task;
  const log = localLog(task.logDriver ?? task.spec?.logDriver);
  return {
    ...task,
    spec: task.spec && closedTaskSpec(task.spec),
    // Without a name, the node would use its default driver, which may be a remote one.
    logDriver: Driver.create({ ...log, name: log?.name || fileLogDriver }),
  };
}
