/** Stores a user's consent that new tasks of a service start without the files of former ones. */
import { ShoalError } from '#lib/errors';
import { acceptedDiscards, anonymousPathsMax, normalPath } from '#proto/model/volumes/anonymous';
import { requireId, requireStored } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

/** Later images may declare other paths. Beyond this number, the oldest consent is asked for again. */
const pathsMax = 4 * anonymousPathsMax;
/** The kernel's limit. */
const pathLengthMax = 4096;

export function discardHandlers({ store }: ControlDeps): Pick<ControlHandlers, 'acceptDiscards'> {
  return {
    acceptDiscards: async ({ serviceId, paths }) => {
      if (paths.some((path) => !path.startsWith('/') || path.length > pathLengthMax)) {
        const rule = `must be absolute, with at most ${pathLengthMax} characters`;
        throw new ShoalError('invalid_argument', `the path of an anonymous volume ${rule}`);
      }
      return store.update((tx) => {
        const { id } = requireStored(tx, 'service', requireId('service', serviceId));
        const all = new Set([
          ...(acceptedDiscards.get(tx, id)?.paths ?? []),
          ...paths.map(normalPath),
        ]);
        const accepted = { paths: [...all].slice(-pathsMax) };
        acceptedDiscards.put(tx, id, accepted);
        return accepted;
      });
    },
  };
}
