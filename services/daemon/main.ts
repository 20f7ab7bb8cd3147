#!/usr/bin/env node
import { systemClock } from '#lib/clock';
import { limitWrites } from '#lib/disk/limit-writes';
import { systemDisks } from '#lib/disk/space';
/**
 * The entry point of shoald: reads the options, creates the real clock, random source and disk, and
 * runs the daemon until a signal ends it.
 */
import { systemDisk } from '#lib/disk/system-disk';
import { explain, isShoalError } from '#lib/errors';
import { allowSlowAddresses } from '#lib/ip/address-attempts';
import { Limiter } from '#lib/limiter';
import { stderrLogger } from '#lib/log';
import { useSmallPools } from '#lib/memory/collector';
import { raiseOwnPriority } from '#lib/process/priority';
import { systemRandom } from '#lib/random';
import { readVersion } from '#lib/version';
import { Daemon, type DaemonDeps } from './daemon.ts';
import { migrateFiles } from './migration/migrate-files.ts';
import { type LoadedOptions, loadOptions } from './options/load.ts';
import { parseCommandLine, type Values } from './options/options.ts';
import { usage } from './options/usage.ts';
import { claimDataRoot } from './process/data-format.ts';
import { returnFreeMemory } from './process/free-memory.ts';
import { claimPidfile, releasePidfile } from './process/pidfile.ts';
import { prepareRestart } from './process/restart.ts';
import { askSystemd, ServiceManager, takeSockets } from './process/service-manager.ts';
import { stopDaemon } from './process/stop-daemon.ts';

/** Exit code 1: the daemon failed to start, or hit a bug. Exit code 2: invalid options. */
const exitFailed = 1;
const exitUsage = 2;
/**
 * A manager transfers its leadership and running requests finish; after this the process exits
 * anyway.
 */
const stopDeadlineMs = 20_000;

/** For `--validate`: problems have ended the program before. */
function printValid({ path, notes }: LoadedOptions): void {
  for (const note of notes) process.stderr.write(`${note}\n`);
  process.stdout.write(`configuration OK${path === undefined ? '' : `: ${path}`}\n`);
}

/** Serves one request of a takeover at a time, because each reads and writes the config file. */
function optionAdopter(
  commandLine: Values,
  values: Values,
  restart: () => void,
): DaemonDeps['adoptOptions'] {
  const turns = new Limiter(1);
  return (request) =>
    turns.run(async () => {
      const { adoptIntoFile } = await import('./options/adopt-file.ts');
      const running = { commandLine, values, environment: process.env };
      const result = await adoptIntoFile(request, running, systemDisk);
      if (!result.isInEffect) restart();
      return result;
    });
}

async function run(
  commandLine: Values,
  { flags, path, values, notes }: LoadedOptions,
): Promise<void> {
  const log = stderrLogger(flags.logLevel);
  if (path !== undefined) log.info('read the config file', { path });
  for (const note of notes) log.info(note);
  const fail = (what: string) => (error: unknown) => {
    const stack = error instanceof Error ? error.stack : undefined;
    log.error(what, { reason: explain(error), stack });
    process.exit(exitFailed);
  };
  const onBroken = fail('a bug ends this daemon; containers keep running');
  process.on('uncaughtException', onBroken);
  process.on('unhandledRejection', onBroken);
  const sockets = takeSockets(process.env, process.pid);
  const manager = new ServiceManager(process.env, askSystemd);
  await claimPidfile(flags.pidfile, process.pid);
  await claimDataRoot(flags.dataRoot, readVersion(), log);
  await raiseOwnPriority().catch((error: unknown) => {
    log.info('the daemon keeps an ordinary CPU priority', { reason: explain(error) });
  });
  const disk = await migrateFiles(flags.dataRoot, limitWrites(systemDisk, flags.dataRoot), log);
  const system = { clock: systemClock, random: systemRandom, disk, disks: systemDisks };
  let stopping = false;
  const exit = (): void => process.exit(0);
  let afterStop = exit;
  const stop = (reason: string, next: () => void): void => {
    // A signal during a restart still ends the daemon.
    afterStop = next;
    if (stopping) return;
    stopping = true;
    log.info('stopping', { reason });
    const deadline = systemClock.schedule(stopDeadlineMs, () =>
      fail('stopping took too long')(reason),
    );
    stopDaemon(flags, { daemon, manager, deadline })
      .then(() => releasePidfile(flags.pidfile))
      .then(() => afterStop())
      .catch(fail('stopping failed'));
  };
  const adoptOptions = optionAdopter(commandLine, values, () => {
    if (!stopping) stop('restart with new settings', prepareRestart(sockets));
  });
  const deps = { ...system, log, onBroken, sockets, adoptOptions, environment: process.env };
  const daemon = new Daemon(flags, deps);
  process.on('SIGTERM', () => stop('SIGTERM', exit));
  process.on('SIGINT', () => stop('SIGINT', exit));
  // dockerd reloads its file on this signal, and scripts that send it must not end the daemon.
  process.on('SIGHUP', () => log.warn('settings are not reloaded: restart shoald to apply them'));
  returnFreeMemory(systemClock, log);
  await daemon.start();
  log.info('shoald is up', { hosts: flags.hosts, dataRoot: flags.dataRoot, pid: process.pid });
}

async function main(): Promise<void> {
  // This code stays if the process runs out of work before the daemon is up.
  process.exitCode = exitFailed;
  useSmallPools();
  allowSlowAddresses();
  const given = parseCommandLine(process.argv.slice(2));
  if (given.help) process.stdout.write(usage);
  else if (given.version) process.stdout.write(`shoald version ${readVersion()}\n`);
  else if (given.validate) printValid(await loadOptions(given, process.env));
  else await run(given, await loadOptions(given, process.env));
  process.exitCode = 0;
}

main().catch((error: unknown) => {
  process.stderr.write(`shoald: ${explain(error)}\n`);
  process.exit(isShoalError(error, 'invalid_argument') ? exitUsage : exitFailed);
});
