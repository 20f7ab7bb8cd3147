/** Chooses the OCI runtime of a container. The scheduler and the nodes decide alike. */
import { installAdviceFor } from '#lib/process/packages';
import type { NodeRuntime, TaskSpec } from '#proto/gen/swarm';
import { isWasm, platformMatches } from '../base/platform.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

/** Every node has it. */
export const plainRuntime = 'runc';
/** The default where it works and the node's settings name none. */
export const fastRuntime = 'crun';
/** Marks the daemon's warning that says why crun is not the default. */
export const slowRuntimeCode = 'slow-runtime';

/** Whether its containers run on the node's own kernel. Any other runtime may be a sandbox. */
export function isNativeRuntime(name: string): boolean {
  return name === plainRuntime || name === fastRuntime;
}

function wasmAdvice(packageManager: string | undefined): string {
  const advice = 'install crun with WasmEdge';
  if (packageManager !== 'apt-get') return advice;
  return `${advice} (Debian 13: apt-get install crun libwasmedge0)`;
}

/** crun ends with 0 whatever code the module passes to `proc_exit`. A trap gives the code 1. */
export const lostExitCode = 'crun does not report the exit code of a WebAssembly module';

/** Empty for the node's default. */
export function runtimeOf(spec: TaskSpec | undefined): string {
  return readStored(spec?.container?.labels, settings.runtime);
}

/** Whether the image is for WebAssembly, and for no platform of such a node or else of any. */
export function needsWasm(
  spec: TaskSpec | undefined,
  node?: Parameters<typeof platformMatches>[1],
): boolean {
  const platforms = spec?.placement?.platforms ?? [];
  const isNative = (one: (typeof platforms)[number]): boolean =>
    node === undefined ? !isWasm(one) && one.os !== 'unknown' : platformMatches(one, node);
  return platforms.some(isWasm) && !platforms.some(isNative);
}

/**
 * Returns the runtime, or what the node lacks. An empty name stands for the default. WebAssembly
 * moves to a runtime that runs it, but never leaves a default that may be a sandbox.
 */
export function chooseRuntime<R extends NodeRuntime>(
  offered: readonly R[],
  name: string,
  isModule: boolean,
  packageManager?: string,
): R | string {
  if (offered.length === 0) return 'only shoald offers runtimes';
  const found = offered.find((one) => (name === '' ? one.isDefault : one.name === name));
  if (found === undefined) {
    const known = offered.map((one) => one.name).join(' or ');
    if (name !== 'crun') return `add ${name} to "runtimes" in daemon.json, or use ${known}`;
    return isModule ? wasmAdvice(packageManager) : installAdviceFor(packageManager, 'crun');
  }
  if (found.problem !== '') return `${found.name} does not work (${found.problem})`;
  if (!isModule || found.runsWasm) return found;
  const able = offered.find(({ runsWasm }) => runsWasm);
  if (able === undefined) {
    const crun = chooseRuntime(offered, 'crun', false);
    return typeof crun === 'string' && offered.some((one) => one.name === 'crun')
      ? crun
      : wasmAdvice(packageManager);
  }
  if (name === '' && isNativeRuntime(found.name)) return able;
  return `${found.name} does not run WebAssembly, use --runtime ${able.name}`;
}

/**
 * Returns the runtime for a container with its own user namespace, or why there is none. runc steps
 * in for a crun that the container has not named, and does not need for WebAssembly.
 */
export function forUserNamespace<R extends NodeRuntime>(
  offered: readonly R[],
  chosen: R,
  isRequired: boolean,
): R | string {
  const mayYield = chosen.usernsProblem !== '' && chosen.name === fastRuntime && !isRequired;
  const found = (mayYield && offered.find(({ name }) => name === plainRuntime)) || chosen;
  return found.usernsProblem || found;
}
