/** Which OCI runtime a node must choose by itself, and which one has run a container. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { isAtLeast } from '#lib/program-finder';
import type { Lab } from './lab.ts';

const cgroup2Magic = 0x63677270;

/** The default on the hosts of a lab, or for a runtime in this process. */
export function expectedRuntime(): string {
  const { SHOAL_LAB_RUNTIME, SHOAL_LAB_ROOT } = process.env;
  if (SHOAL_LAB_RUNTIME) return SHOAL_LAB_RUNTIME;
  if (statfsSync('/sys/fs/cgroup').type !== cgroup2Magic) return 'runc';
  if (SHOAL_LAB_ROOT) return 'crun';
  const { stdout } = spawnSync('crun', ['--version'], { encoding: 'utf8' });
  return isAtLeast(/\d\S+/.exec(stdout ?? '')?.[0] ?? '0', '1.21') ? 'crun' : 'runc';
}

/** A command that prints the runtime of each container, or of one. Their states have other names. */
export function runtimesCommand(id = '*'): string[] {
  const script = `for state in /run/containerd/runc/shoal/${id}; do
    [ ! -e "$state/state.json" ] || echo runc; [ ! -e "$state/status" ] || echo crun
  done`;
  return ['sh', '-c', script];
}

const anyUserns = 'grep -ls " 65536$" /proc/[0-9]*/uid_map || :';

/** Asserts that the host has chosen the expected runtime, and uses no other but `former`. */
export async function assertDefaultRuntime(lab: Lab, host: string, former = ''): Promise<void> {
  const { DefaultRuntime } = await lab.get<{ DefaultRuntime: string }>(host, '/info');
  const ran = (await lab.mustExec(host, ...runtimesCommand())).match(/\w+/g) ?? [];
  // Only Debian testing has a crun that is safe with user namespaces.
  const hasUserns = (await lab.mustExec(host, 'sh', '-c', anyUserns)) !== '';
  const other = hasUserns && process.env.SHOAL_LAB_ROOT !== 'debian-testing' ? 'runc' : former;
  assert.deepEqual(
    [...new Set([DefaultRuntime, ...ran.filter((name) => name !== other)])],
    [expectedRuntime()],
    host,
  );
}

/** Asserts the default runtime on each host whose daemon runs. */
export async function assertDefaultRuntimes(lab: Lab, former = ''): Promise<void> {
  for (const { host, state } of await lab.status()) {
    if (state === 'running') await assertDefaultRuntime(lab, host, former);
  }
}
