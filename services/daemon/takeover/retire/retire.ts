/** The last step for a node: Shoal takes the place of its Docker Engine. It deletes no data. */
import { dirname, relative } from 'node:path';
import { messageOf } from '#lib/errors';
import type { Progress } from '../steps.ts';
import { type Host, mustRun } from './host.ts';
import { keepBridgeAddresses, removeLeftovers } from './leftovers.ts';
import { type EnginePlaces, isSnap, stopEngine } from './stop-engine.ts';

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
/** The packages with only the Engine: Docker's own, and that of Debian and Ubuntu. */
const enginePackages = ['docker-ce', 'docker.io'];

/** Can be repeated from any point. Returns notes for the operator. */
export async function retire(
  options: RetireOptions,
  host: Host,
  progress: Progress,
): Promise<string[]> {
  const warning = await protectVolumes(options.dockerRoot, host);
  const notes = [`DO NOT DELETE ${options.dockerRoot}: the volumes that Shoal uses are in it.`];
  if (warning !== undefined) notes.push(warning);
  // First: if the node reboots without an Engine, nothing has these addresses any more.
  notes.push(...(await keepBridgeAddresses(host)));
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
  notes.push(...(await removeLeftovers(host)));
  return warning === undefined ? [...notes, ...(await removalNotes(host))] : notes;
}

/** Docker's manual also purges containerd.io, and deletes the directory with the volumes. */
async function removalNotes(host: Host): Promise<string[]> {
  for (const name of enginePackages) {
    if ((await host.realPath(`/var/lib/dpkg/info/${name}.md5sums`)) === undefined) continue;
    return [
      `To remove Docker, run only "apt purge ${name}". Keep the package of containerd, which ` +
        'Shoal needs.',
    ];
  }
  return [];
}

/** Returns a warning if the removal of Docker would delete the volumes. */
async function protectVolumes(dockerRoot: string, host: Host): Promise<string | undefined> {
  if (isSnap(dockerRoot)) return 'DO NOT REMOVE the snap docker, which deletes them.';
  const [root, packaged] = [await host.realPath(dockerRoot), await host.realPath(packagedRoot)];
  if (packaged === undefined || !`${root}/`.startsWith(`${packaged}/`)) return undefined;
  try {
    // An override also applies to later versions of the package.
    if (await host.isExecutable(packagedScript)) {
      const override = ['--force-all', '--update', '--add', 'root', 'root', '644', packagedScript];
      await mustRun(host, 'dpkg-statoverride', ...override);
    }
    const copy = `${packagedRoot}/${purgeScript}`;
    if (await host.isExecutable(copy)) await mustRun(host, 'chmod', 'a-x', copy);
  } catch (error) {
    return `DO NOT PURGE the package docker.io, which deletes them: ${messageOf(error)}`;
  }
  return undefined;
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
    // A relative link also works in a container that mounts /run at another path.
    const inRun = relative(dirname(dockerSocket), apiSocket);
    await host.link(inRun.startsWith('../') ? apiSocket : inRun, dockerSocket);
    return [];
  } catch (error) {
    return [`${dockerSocket} cannot be replaced (${messageOf(error)}): ${advice}`];
  }
}
