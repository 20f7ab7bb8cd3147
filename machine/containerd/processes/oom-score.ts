/**
 * Before 1.31, crun leaves a command of `exec` the shim's protection from the OOM killer. The kernel
 * would then kill the container's main process, or other containers, for that command's memory.
 */
import { writeFile } from 'node:fs/promises';
import { explain, unlessMissing } from '#lib/errors';
import { readKernelFile } from '#lib/linux/kernel-files';
import type { Logger } from '#lib/log';
import { parentOf } from '#lib/process-identity';
import { fastRuntime } from '#model/service/runtimes';
import { type CgroupMounts, processesIn } from '../containers/cgroup.ts';
import type { RecordStore } from '../containers/record-store.ts';

/** A process that has its score passes it on, so only a chain of quick forks needs more than two. */
const passesMax = 5;

export interface OomScoreDeps {
  readonly records: Pick<RecordStore, 'observe'>;
  readonly cgroups: CgroupMounts;
  readonly logger: Logger;
}

const scoreFile = (pid: number): string => `/proc/${pid}/oom_score_adj`;

/** Gives the container's score to a command that has just started, and to its children. Never rejects. */
export async function passOomScore(id: string, pid: number, deps: OomScoreDeps): Promise<void> {
  try {
    const { record, task } = (await deps.records.observe(id)) ?? {};
    if (record?.runtime !== fastRuntime || task === undefined) return;
    const [ofShim, wanted] = [
      readKernelFile(scoreFile(parentOf(task.pid))),
      `${record.request.oomScoreAdj}\n`,
    ];
    for (let pass = 0; pass < passesMax && ofShim !== wanted; pass++) {
      const members = await processesIn(deps.cgroups, record.cgroupsPath);
      const heirs = members.filter(
        (one) => one >= pid && readKernelFile(scoreFile(one)) === ofShim,
      );
      if (heirs.length === 0) return;
      for (const one of heirs) await unlessMissing(writeFile(scoreFile(one), wanted), 'ESRCH');
    }
  } catch (error) {
    deps.logger.warn('cannot set the OOM score of a command', { id, reason: explain(error) });
  }
}
