/** The open problems of the swarm, as `shoal status` lists them. Only the leader has these. */
import { msPerSecond } from '#lib/time-units';
import { msOfTimestamp } from '#model/base/time';
import { severityText, viewerCause } from '#model/problems/open';
import { type Problem, ProblemSeverity } from '#proto/gen/swarm';
import { type Family, family } from '../family.ts';

export const problemFamilies: readonly Family<readonly Problem[]>[] = [
  family('shoal_problems', 'The number of open problems.', (problems) =>
    [ProblemSeverity.WARNING, ProblemSeverity.CRITICAL].map((severity) => [
      { severity: severityText({ severity }) },
      problems.filter((problem) => problem.severity === severity).length,
    ]),
  ),
  family('shoal_problem_start_timestamp_seconds', 'When an open problem began.', (problems) =>
    problems.map((problem) => [
      {
        id: problem.id,
        kind: problem.kind,
        severity: severityText(problem),
        object_type: problem.objectType,
        object: problem.objectName,
        stack: problem.stack,
        root: problem.rootId,
      },
      msOfTimestamp(problem.since) / msPerSecond,
    ]),
  ),
  // The text may change while a problem lasts, which would restart an alert on the series above.
  family('shoal_problem_info', 'The cause of an open problem, and what helps.', (problems) =>
    problems.map((problem) => [
      { id: problem.id, cause: viewerCause(problem), command: problem.command },
      1,
    ]),
  ),
];
