/** What the primary check and the ready check share: each is a container label in one of two forms. */
import type { ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { isJob } from '../service/iteration.ts';
import { needsWasm } from '../service/runtimes.ts';
import { invalidLabel, readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import type { HttpCheck } from '../settings/types/container.ts';

/** A command, or an HTTP request. */
export type Check = readonly string[] | HttpCheck;

const forms = {
  primary: { http: settings.primaryHttp, cmd: settings.primaryCmd },
  ready: { http: settings.readyHttp, cmd: settings.readyCmd },
};

type CheckKind = keyof typeof forms;

export const checkLabels: readonly string[] = Object.values(forms).flatMap(({ http, cmd }) => [
  http.name,
  cmd.name,
]);

export function checkOf(kind: CheckKind, spec: TaskSpec | undefined): Check | undefined {
  const labels = spec?.container?.labels;
  const command = readStored(labels, forms[kind].cmd);
  if (command !== undefined) return ['/bin/sh', '-c', command];
  return readStored(labels, forms[kind].http);
}

/** Throws `invalid_argument`. `conflict` is a further reason why the service cannot have the check. */
export function validateCheck(kind: CheckKind, spec: ServiceSpec, conflict?: string): void {
  const { http, cmd } = forms[kind];
  const labels = spec.task?.container?.labels ?? {};
  const [name, second] = [http.name, cmd.name].filter((each) => each in labels);
  if (name === undefined) return;
  const refusal = (reason: string): Error => invalidLabel(name, reason, 'container');
  if (second)
    throw refusal(`a service has one ${kind} check: remove either this label or ${second}`);
  if (isJob(spec)) throw refusal(`a job has no ${kind} check: remove it`);
  if (conflict !== undefined) throw refusal(conflict);
  if (needsWasm(spec.task) && name === cmd.name) {
    throw refusal(`a WebAssembly container cannot run commands: use --${kind}-http`);
  }
}
