/** Answers `shoal alert`. No response has a URL. */
import { ShoalError, unlessInvalid } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { addressOf } from '#manager/health/alerts/address';
import { isMuted, receiverProblemId } from '#manager/health/alerts/decide';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import {
  alertFailures,
  alertLedgers,
  alertMutes,
  type Destination,
  hasAlerts,
  ledgerKey,
  secretNameOf,
  swarmLabels,
} from '#model/alerts/records';
import { msOfDuration, msOfTimestamp, timestampOfMs } from '#model/base/time';
import { openProblems } from '#model/problems/open';
import type { Alert, AlertDestination, AlertMute, Problem } from '#proto/gen/swarm';
import type { ControlDeps, ControlHandlers } from '../types.ts';

/** A mute that is forgotten must end by itself. */
const muteDaysMax = 30;
/** Each problem is compared with each mute. */
const mutesMax = 200;

function destinationOf(view: ReadTx, destination: Destination): AlertDestination | undefined {
  const labels = swarmLabels(view);
  const secret = secretNameOf(labels, destination);
  if (secret === '') return undefined;
  const address =
    destination === 'receiver'
      ? unlessInvalid(() => addressOf(view, destination, labels))
      : undefined;
  return { secret, format: address?.format ?? '', failure: alertFailures.get(view, destination) };
}

function alertsOf(view: ReadTx, nowMs: number): Alert[] {
  const { announced = [], pending } = alertLedgers.get(view, ledgerKey) ?? {};
  const idsOf = (problems: readonly Problem[]): Set<string> =>
    new Set(problems.map(({ id }) => id));
  const [told, underWay] = [idsOf(announced), idsOf(pending?.begun ?? [])];
  const [open, mutes] = [openProblems(view), alertMutes.all(view)];
  const muted = idsOf(open.filter((problem) => isMuted(problem, { mutes, nowMs })));
  const hasReceiver = secretNameOf(swarmLabels(view), 'receiver') !== '';
  const stateOf = ({ id, rootId }: Problem): string => {
    if (!hasReceiver || id === receiverProblemId) return 'unsent';
    if (told.has(id)) return underWay.has(id) ? 'sending' : 'sent';
    if (muted.has(id) || muted.has(rootId)) return 'muted';
    return rootId === '' ? 'waiting' : 'grouped';
  };
  return open.map((problem) => ({ problem, state: stateOf(problem) }));
}

/** Throws unless the scope names something that exists: a typing error must not look like a mute. */
function resolve(view: ReadTx, scope: string): Omit<AlertMute, 'until'> {
  if (scope === 'all') return { scope, objectId: '' };
  const [, type, name = ''] = /^(node|service|stack)=(.+)$/.exec(scope) ?? [];
  if (type === undefined) {
    const message = `invalid scope "${printable(scope, 100)}": write all, node=NAME, service=NAME or stack=NAME`;
    throw new ShoalError('invalid_argument', message);
  }
  const services = view.service.all();
  if (type === 'stack' && services.some(({ spec }) => stackOf(spec?.annotations) === name)) {
    return { scope, objectId: '' };
  }
  const objects =
    type === 'node'
      ? view.node.all().map(({ id, description }) => [id, description?.hostname || id])
      : services.map(({ id, spec }) => [id, spec?.annotations?.name ?? id]);
  const [found, other] = type === 'stack' ? [] : objects.filter((names) => names.includes(name));
  if (!found) throw new ShoalError('not_found', `${type} ${printable(name, 100)} not found`);
  if (other) throw new ShoalError('invalid_argument', `several nodes have that name: give an id`);
  const [objectId = '', ownName] = found;
  const isShared = objects.filter((names) => names[1] === ownName).length > 1;
  return { scope: `${type}=${isShared ? objectId : ownName}`, objectId };
}

function muteHandlers({ store, clock }: ControlDeps): Pick<ControlHandlers, 'muteAlerts'> {
  return {
    muteAlerts: ({ scope, duration }) =>
      store.update((tx) => {
        if (duration === undefined) {
          // The object may be gone by now.
          const [, name] = scope.split('=');
          const mute = alertMutes
            .all(tx)
            .find((one) => one.scope === scope || (name && one.objectId === name));
          if (mute) alertMutes.put(tx, mute.scope, undefined);
          if (mute) return { mute };
          const message = `there is no mute for ${printable(scope, 100)}: "shoal alert ls" lists them`;
          throw new ShoalError('not_found', message);
        }
        const forMs = msOfDuration(duration);
        if (!(forMs >= 1_000 && forMs <= muteDaysMax * 86_400_000)) {
          const message = `a mute must last between 1 second and ${muteDaysMax} days`;
          throw new ShoalError('invalid_argument', message);
        }
        const mute = { ...resolve(tx, scope), until: timestampOfMs(clock.now() + forMs) };
        if (!alertMutes.get(tx, mute.scope) && alertMutes.all(tx).length >= mutesMax) {
          const message = `the swarm has ${mutesMax} mutes, which is the limit: mute a stack or all`;
          throw new ShoalError('resource_exhausted', message);
        }
        alertMutes.put(tx, mute.scope, mute);
        return { mute };
      }),
  };
}

export function alertHandlers(
  deps: ControlDeps,
): Pick<ControlHandlers, 'listAlerts' | 'testAlerts' | 'muteAlerts'> {
  const { store, clock } = deps;
  return {
    ...muteHandlers(deps),
    listAlerts: async () => {
      const [{ view }, nowMs] = [store, clock.now()];
      return {
        receiver: destinationOf(view, 'receiver'),
        heartbeat: destinationOf(view, 'heartbeat'),
        deliveredAt: alertLedgers.get(view, ledgerKey)?.deliveredAt,
        alerts: alertsOf(view, nowMs),
        mutes: alertMutes.all(view).filter(({ until }) => msOfTimestamp(until) > nowMs),
      };
    },
    testAlerts: async (_, { signal }) => {
      if (!hasAlerts(swarmLabels(store.view))) {
        const message = 'the swarm has no receiver: run "shoal swarm update --alert-secret NAME"';
        throw new ShoalError('failed_precondition', message);
      }
      const alerter = deps.alerter?.();
      if (!alerter) throw new ShoalError('unavailable', 'the leader is not ready: try again');
      const tested = async (destination: Destination): Promise<AlertDestination | undefined> => {
        const found = destinationOf(store.view, destination);
        const failure = found && (await alerter.test(destination, signal));
        return (
          found && { ...found, failure: failure && { since: undefined, reason: failure.reason } }
        );
      };
      const [receiver, heartbeat] = await Promise.all([tested('receiver'), tested('heartbeat')]);
      return { receiver, heartbeat };
    },
  };
}
