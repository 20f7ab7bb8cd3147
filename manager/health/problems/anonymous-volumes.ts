/** Lists the files in anonymous volumes that no user has agreed to lose. Pure. */
import { groupBy } from '#lib/collections';
import { timeText } from '#manager/data/backups/snapshots';
import { hint, type Scope } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { type DiscardedVolume, ProblemSeverity, type Service } from '#proto/gen/swarm';
import { hostnameOf } from '#proto/model/node/basics';
import { msOfTimestamp } from '#proto/model/time';
import {
  coveringMount,
  discardedKeptMs,
  filesMatter,
  isAccepted,
  mountAt,
  writtenPathsIn,
} from '#proto/model/volumes/anonymous';
import { dataText } from '#proto/model/volumes/local-data';
import { ofService, type Symptom, symptom } from './symptom.ts';

const { WARNING } = ProblemSeverity;

/** A service that writes beside the volume or folder that was meant for its files. */
export function judgeCoveredVolumes({ view, service }: Scope): Symptom[] {
  const { id, spec } = service;
  const tasks = view.task.where('service', id);
  return [...new Set(tasks.flatMap((task) => writtenPathsIn(task, spec)))].flatMap((path) => {
    const mount = coveringMount(spec?.task, path);
    if (mount === undefined) return [];
    const remedy = `Mount a new volume at ${path} itself. The update sets the present files aside, and names the copy from which you can restore them`;
    return symptom(`covered/${id}/${path}`, ofService(service), {
      kind: 'volume-bypassed',
      severity: WARNING,
      cause:
        `has ${dataText(mount)} at ${mount.target}, but writes its files in ${path} to an ` +
        'anonymous volume of its image. Each new task starts without them',
      hints: [hint(remedy)],
    });
  });
}

interface Copy extends DiscardedVolume {
  readonly name: string;
  readonly hostname: string;
  readonly atMs: number;
}

/** An ended container may hold a copy beyond its time, which is no reason to list it. */
function copiesIn(view: ReadTx, nowMs: number): Copy[] {
  return view.node.all().flatMap((node) =>
    (node.description?.volumes ?? []).flatMap(({ name, discarded }) => {
      if (discarded === undefined) return [];
      const atMs = msOfTimestamp(discarded.setAsideAt);
      const isKept = discarded.isCovered || nowMs < atMs + discardedKeptMs;
      return isKept ? { ...discarded, name, hostname: hostnameOf(node), atMs } : [];
    }),
  );
}

/** It names the oldest copy: in a crash loop, that has the data, and its text stays the same. */
function judgeCopies(service: Service, oldest: Copy, hasOthers: boolean): Symptom {
  const { name, hostname, path, atMs, isCovered } = oldest;
  const until = isCovered ? 'you remove it' : timeText(atMs + discardedKeptMs);
  const others = hasOthers ? '. "shoal volume ls" shows the copies of later tasks' : '';
  const future = mountAt(service.spec?.task, path)?.source
    ? ''
    : `To keep such files from now on, mount a named volume at ${path}. `;
  const remedy = `${future}"shoal volume rm" of the copies ends this problem. To save the files for "shoal volume restore", run`;
  return symptom(
    `set-aside/${service.id}/${path}`,
    { ...ofService(service), objectType: 'volume', objectName: `${oldest.serviceName}:${path}` },
    {
      kind: 'files-set-aside',
      severity: WARNING,
      cause:
        `a task had written files to this anonymous volume, and no later task gets them. They are ` +
        `set aside on ${hostname} until ${until}, in volume ${name}${others}`,
      hints: [hint(remedy, 'volume', 'backup', '--node', hostname, '--output', 'old.tar', name)],
      patienceMs: 0,
    },
  );
}

/** The files of a removed service are not listed: its user has asked for their end. */
export function judgeDiscardedFiles(view: ReadTx, nowMs: number): Symptom[] {
  const all = copiesIn(view, nowMs).sort((a, b) => a.atMs - b.atMs);
  const groups = groupBy(all, ({ serviceName, path }) => `${serviceName}:${path}`);
  return [...groups.values()].flatMap((copies) => {
    const [service] = view.service.where('name', copies[0]?.serviceName.toLowerCase() ?? '');
    if (service === undefined || service.pendingDelete) return [];
    // Only a user removes a covered copy, so it must not be forgotten.
    const [oldest, next] = copies.filter(
      ({ path, isCovered }) =>
        isCovered || (filesMatter(service.spec, path) && !isAccepted(view, service.id, path)),
    );
    return oldest ? judgeCopies(service, oldest, next !== undefined) : [];
  });
}
