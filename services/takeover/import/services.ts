/** Converts services, and runs the checks that Shoal's managers run for a new one. */
import { isShoalError, orError } from '#lib/errors';
import { admit } from '#manager/control/service/admission';
import type { ReadTx } from '#manager/state/store/types';
import { isPaused, isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { isRunning, isWanted } from '#model/base/task-state';
import { refuseNew } from '#model/base/validate';
import { validateServiceSpec } from '#model/checks/service';
import { unsupportedSettings } from '#model/checks/unsupported';
import { serviceWarnings } from '#model/checks/warnings';
import { driverOf, overlayDriver } from '#model/network/network';
import { isJob } from '#model/service/iteration';
import { makesSameContainer } from '#model/updates/container-identity';
import { type Service, ServiceSpec, type Task } from '#proto/gen/swarm';
import { serviceSpec } from '#services/daemon/api/convert/spec/service-spec';
import type { Finding } from '#services/daemon/takeover/finding';
import {
  blocks,
  differs,
  nameOf,
  refusals,
  refusedWith,
  subjectOf,
} from '#services/daemon/takeover/findings';
import { pruneNotes } from '#services/daemon/takeover/pruning';
import { labelFindings } from './labels.ts';

/**
 * Returns the spec as Shoal's API would store it. Docker stores some absent values as zeros, and
 * the next deployment of the same file would count as a change. A large `ForceUpdate` is shortened.
 */
function asShoalStores(spec: ServiceSpec | undefined): ServiceSpec | undefined {
  const pullOptions = spec?.task?.container?.pullOptions;
  if (spec?.task?.container === undefined) return spec;
  const stored = orError(() => serviceSpec.decode(serviceSpec.encode(spec), ''));
  // The validation reports what is wrong.
  if (isShoalError(stored)) return spec;
  const { task } = stored;
  if (task?.container === undefined) return spec;
  // The API's JSON has no registry login.
  return { ...stored, task: { ...task, container: { ...task.container, pullOptions } } };
}

/** `view` has the converted networks. */
export function convertService(service: Service, view: ReadTx): Service {
  const { endpoint } = service;
  const virtualIps = (endpoint?.virtualIps ?? []).filter(({ networkId, addr }) => {
    const spec = view.network.get(networkId)?.spec;
    return addr !== '' && spec?.ingress === false && driverOf(spec) === overlayDriver;
  });
  return {
    ...service,
    spec: asShoalStores(service.spec),
    previousSpec: asShoalStores(service.previousSpec),
    endpoint: endpoint && { ...endpoint, virtualIps },
    // Shoal starts all tasks with the current spec, so no update remains to be done.
    updateStatus: isUnderWay(service) || isPaused(service) ? undefined : service.updateStatus,
  };
}

/** `view` has no services, because some checks would go through all of them for each one. */
export function specFindings(service: Service, view: ReadTx): Finding[] {
  const subject = subjectOf('service', service);
  const spec = service.spec ?? ServiceSpec.create();
  const { task, annotations } = spec;
  if (task?.container === undefined) {
    const problem = 'It installs a plugin on the nodes, which no service can do in Shoal';
    return [blocks(subject, problem, 'Remove the service')];
  }
  const { container } = task;
  const change = 'Change the service in Docker';
  const unlabel = 'Remove the labels shoal.* from its containers; add them again after the move';
  const refused = refusals(subject, change, [
    // With the spec as its own predecessor, labels are judged below.
    () => validateServiceSpec(spec, spec),
    () => refuseNew(unsupportedSettings('TaskTemplate.ContainerSpec', container)),
  ]);
  admit(
    { cause: 'importing', view, deps: {}, spec, stored: undefined, rights: undefined },
    (error, rule) =>
      refused.push(refusedWith(subject, error, rule === 'policy' ? unlabel : change)),
  );
  if (refused.length > 0) return refused;
  // Warnings about these three parts are true of Docker, too.
  const rest = { ...task, placement: undefined, restart: undefined, resources: undefined };
  return [
    ...serviceWarnings({ ...spec, task: rest }).map((warning) =>
      differs(subject, `In Shoal, ${warning}`, 'Check that you do not need it'),
    ),
    ...labelFindings(subject, 'service', annotations?.labels),
    ...labelFindings(subject, 'container', container.labels),
  ];
}

export function pruneFindings(service: Service): Finding[] {
  const { image = '', command = [], args = [], env = [] } = service.spec?.task?.container ?? {};
  const notes = pruneNotes(image, [...command, ...args, ...env]);
  return notes.map((note) => ({ ...note, Kind: 'service', Name: nameOf(service) }));
}

/** `service` and `tasks` are Docker's. */
export function progressFindings(service: Service, tasks: readonly Task[]): Finding[] {
  const subject = subjectOf('service', service);
  const current = tasks.filter(isWanted);
  if (isJob(service.spec) && current.length > 0) {
    const problem = 'The job has not finished; a task that is interrupted runs again in Shoal';
    return [differs(subject, problem, 'Let it finish before its group moves')];
  }
  if (isUnderWay(service)) {
    return [differs(subject, 'An update is under way', 'Let it finish before its group moves')];
  }
  const wanted = service.spec?.task;
  const isOutdated = (task: Task): boolean =>
    isRunning(task) &&
    task.spec !== undefined &&
    wanted !== undefined &&
    !makesSameContainer(task.spec, wanted);
  if (!isPaused(service) || !current.some(isOutdated)) return [];
  const problem = 'Its last update failed, and Shoal would give the failed spec to all tasks';
  return [blocks(subject, problem, 'Run `docker service rollback`, or complete the update')];
}
