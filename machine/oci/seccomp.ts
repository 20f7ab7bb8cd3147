/**
 * The system call filter of a container. By default it allows the calls in `syscalls.ts`, including
 * those for the container's capabilities. The others that the file names fail with EPERM. Unknown
 * calls fail with ENOSYS, so that a newer C library falls back to older ones under every runtime.
 */
import { ShoalError } from '#lib/errors';
import type { HostCapabilities } from './host-capabilities.ts';
import type { OciSeccomp, OciSyscallArgument, OciSyscallRule } from './oci.ts';
import {
  baseSyscalls,
  forbiddenSyscalls,
  syscallsByArchitecture,
  syscallsByCapability,
} from './syscalls.ts';

/**
 * By architecture of the node: the architectures whose programs its kernel runs. A program of an
 * architecture that the filter does not list is killed. x32 is left out: no distribution has such
 * programs, and each architecture adds milliseconds to the start of every container.
 */
const architectures: Readonly<Record<string, readonly string[]>> = {
  amd64: ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86'],
  arm64: ['SCMP_ARCH_AARCH64', 'SCMP_ARCH_ARM'],
  riscv64: ['SCMP_ARCH_RISCV64'],
  ppc64le: ['SCMP_ARCH_PPC64LE'],
  s390x: ['SCMP_ARCH_S390X', 'SCMP_ARCH_S390'],
  arm: ['SCMP_ARCH_ARM'],
  '386': ['SCMP_ARCH_X86'],
};

const allow = 'SCMP_ACT_ALLOW';
const refuse = 'SCMP_ACT_ERRNO';
const eperm = 1;
const enosys = 38;
/** The CLONE_NEW* bits of clone(2): mount, cgroup, uts, ipc, user, pid and network namespaces. */
const cloneNamespaceFlags = [17, 25, 26, 27, 28, 29, 30].map((bit) => 1 << bit);
const afAlg = 38;
const afVsock = 40;
/** The Linux, BSD and UNAME26 personalities, and the value that only queries. */
const personalities = [0x0, 0x0008, 0x20000, 0x20008, 0xffffffff];
/** Turns off the randomization of addresses. Debuggers ask for it, and report the error. */
const addressNoRandomize = 0x40000;

function refusedIf(name: string, argument: OciSyscallArgument): OciSyscallRule {
  return { names: [name], action: refuse, errnoRet: eperm, args: [argument] };
}

/**
 * Allows clone without new namespaces. A filter cannot read the flags of clone3 behind their
 * pointer, so that call fails with ENOSYS, and the C library uses clone.
 */
function cloneRules(architecture: string): OciSyscallRule[] {
  // s390x swaps the first two arguments of clone.
  const masked = { index: architecture === 's390x' ? 1 : 0, op: 'SCMP_CMP_MASKED_EQ' };
  const all = cloneNamespaceFlags.reduce((sum, flag) => sum | flag);
  return [
    { names: ['clone'], action: allow, args: [{ ...masked, value: all, valueTwo: 0 }] },
    ...cloneNamespaceFlags.map((value) =>
      refusedIf('clone', { ...masked, value, valueTwo: value }),
    ),
  ];
}

/**
 * Allows all socket families except AF_ALG, which exposes rarely used kernel code, and AF_VSOCK,
 * which reaches the hypervisor and ignores network namespaces. A rule can have only one comparison
 * per argument, hence three rules.
 */
const socketRules: readonly OciSyscallRule[] = [
  { op: 'SCMP_CMP_LT', value: afAlg },
  { op: 'SCMP_CMP_EQ', value: afAlg + 1 },
  { op: 'SCMP_CMP_GT', value: afVsock },
].map((range) => ({ names: ['socket'], action: allow, args: [{ index: 0, ...range }] }));

const personalityRules: readonly OciSyscallRule[] = personalities.map((value) => ({
  names: ['personality'],
  action: allow,
  args: [{ index: 0, value, op: 'SCMP_CMP_EQ' }],
}));

const refusedArguments: readonly OciSyscallRule[] = [
  refusedIf('socket', { index: 0, value: afAlg, op: 'SCMP_CMP_EQ' }),
  refusedIf('socket', { index: 0, value: afVsock, op: 'SCMP_CMP_EQ' }),
  refusedIf('personality', { index: 0, value: addressNoRandomize, op: 'SCMP_CMP_EQ' }),
];

