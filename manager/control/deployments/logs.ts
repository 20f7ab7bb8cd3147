/** Takes and returns the logs of deployments. */
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { visibleLines } from '#lib/text/visible';
import { requireOwn } from '#manager/state/history/course';
import type { DeploymentLogs } from '#manager/state/history/logs/keeper';
import { textFrom } from '#manager/state/history/logs/text';
import { allDeployments, isOpenPush, isUnderWay } from '#manager/state/history/records';
import { invalid } from '#model/base/validate';
import { withoutSecrets } from '#model/secrets/mask';
import { logLimits } from '#model/updates/deployment';
import { actorOf } from '../actor.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

type Methods = `${'append' | 'get'}DeploymentLog`;

export function deploymentLogHandlers(deps: ControlDeps): Pick<ControlHandlers, Methods> {
  const { store, clock } = deps;
  const logs = (): Pick<DeploymentLogs, 'read' | 'append'> => {
    const found = deps.deploymentLogs?.();
    if (found === undefined) throw new ShoalError('unavailable', 'this manager does not lead');
    return found;
  };
  return {
    appendDeploymentLog: async ({ stack, id, text, isRepeat, offset }, context) => {
      if (text.length > logLimits.pieceChars) {
        throw invalid('Text', `want at most ${logLimits.pieceChars} characters`);
      }
      requireOwn(store.view, stack, id, actorOf(context, store.view));
      const shown = visibleLines(withoutSecrets(store.view, stack, text));
      return { offset: await logs().append(id, shown, isRepeat ? offset : undefined) };
    },
    getDeploymentLog: async ({ stack, id, offset }) => {
      const { view } = store;
      const records = allDeployments(view, stack).filter((one) => one.id === id);
      if (records.length === 0) {
        throw new ShoalError('not_found', printable(`stack ${stack} has no deployment ${id}`));
      }
      const isGrowing = records.some(
        (one) => isUnderWay(view, one, clock.now()) || isOpenPush(view, one),
      );
      const log = await logs().read(id);
      return { text: textFrom(log, offset), offset: log.bytes, isGrowing };
    },
  };
}
