/** Ends a Docker Engine and keeps it from starting again. Its containerd keeps running. */
import { messageOf, ShoalError } from '#lib/errors';
import { poll } from '#lib/poll';
import { plainSocketPath } from '#services/daemon/api/http/unix-table';
import { type Host, mustRun } from './host.ts';

export interface EnginePlaces {
  readonly dockerHost: string;
  readonly dockerRoot: string;
}

/** A manager that has lost its quorum takes about 20 s to stop. */
export const endDeadlineMs = { SIGTERM: 90_000, SIGKILL: 30_000 } as const;
const pollMs = 200;
const units = ['docker.socket', 'docker.service'];

/** Whether the Engine with this data directory comes from the snap `docker`. */
export function isSnap(dockerRoot: string): boolean {
  return dockerRoot.startsWith('/var/snap/docker/');
}

/** Returns notes for the operator. */
export async function stopEngine(places: EnginePlaces, host: Host): Promise<string[]> {
  const hasSystemd = (await host.realPath('/run/systemd/system')) !== undefined;
  const stop = isSnap(places.dockerRoot) ? stopSnap : stopUnits;
  const notes = hasSystemd ? await stop(host) : undefined;
  const hadProcess = await endProcesses(places, host);
  if (notes !== undefined && !hadProcess) return notes;
  return [
    ...(notes ?? []),
    'systemd does not start this Docker Engine as docker.service, so Shoal cannot disable it. ' +
      'Keep it from starting again: it would run old containers on the volumes that Shoal uses.',
  ];
}

/** snapd keeps the service disabled when it refreshes the snap. */
async function stopSnap(host: Host): Promise<string[]> {
  await mustRun(host, 'snap', 'stop', '--disable', 'docker.dockerd');
  return [];
}

/** Returns undefined if systemd has no units of Docker. */
async function stopUnits(host: Host): Promise<string[] | undefined> {
  const systemctl = (...args: readonly string[]): Promise<string> =>
    mustRun(host, 'systemctl', ...args);
  const known: string[] = [];
  const unmasked: string[] = [];
  for (const unit of units) {
    const state = await systemctl('show', '--value', '--property=LoadState', unit);
    if (state !== 'not-found') known.push(unit);
    if (state !== 'not-found' && state !== 'masked') unmasked.push(unit);
  }
  if (known.length === 0) return undefined;

  const notes: string[] = [];
  const needing = await systemctl('show', '--value', '--property=RequiredBy,BoundBy', ...known);
  const dependents = new Set(needing.split(/\s+/).filter((unit) => unit && !units.includes(unit)));
  if (dependents.size > 0) {
    notes.push(
      `These units require Docker, and no longer run: ${[...dependents].join(', ')}. ` +
        'Make them require shoald.service, or disable them.',
    );
  }
  // In this order: systemd does not disable a masked unit, and forgets how to stop it.
  if (unmasked.length > 0) await systemctl('disable', ...unmasked);
  await systemctl('stop', ...known);
  try {
    // Other units could still start a unit that is only disabled.
    if (unmasked.length > 0) await systemctl('mask', ...unmasked);
  } catch (error) {
    // This fails for a unit whose file is in /etc/systemd/system.
    notes.push(`Docker is disabled, but another unit can start it: ${messageOf(error)}`);
  }
  return notes;
}

/** Resolves to whether the Engine was running. */
async function endProcesses(
  { dockerHost, dockerRoot }: EnginePlaces,
  host: Host,
): Promise<boolean> {
  const { clock } = host;
  const socket = plainSocketPath(dockerHost.replace(/^unix:\/\//, ''));
  const root = `${(await host.realPath(dockerRoot)) ?? dockerRoot}/`;
  // An Engine that is shutting down has closed its socket, but not yet its databases.
  const isOwn = (path: string): boolean => path === socket || path.startsWith(root);
  const first = (await host.engines()).filter(({ paths }) => paths.some(isOwn));
  const pids = new Set(first.map(({ pid }) => pid));
  const remaining = async (): Promise<number[]> =>
    (await host.engines()).map(({ pid }) => pid).filter((pid) => pids.has(pid));
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    for (const pid of await remaining()) host.signal(pid, signal);
    const polling = { limitMs: endDeadlineMs[signal], pauseMs: pollMs };
    await poll(clock, polling, async () => (await remaining()).length === 0);
  }
  const left = (await host.engines()).find(({ pid, paths }) => pids.has(pid) || paths.some(isOwn));
  if (left === undefined) return pids.size > 0;
  throw new ShoalError(
    'failed_precondition',
    pids.has(left.pid)
      ? `dockerd (process ${left.pid}) does not end: keep it from starting, and reboot the node`
      : `a program has started dockerd again (process ${left.pid}): stop Docker with that program`,
  );
}
