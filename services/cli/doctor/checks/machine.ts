/** Checks what the machine offers containers: kernel, cgroups, disk, clock and links. Pure. */
import { installCommandFor, packagesCommand } from '#lib/process/packages';
import { needsNetavark, versionProblem } from '#machine/builds/buildah/version';
import { isKernelCode, kernelFeatures } from '#model/reasons/kernel-features';
import type { CodedWarning, LackCode } from '#model/reasons/lacks';
import { adviceOn, findingIn, problemIn } from '../finding.ts';
import { swarmLink } from '../ports.ts';
import type { Facts, Finding } from '../types.ts';

const kernelArguments =
  'add cgroup_enable=memory to the kernel command line (on a Raspberry Pi in ' +
  '/boot/firmware/cmdline.txt) and reboot';
const controllers: readonly (readonly [string, string, string | undefined])[] = [
  ['memory', 'memory limits of containers have no effect', kernelArguments],
  ['cpu', 'processor limits of containers have no effect', undefined],
  ['pids', 'process limits of containers have no effect', undefined],
];

function fixFor(code: string, packageManager: string): string | undefined {
  if (!isKernelCode(code)) return undefined;
  if (code === 'no-wireguard') {
    // Not all other distributions have wireguard-go, and one unknown name fails the whole command.
    if (packageManager !== 'apt-get') return installCommandFor(packageManager, 'wg');
    return installCommandFor(packageManager, 'wg', 'wireguard-go');
  }
  if (code === 'no-ipv6') return 'sysctl -w net.ipv6.conf.default.disable_ipv6=0';
  return `modprobe -a ${kernelFeatures[code].modules.join(' ')}`;
}

/** With these, containers cannot start at all. */
const fatalCodes: readonly LackCode[] = ['no-namespaces', 'no-veth', 'no-isolation'];

export function describeLack({ code, message }: CodedWarning, packageManager: string): Finding {
  const level = fatalCodes.some((fatal) => fatal === code) ? 'problem' : 'advice';
  return findingIn('Kernel', level, message, fixFor(code, packageManager));
}

export function checkKernel({ machine }: Facts): Finding[] {
  const topic = 'Kernel';
  const { missingPrograms: missing, packageManager } = machine;
  const lack = `programs are missing: ${missing.join(', ')}`;
  return [
    ...(missing.length === 0
      ? []
      : [problemIn(topic, lack, installCommandFor(packageManager, ...missing))]),
    ...machine.networkLacks.map((each) => describeLack(each, packageManager)),
    ...controllers
      .filter(([name]) => !machine.controllers.has(name))
      .map(([name, consequence, advice]): Finding => {
        const message = `the cgroup controller ${name} is missing: ${consequence}`;
        const end = advice === undefined ? '' : `; ${advice}`;
        return adviceOn(topic, `${message}${end}`);
      }),
    ...(machine.hasSeccomp
      ? []
      : [adviceOn(topic, 'the kernel has no seccomp: containers may use all system calls')]),
  ];
}

const mebibyte = 1024 ** 2;
/** An image and the next snapshot of the swarm's state need this much. */
const freeBytesMin = 1024 * mebibyte;
const freePartMin = 0.1;
/** File systems that cannot carry the layers of images, by their numbers in statfs(2). */
const unfitTypes: ReadonlyMap<number, string> = new Map([
  [0x6969, 'NFS'],
  [0x794c7630, 'an overlay'],
  [0xff534d42, 'CIFS'],
]);

export function checkDisk({ machine }: Facts): Finding[] {
  const topic = 'Disk';
  const { path, type, totalBytes, freeBytes, totalFiles, freeFiles } = machine.disk;
  const unfit = unfitTypes.get(type);
  const findings: Finding[] = [];
  if (unfit !== undefined) {
    const message = `${path} is on ${unfit}, which cannot hold images: move it with --data-root`;
    findings.push(problemIn(topic, message));
  }
  // Beside a Docker Engine, the docker client would prune that engine.
  const fix = 'shoal image prune --all';
  if (freeBytes < freeBytesMin) {
    const free = Math.floor(freeBytes / mebibyte);
    const message = `only ${free} MiB are free at ${path}: images and the swarm's state need 1 GiB`;
    findings.push(problemIn(topic, message, fix));
  } else if (freeBytes < totalBytes * freePartMin) {
    const part = Math.floor((freeBytes / totalBytes) * 100);
    findings.push(adviceOn(topic, `only ${part}% are free at ${path}`, fix));
  }
  // Some file systems have no fixed number of files, and report 0.
  if (totalFiles > 0 && freeFiles < totalFiles * freePartMin) {
    const message = `only ${freeFiles} more files fit on the disk of ${path}`;
    findings.push(adviceOn(topic, message, fix));
  }
  return findings;
}

/** Only advice, because most nodes never build. */
export function checkBuilds({ machine }: Facts): Finding[] {
  const { version, hasNetavark, sandboxFailure } = machine.builder;
  const advice = (message: string, fix?: string): Finding[] => [adviceOn('Builds', message, fix)];
  if (version === undefined) {
    return advice(
      'this node cannot build images without buildah',
      installCommandFor(machine.packageManager, 'buildah'),
    );
  }
  const problem = versionProblem(version);
  if (problem !== undefined) return advice(problem);
  if (sandboxFailure !== undefined) {
    return advice(`the sandbox for builds does not start: ${sandboxFailure}`);
  }
  if (hasNetavark || !needsNetavark(version)) return [];
  return advice(
    'this version of buildah does not start without netavark',
    installCommandFor(machine.packageManager, 'netavark'),
  );
}

export function checkTime({ machine }: Facts): Finding[] {
  if (machine.isTimeSynchronized !== false) return [];
  const message =
    'the clock is not synchronized: with a clock that is minutes off, this node cannot join, ' +
    'because it rejects the certificates of the swarm';
  const { packageManager } = machine;
  const client = packageManager === 'apt-get' ? 'systemd-timesyncd' : 'chrony';
  const install = packagesCommand(packageManager, [client]);
  const then = packageManager === '' ? ', and run:' : ' &&';
  return [adviceOn('Time', message, `${install}${then} timedatectl set-ntp true`)];
}

/** IPv6 needs packets of 1,280 bytes inside the tunnel, whose headers take up to 150. */
const mtuBytesMin = 1_430;

/** Gives no command: the path may not carry larger packets, and would then lose them. */
export function checkLinks({ machine, info, overlays = [] }: Facts): Finding[] {
  const link = swarmLink(machine.links, info);
  const affected = overlays.filter(({ subnets }) => subnets.some((one) => one.includes(':')));
  if (link === undefined || link.mtuBytes >= mtuBytesMin || affected.length === 0) return [];
  const message =
    `the MTU of ${link.name} is ${link.mtuBytes} bytes: below ${mtuBytesMin}, networks with ` +
    `IPv6 do not work between nodes; create ${affected.map(({ name }) => name).join(', ')} ` +
    'without IPv6, or use a link that carries larger packets';
  return [adviceOn('Network', message)];
}