/** `cloneRules` decide about the two calls that create processes. */
const privilegedSyscalls = new Set(
  [...forbiddenSyscalls, ...Object.values(syscallsByCapability).flat()].filter(
    (name) => name !== 'clone' && name !== 'clone3',
  ),
);

function renderDefault(architecture: string, capabilities: readonly string[]): OciSeccomp {
  const byCapability = capabilities.flatMap((name) => syscallsByCapability[name] ?? []);
  const byArchitecture = syscallsByArchitecture[architecture] ?? [];
  const known = architectures[architecture];
  const allowed = new Set([...baseSyscalls, ...byArchitecture, ...byCapability]);
  return {
    defaultAction: refuse,
    defaultErrnoRet: enosys,
    ...(known === undefined ? {} : { architectures: known }),
    syscalls: [
      { names: [...allowed], action: allow },
      { names: [...privilegedSyscalls.difference(allowed)], action: refuse, errnoRet: eperm },
      ...socketRules,
      ...personalityRules,
      ...refusedArguments,
      ...(capabilities.includes('CAP_SYS_ADMIN') ? [] : cloneRules(architecture)),
    ],
  };
}

interface RuleCondition {
  readonly caps?: readonly string[] | null;
  readonly arches?: readonly string[] | null;
}

/** Docker's format of profiles adds conditions, which the runtime would ignore. */
interface ProfileRule extends Partial<OciSyscallRule> {
  readonly action: string;
  readonly name?: string;
  readonly includes?: RuleCondition | null;
  readonly excludes?: RuleCondition | null;
}

interface Profile extends Omit<OciSeccomp, 'syscalls'> {
  readonly archMap?: readonly {
    readonly architecture: string;
    readonly subArchitectures?: readonly string[] | null;
  }[];
  readonly syscalls: readonly ProfileRule[];
}

/** Keeps the rules and architectures that apply to this container. */
function renderProfile(
  { archMap, ...profile }: Profile,
  architecture: string,
  capabilities: readonly string[],
): OciSeccomp {
  const has = (name: string): boolean => capabilities.includes(name);
  const syscalls = profile.syscalls.flatMap(({ includes, excludes, name, ...rule }) => {
    const isExcluded = excludes?.arches?.includes(architecture) || excludes?.caps?.some(has);
    const isForNode = !includes?.arches?.length || includes.arches.includes(architecture);
    if (isExcluded || !isForNode || !(includes?.caps ?? []).every(has)) return [];
    return [{ ...rule, names: name ? [name] : (rule.names ?? []) }];
  });
  const own = archMap?.find((each) => each.architecture === architectures[architecture]?.[0]);
  if (own === undefined) return { ...profile, syscalls };
  return {
    ...profile,
    architectures: [own.architecture, ...(own.subArchitectures ?? [])],
    syscalls,
  };
}

/** Throws `invalid_argument` unless the text has the form of a profile. */
export function parseProfile(text: string): Profile {
  let profile: Partial<Profile> | null;
  try {
    profile = JSON.parse(text) as Partial<Profile> | null;
  } catch (cause) {
    throw new ShoalError('invalid_argument', 'the seccomp profile is not JSON', { cause });
  }
  if (typeof profile?.defaultAction !== 'string' || !Array.isArray(profile.syscalls)) {
    throw new ShoalError(
      'invalid_argument',
      'the seccomp profile must have a defaultAction and a list of syscalls',
    );
  }
  return { ...profile, defaultAction: profile.defaultAction, syscalls: profile.syscalls };
}

/** Whether it is the JSON of a user's profile. */
export function isOwnProfile(profile: string): boolean {
  return !['', 'default', 'unconfined'].includes(profile);
}

/**
 * `profile` is `default`, `unconfined` or the JSON of a profile. Returns undefined for no filter.
 */
export function renderSeccomp(
  profile: string,
  capabilities: readonly string[],
  info: HostCapabilities,
): OciSeccomp | undefined {
  if (profile === 'unconfined') return undefined;
  if (!isOwnProfile(profile)) {
    return info.hasSeccomp ? renderDefault(info.architecture, capabilities) : undefined;
  }
  if (!info.hasSeccomp) {
    throw new ShoalError('failed_precondition', "this node's kernel has no seccomp filters");
  }
  try {
    return renderProfile(parseProfile(profile), info.architecture, capabilities);
  } catch (cause) {
    if (!(cause instanceof TypeError)) throw cause;
    const message = 'the seccomp profile has a malformed entry in syscalls or archMap';
    throw new ShoalError('invalid_argument', message, { cause });
  }
}
