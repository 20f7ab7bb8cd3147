/** Finds the mounts of a service that have other contents after its move. */
import { isSocketDirectory, isSocketPath, isVolumesPath } from '#machine/volumes/node-paths';
import { isGlobal } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { settings } from '#model/settings/table';
import { dockerRoot, isContainerFilesPath } from '#model/volumes/engine-paths';
import { awaitedFoldersOf } from '#model/volumes/folders';
import { type Mount, MountType, type Service, Task, type TaskSpec } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { differs, subjectOf } from '#services/daemon/takeover/findings';

function bindsOf(spec: TaskSpec | undefined): Mount[] {
  return (spec?.container?.mounts ?? []).filter(({ type }) => type === MountType.BIND);
}

/** Whether the tasks follow what their Engine has, so that they should move last. */
export function watchesEngine(spec: TaskSpec | undefined): boolean {
  return bindsOf(spec).some(
    ({ source }) => isSocketPath(source) || isSocketDirectory(source) || isVolumesPath(source),
  );
}

/** Docker cannot say which folders are on a share, so their paths decide until the service has moved. */
function* folderFindings(service: Service): Generator<Finding> {
  const task = Task.create({ spec: service.spec?.task });
  const folders = isGlobal(service) ? [] : awaitedFoldersOf(task, service.spec);
  if (folders.length === 0) return;
  const problem =
    `It keeps data in ${folders.join(', ')}, so each replica waits for its node if that fails. ` +
    'Docker starts it on another node, without the files';
  const remedy =
    'Shoal recognizes a shared file system by itself. For another folder without data, add its ' +
    `target to the label ${settings.volumesShared.name}`;
  yield differs(subjectOf('service', service), problem, remedy);
}

/**
 * `isExamined` says that an inventory has seen a container of the service, with all its volumes.
 * `dataRoots` are the data directories of the Engines with an inventory.
 */
export function* mountFindings(
  service: Service,
  isExamined: boolean,
  dataRoots: readonly string[],
): Generator<Finding> {
  const subject = subjectOf('service', service);
  const task = service.spec?.task;
  const sources = bindsOf(task).map(({ source }) => source);
  if (sources.some(isSocketPath)) {
    const problem =
      'It mounts docker.sock, so it sees only the containers of the system it runs in';
    yield differs(subject, problem, 'Move it soon after the services that it watches');
  } else if (sources.some(isSocketDirectory)) {
    const problem = 'It mounts /var/run, where docker.sock leads to Docker until "finish"';
    yield differs(subject, problem, 'If it uses the socket, move it last or mount only the socket');
  }
  if (
    sources.some((source) => [dockerRoot, ...dataRoots].some((root) => isVolumesPath(source, root)))
  ) {
    const problem =
      'It mounts all volumes. After its move it sees the new ones of Shoal, but those that Docker ' +
      'creates only after the next move and a restart';
    yield differs(subject, problem, 'Move it last; "finish" tells if it needs a restart');
  }
  const isOfDocker = (source: string): boolean =>
    isContainerFilesPath(source) || dataRoots.some((root) => isContainerFilesPath(source, root));
  if (sources.some(isOfDocker)) {
    const problem = "It reads Docker's data directory, which has no containers or logs of Shoal";
    yield differs(subject, problem, 'Collect logs through the API or with a log driver');
  }
  yield* folderFindings(service);
  const isAnonymous = ({ type, source }: Mount): boolean =>
    type === MountType.VOLUME && source === '';
  if (!isExamined && !isJob(service.spec) && task?.container?.mounts.some(isAnonymous)) {
    const problem = 'Its tasks have a volume without a name, which Docker deletes with each task';
    yield differs(subject, problem, 'If you need the data, copy it to a named volume first');
  }
}
