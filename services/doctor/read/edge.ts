/** Reads whether this machine has HAProxy, and what listens on the ports of routes. */
import { existsSync } from 'node:fs';
import { readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { unlessMissing } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import { Master, masterSocket } from '#machine/edge/master';
import { Program, programPaths } from '#machine/edge/program';
import { portOwner, whileAlive } from '#machine/edge/taken-ports';
import { edgePorts } from '../ports.ts';
import type { Edge } from '../types.ts';

/** Tells the daemon's HAProxy from that of the distribution, and from one in a container. */
async function runningProxyDirectory(): Promise<string | undefined> {
  const network = await readlink('/proc/self/ns/net');
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const line = (await whileAlive(readFile(`/proc/${pid}/cmdline`, 'utf8'))) ?? '';
    const [program = '', ...args] = line.split('\0');
    const directory = args.includes('-C') ? args[args.indexOf('-C') + 1] : undefined;
    if (!program.endsWith('haproxy') || directory === undefined) continue;
    if ((await whileAlive(readlink(`/proc/${pid}/ns/net`))) !== network) continue;
    if (existsSync(join(directory, masterSocket))) return directory;
  }
  return undefined;
}

/** A raw socket shows its protocol in the place of the port. */
async function readVrrpFamilies(): Promise<(4 | 6)[]> {
  const hasSocket = async (file: string): Promise<boolean> =>
    /^ *\d+: \w+:0070 /m.test((await unlessMissing(readFile(`/proc/net/${file}`, 'utf8'))) ?? '');
  const found = { 4: await hasSocket('raw'), 6: await hasSocket('raw6') };
  return ([4, 6] as const).filter((family) => found[family]);
}

export async function readEdge(run: RunCommand, clock: Clock): Promise<Edge> {
  const directory = await runningProxyDirectory();
  const isRunning = directory !== undefined;
  const silentPids = isRunning ? await new Master(directory, clock).silentProcesses() : [];
  const takenPorts: Edge['takenPorts'][number][] = [];
  for (const port of isRunning ? [] : edgePorts) {
    const owner = await portOwner(port);
    if (owner !== undefined) takenPorts.push({ port, owner });
  }
  const program = new Program(programPaths(), run);
  const hasHaproxy = (await program.version()) !== '';
  const lacksFilters = await program.lacksFilters();
  const vrrpFamilies = await readVrrpFamilies();
  return { hasHaproxy, lacksFilters, vrrpFamilies, isRunning, silentPids, takenPorts };
}
