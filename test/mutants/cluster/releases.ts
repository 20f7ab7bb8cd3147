/** Bugs that break a promise about releases. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    by: 'cluster',
    name: 'releases: a changed label makes the canary the stable spec',
    needs: ['releases'],
    path: 'manager/control/service/release.ts',
    search: ': { previousSpec, previousSpecVersion }),',
    replace: ': { previousSpec: before.spec, previousSpecVersion }),',
  },
  {
    by: 'cluster',
    name: 'releases: a timed step does not wait for its time',
    needs: ['releases'],
    path: 'manager/tasks/orchestrator/release/plan.ts',
    search: 'if (draft.info.nowMs < endMs) {',
    replace: 'if (isKeeping && draft.info.nowMs < endMs) {',
  },
  {
    by: 'cluster',
    name: 'releases: a canary gets half of the requests in every step',
    needs: ['releases'],
    path: 'model/release/release.ts',
    search: 'TableRelease.create({ canaryPercent, previewToken })',
    replace: 'TableRelease.create({ canaryPercent: canaryPercent && 50, previewToken })',
  },
  {
    by: 'cluster',
    name: 'releases: a canary that has crashed is restarted',
    needs: ['releases'],
    path: 'manager/tasks/orchestrator/release/abort.ts',
    search: 'if (endedByItself(task)) return {',
    replace: 'if (endedByItself(task) && !isSideBySide(service)) return {',
  },
  {
    by: 'cluster',
    name: 'releases: a timed step does not wait for its check',
    needs: ['releases'],
    path: 'manager/tasks/orchestrator/release/plan.ts',
    search: 'if (verdict?.result === ReleaseVerdictResult.PASSING) return',
    replace: 'if (verdict?.result !== ReleaseVerdictResult.FAILED) return',
  },
  {
    by: 'cluster',
    name: 'releases: abandoned requests do not count',
    needs: ['releases'],
    path: 'manager/tasks/releases/symptoms.ts',
    search: 'hits: counts.abandoned + Math',
    replace: 'hits: Math',
  },
  {
    by: 'cluster',
    name: 'releases: the leader ignores waiting requests',
    needs: ['releases'],
    path: 'manager/traffic/edge/traffic.ts',
    search: '{ count: entry.waiting,',
    replace: '{ count: 0,',
  },
  {
    by: 'cluster',
    name: 'releases: answers with status 4xx do not count',
    needs: ['releases'],
    path: 'manager/tasks/releases/symptoms.ts',
    search: "statusJump(tally, 'clientErrors', '4xx'),",
    replace: '',
  },
];
