/** Validates the requests about deployments. `manager/state/history/course.ts` has the rules. */
import { newId } from '#lib/ids';
import { printable } from '#lib/text/printable';
import {
  beginDeployment,
  cancelDeployments,
  listDeployments,
  openDeployment,
  reportDeployment,
  updateDeployment,
} from '#manager/state/history/course';
import { versionsOfTasks } from '#manager/state/history/deployments';
import { serviceRevisions, storedRevisions } from '#manager/state/history/storage';
import { invalid } from '#model/base/validate';
import { withoutSecrets } from '#model/secrets/mask';
import { checkVersionName, deploymentLimits } from '#model/updates/deployment';
import type { BeginDeploymentRequest, OpenDeploymentRequest } from '#proto/gen/swarm';
import { write } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

type Methods = `${'open' | 'update' | 'begin' | 'report' | 'cancel'}Deployment` | 'listDeployments';

/** For an author, and for a verb with the kind and the name of an object. */
const nameCharsMax = 100;

function validateOpen(request: OpenDeploymentRequest): void {
  if (!/^[\w.-]{1,63}$/.test(request.stack))
    throw invalid('Stack', 'want up to 63 letters, digits and _.-');
  checkVersionName(request);
}

function validateBegin(request: BeginDeploymentRequest): void {
  const { number, restored, changes } = request;
  validateOpen(request);
  if (number <= restored) throw invalid('Number', 'want a number above 0 and above Restored');
  if (changes.length > deploymentLimits.changes) {
    throw invalid('Changes', `want at most ${deploymentLimits.changes}`);
  }
  if (request.variables.join().length > deploymentLimits.variableChars) {
    throw invalid('variables', `want at most ${deploymentLimits.variableChars} characters`);
  }
}

function validateDigests(field: string, entries: readonly (string | readonly string[])[]): void {
  const areDigests = entries.flat().every((text) => /^(\w{1,10}:)?[\da-f]{1,128}$/.test(text));
  if (areDigests && entries.length <= deploymentLimits.builds) return;
  throw invalid(field, `want at most ${deploymentLimits.builds} entries, all of digests`);
}

export function deploymentHandlers(deps: ControlDeps): Pick<ControlHandlers, Methods> {
  const { store, clock, random } = deps;
  const errorOf = ({ stack, error }: { readonly stack: string; readonly error: string }): string =>
    error && printable(withoutSecrets(store.view, stack, error));
  return {
    openDeployment: async (request) => {
      validateOpen(request);
      const id = newId(random);
      await store.update((tx) => openDeployment(tx, { ...request, id }, clock.now()));
      return { id };
    },
    updateDeployment: async (request) => {
      checkVersionName(request);
      validateDigests('Builds', Object.entries(request.builds));
      validateDigests('Images', request.images);
      const author = printable(request.author, nameCharsMax);
      const update = { ...request, author, error: errorOf(request) };
      return write(store, (tx) => updateDeployment(tx, update, clock.now()));
    },
    beginDeployment: async (request) => {
      validateBegin(request);
      const changes = request.changes.map((text) => printable(text, nameCharsMax));
      return write(store, (tx) => beginDeployment(tx, { ...request, changes }, clock.now()));
    },
    reportDeployment: async (request) => {
      const report = { ...request, error: errorOf(request) };
      return write(store, (tx) => reportDeployment(tx, report, clock.now()));
    },
    cancelDeployment: (request) =>
      store.update((tx) => {
        const { stack } = request;
        const deployments = cancelDeployments(tx, request, clock.now());
        tx.record({
          type: 'stack',
          action: 'cancel',
          id: stack,
          stack,
          attributes: { name: stack },
        });
        return { deployments };
      }),
    listDeployments: async ({ stack, withTasks, all, removedServiceId: id }) => {
      const { view } = store;
      const deployments = listDeployments(view, stack, clock.now()).filter(
        ({ number }) => all || number > 0,
      );
      const isOwn = deployments.some(({ removed }) => Object.hasOwn(removed, id));
      return {
        deployments,
        tasks: withTasks ? versionsOfTasks(view, stack) : {},
        revisions: isOwn ? storedRevisions(view, id).map((one) => serviceRevisions.of(one)) : [],
      };
    },
  };
}
