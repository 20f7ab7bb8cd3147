/** The last step for a node: Shoal takes the place of its Docker Engine. It deletes no data. */
import { messageOf } from '#lib/errors';
import type { Progress } from '../steps.ts';
import { type Host, mustRun } from './host.ts';
import { removeLeftovers } from './leftovers.ts';
import { type EnginePlaces, stopEngine } from './stop-engine.ts';

export interface RetireOptions extends EnginePlaces {
  /** The path of this daemon's own API. */
  readonly apiSocket: string;
}

const dockerSocket = '/run/docker.sock';
const packagedRoot = '/var/lib/docker';
/**
 * When docker.io of Debian or Ubuntu is removed, it copies this script into `packagedRoot` if the
 * script is executable. A purge runs the copy, which deletes that directory.
 */
const purgeScript = 'nuke-graph-directory.sh';
const packagedScript = `/usr/share/docker.io/contrib/${purgeScript}`;

/** Can be repeated from any point. Returns notes for the operator. */
export async function retire(
  options: RetireOptions,
  host: Host,
  progress: Progress,
): Promise<string[]> {
  const notes = await protectVolumes(options.dockerRoot, host);
  progress('stopping the Docker Engine');
  notes.push(...(await stopEngine(options, host)));
  notes.push(...(await takeSocket(options.apiSocket, host)));
  const [other] = await host.engines();
  if (other !== undefined) {
    return [
      ...notes,
      `Docker's networks stay, because another Engine runs (process ${other.pid}).`,
    ];
  }
  progress("removing Docker's networks and firewall rules");
  return [...notes, ...(await removeLeftovers(host))];
}

async function protectVolumes(dockerRoot: string, host: Host): Promise<string[]> {
  const notes = [`DO NOT DELETE ${dockerRoot}: the volumes that Shoal uses are in it.`];
  const [root, packaged] = [await host.realPath(dockerRoot), await host.realPath(packagedRoot)];
  if (packaged === undefined || !`${root}/`.startsWith(`${packaged}/`)) return notes;
  try {
    // An override also applies to later versions of the package.
    if (await host.isExecutable(packagedScript)) {
      const override = ['--force-all', '--update', '--add', 'root', 'root', '644', packagedScript];
      await mustRun(host, 'dpkg-statoverride', ...override);
    }
    const copy = `${packagedRoot}/${purgeScript}`;
    if (await host.isExecutable(copy)) await mustRun(host, 'chmod', 'a-x', copy);
  } catch (error) {
    notes.push(`DO NOT PURGE the package docker.io, which deletes them: ${messageOf(error)}`);
  }
  return notes;
}

/**
 * Links Docker's path to the daemon's own socket, because systemd does not start a socket unit for
 * a service that runs. After a reboot the link is gone, and the unit or the daemon serves the path.
 */
async function takeSocket(apiSocket: string, host: Host): Promise<string[]> {
  const server = await host.serverAt(dockerSocket);
  if (server?.startsWith('Shoal/') === true) return [];
  const advice = `set DOCKER_HOST=unix://${apiSocket} for Docker clients.`;
  if (server !== undefined) return [`Another program serves ${dockerSocket}: ${advice}`];
  try {
    await host.link(apiSocket, dockerSocket);
    return [];
  } catch (error) {
    return [`${dockerSocket} cannot be replaced (${messageOf(error)}): ${advice}`];
  }
}
