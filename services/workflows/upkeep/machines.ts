/** `Machines` through the user's ssh. The scripts also work where an older Shoal is installed. */

import { sh } from '#lib/process/script';
import { rebootRequiredFile } from '#model/node/reboot';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { UserContext } from '#services/workflows/context/context';
import {
  packageKind,
  type RemoteCommand,
  runScript,
  type SshFlags,
} from '#services/workflows/context/through-ssh';
import type { Facts, Machines, Package } from './types.ts';

export interface LoginFlags extends SshFlags {
  readonly sshUser?: string;
  readonly sshByName?: boolean;
}

export const bootIdFile = '/proc/sys/kernel/random/boot_id';
/** ssh ends with this code if it has no connection, or loses it. */
const sshFailedCode = 255;
/** ssh uses the first value of an option, so the user's options win. */
const timeouts = ['ConnectTimeout=10', 'ServerAliveInterval=5'];
const linesShownMax = 10;

/** systemd holds the socket open, so a client waits for a daemon that cannot start. */
const shoal = sh`$sudo timeout 60 shoal -H unix:///run/shoal/docker.sock`;

const readFacts = sh`$sudo true
boot=$(cat ${bootIdFile})
echo "boot: $boot"
[ ! -e ${rebootRequiredFile} ] || echo "required: yes"
echo "architecture: $(dpkg --print-architecture 2>/dev/null)"
echo "package: $(dpkg-query --show --showformat="\\\${db:Status-Status} \\\${Version}" shoal 2>/dev/null)"
${shoal} info --format "daemon: {{.Swarm.LocalNodeState}} {{.Swarm.NodeID}}" 2>/dev/null || true`;

const readPackage = sh`case $kind in
  deb) dpkg-deb --field "$folder/shoal.deb" Package Version Architecture ;;
  tgz) tar -xzOf "$folder/shoal.tgz" package/package.json ;;
esac`;

/**
 * Prints the version that apt would install. An unreachable repository is an error, because its old
 * list would make the node look up to date.
 */
const askApt = sh`$sudo apt-get update -o APT::Update::Error-Mode=any >/dev/null
apt-cache show --no-all-versions shoal 2>/dev/null || true`;

/**
 * The output goes to a file, so that the installation goes on if the connection ends. A package file
 * may have new dependencies, which old package lists no longer lead to.
 */
const install = sh`apt_install() {
  $sudo env DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall --no-remove \\
    -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold "$1"
}
upgrade() {
  case $kind in
    "") apt_install "shoal=$version" ;;
    deb) $sudo apt-get update || true
      apt_install "$folder/shoal.deb" ;;
    tgz) $sudo npm install --global "$folder/shoal.tgz" && $sudo shoal-setup &&
      $sudo systemctl restart shoald.service ;;
  esac
}
upgrade </dev/null >"$folder/log" 2>&1 || { cat "$folder/log"; exit 1; }`;

const unlock = sh`printf "%s\\n" "$key" | ${shoal} swarm unlock`;

const reboot = sh`echo "login: yes"
[ "$(cat ${bootIdFile})" != "$boot" ] || $sudo systemctl reboot`;

/** The login may print other lines, too. */
function fieldOf(output: string, name: string): string {
  return new RegExp(`^${name}: (.*)$`, 'm').exec(output)?.[1]?.trim() ?? '';
}

function factsOf(output: string): Facts {
  const [status = '', version = ''] = fieldOf(output, 'package').split(' ');
  const [state = '', nodeId = ''] = fieldOf(output, 'daemon').split(' ');
  return {
    bootId: fieldOf(output, 'boot'),
    needsReboot: fieldOf(output, 'required') !== '',
    architecture: fieldOf(output, 'architecture'),
    packageVersion: status === 'config-files' ? '' : version,
    isConfigured: status === 'installed',
    state,
    nodeId,
  };
}

function packageOf(kind: string, output: string): Package {
  const ofJson = (key: string): string => new RegExp(`"${key}": *"(.*?)"`).exec(output)?.[1] ?? '';
  const name = kind === 'deb' ? fieldOf(output, 'Package') : ofJson('name');
  if (name !== 'shoal') throw new Error(`it contains "${name}", not Shoal`);
  if (kind !== 'deb') return { kind: 'tgz', version: ofJson('version'), architecture: 'all' };
  const architecture = fieldOf(output, 'Architecture');
  return { kind, version: fieldOf(output, 'Version'), architecture };
}

function offerOf(output: string): Package {
  // apt also shows an installed package that no repository has, but without a file.
  if (fieldOf(output, 'Filename') === '') {
    throw new Error(
      'its apt repositories have no Shoal, or only older versions: add the repository of Shoal, ' +
        'or give a file with --package',
    );
  }
  return { kind: 'deb', version: fieldOf(output, 'Version'), architecture: 'all', isFromApt: true };
}

function targetOf({ Description, Status }: NodeJson, { sshUser, sshByName }: LoginFlags): string {
  const host = (sshByName === true ? Description.Hostname : Status.Addr) ?? '';
  // A node chooses its own name, and the user's configuration of ssh may give it to a shell.
  if (!/^[\w:][\w.:-]*$/.test(host)) throw new Error(`"${host}" is not an address for ssh`);
  return sshUser === undefined ? host : `${sshUser}@${host}`;
}

export function machinesThroughSsh(
  context: Pick<UserContext, 'runWith'>,
  flags: LoginFlags,
  unlockKey: () => string,
): Machines {
  const run = async (
    node: NodeJson,
    command: RemoteCommand,
    { sendsPackage = false, mayDisconnect = false } = {},
  ): Promise<string> => {
    const target = targetOf(node, flags);
    const file = sendsPackage && flags.package !== undefined ? { package: flags.package } : {};
    const sshFlags = { ...file, sshOption: [...flags.sshOption, ...timeouts] };
    let output = '';
    const code = await runScript(context, target, command, sshFlags, (text) => {
      output += text;
    });
    const wasCut = mayDisconnect && code === sshFailedCode && fieldOf(output, 'login') !== '';
    if (code === 0 || wasCut) return output;
    const lines = output.trim().split(/\r?\n/).slice(-linesShownMax);
    const reason = lines.filter((line) => !line.startsWith('login: ')).join('\n');
    throw new Error(`"ssh ${target}" has failed: ${reason || `exit code ${code}`}`);
  };
  return {
    read: async (node) => factsOf(await run(node, { values: {}, line: readFacts })),
    inspectPackage: async (node) => {
      if (flags.package === undefined)
        return offerOf(await run(node, { values: {}, line: askApt }));
      const output = await run(node, { values: {}, line: readPackage }, { sendsPackage: true });
      return packageOf(await packageKind(flags.package), output);
    },
    install: async (node, version) => {
      await run(node, { values: { version }, line: install }, { sendsPackage: true });
    },
    unlock: async (node) => {
      await run(node, { values: { key: unlockKey() }, line: unlock });
    },
    reboot: async (node, boot) => {
      await run(node, { values: { boot }, line: reboot }, { mayDisconnect: true });
    },
  };
}
