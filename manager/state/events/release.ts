/** The attributes that a release adds to the events of its service. */
import { printable } from '#lib/text/printable';
import { deepEqual } from '#model/base/equal';
import { type ReleaseStatus, ReleaseStatusState, type Service } from '#proto/gen/swarm';

const { HOLDING, PROMOTED, COMPLETED, ABORTED } = ReleaseStatusState;

/** Enough for the figures of a verdict. The service has the whole text. */
const messageCharsMax = 500;

function milestoneOf(release: ReleaseStatus, before: ReleaseStatus | undefined): string {
  if (release.revision !== before?.revision) return 'started';
  switch (release.state) {
    case HOLDING: {
      const hasBegun = release.stepStartedAt !== undefined && before.stepStartedAt === undefined;
      return hasBegun ? 'step' : '';
    }
    case PROMOTED:
      return before.state === PROMOTED ? '' : 'promoted';
    case COMPLETED:
      return before.state === COMPLETED ? '' : 'completed';
    case ABORTED:
      return before.state === ABORTED ? '' : 'aborted';
  }
}

/** Empty unless the change starts a release, begins a step, or promotes or ends the release. */
export function releaseAttributes({ release }: Service, previous: Service): Record<string, string> {
  const milestone = release === undefined ? '' : milestoneOf(release, previous.release);
  if (release === undefined || milestone === '') return {};
  return {
    release: milestone,
    'release.revision': String(release.revision),
    'release.step': String(release.step + 1),
    'release.percent': String(release.percent),
    ...(release.state === ABORTED && { reason: printable(release.message, messageCharsMax) }),
  };
}

/** Whether the change only renews the figures of a step, as happens every few seconds. */
export function hasNewFigures(service: Service, previous: Service): boolean {
  const [now, before] = [service.release, previous.release];
  if (now?.verdict === undefined || before === undefined) return false;
  if (service.specVersion?.index !== previous.specVersion?.index) return false;
  const isSameStep = now.step === before.step && now.isSideBySide === before.isSideBySide;
  return isSameStep && (now.message !== before.message || !deepEqual(now.verdict, before.verdict));
}
