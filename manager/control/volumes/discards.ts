/** Stores a user's consent that new tasks of a service start without the files of former ones. */
import { ShoalError } from '#lib/errors';
import { listRevisions } from '#manager/state/history/revisions';
import type { ReadTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import {
  acceptedDiscards,
  consentsOf,
  standingConsents,
  termsOf,
} from '#model/updates/discard-consent';
import { anonymousPathsMax } from '#model/volumes/anonymous';
import { normalPath } from '#model/volumes/normal-path';
import {
  AcceptedDiscard,
  type Service,
  ServiceRevisionCause,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { requireId, requireStored } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

/** Later images may declare other paths. Beyond this number, the oldest consent is asked for again. */
const pathsMax = 4 * anonymousPathsMax;
/** The kernel's limit. */
const pathLengthMax = 4096;
/** All consents of a service must fit into a log entry. The copies of further tasks stay listed. */
const tasksMax = 500;
const idLengthMax = 64;

/** The spec before the user's change. Undefined if that change has rolled itself back. */
function formerSpecOf(view: ReadTx, service: Service): ServiceSpec | undefined {
  if (service.previousSpec !== undefined) return service.previousSpec;
  // A spec that has failed is only in the history.
  const [current, former] = listRevisions(view, service).toReversed();
  return current?.cause === ServiceRevisionCause.AUTO_ROLLBACK ? undefined : former?.spec;
}

export function discardHandlers({
  store,
  clock,
}: ControlDeps): Pick<ControlHandlers, 'acceptDiscards'> {
  return {
    acceptDiscards: async ({ serviceId, paths, taskIds: given }) => {
      if (paths.some((path) => !path.startsWith('/') || path.length > pathLengthMax)) {
        const rule = `must be absolute, with at most ${pathLengthMax} characters`;
        throw new ShoalError('invalid_argument', `the path of an anonymous volume ${rule}`);
      }
      const taskIds = given.slice(0, tasksMax);
      if (taskIds.some((id) => id.length > idLengthMax)) {
        const rule = `has at most ${idLengthMax} characters`;
        throw new ShoalError('invalid_argument', `the id of a task ${rule}`);
      }
      return store.update((tx) => {
        const service = requireStored(tx, 'service', requireId('service', serviceId));
        const former = formerSpecOf(tx, service);
        const terms = former && termsOf(service, former);
        const origin = { actor: tx.actor, at: timestampOfMs(clock.now()) };
        // An earlier consent stays, because a later one does not cover its tasks.
        const standing = standingConsents(tx, service).map(({ path }) => path);
        const added = [...new Set(terms ? paths.map(normalPath) : [])].filter(
          (path) => !standing.includes(path),
        );
        const consents = [
          ...consentsOf(tx, service),
          ...added.map((path) => AcceptedDiscard.create({ path, taskIds, ...terms, ...origin })),
        ].slice(-pathsMax);
        acceptedDiscards.put(tx, service.id, { consents });
        // The change itself may have ended a consent.
        const accepted = { consents: consentsOf(tx, service) };
        acceptedDiscards.put(tx, service.id, accepted);
        return accepted;
      });
    },
  };
}
