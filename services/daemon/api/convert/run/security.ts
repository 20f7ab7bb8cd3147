/** Converts `--security-opt`. */
import type { NodeAccess } from '#machine/runtime/access';
import { invalidJson } from '../codec.ts';
import type { Reader } from '../reader.ts';

interface Security
  extends Pick<NodeAccess, 'maskedPaths' | 'readonlyPaths' | 'hasWritableCgroups'> {
  readonly noNewPrivileges: boolean;
  readonly seccompProfile: string;
  readonly appArmorProfile?: string;
}

/** Options are `KEY=VALUE`, or `KEY:VALUE` from old clients. */
function optionOf(option: string, path: string): Partial<Security> {
  const [, key = '', value = ''] = /^([^=:]*)[=:]?(.*)/s.exec(option) ?? [];
  const isFlag = ['', 'true', 'false'].includes(value);
  if (key === 'no-new-privileges' && isFlag) return { noNewPrivileges: value !== 'false' };
  if (key === 'writable-cgroups' && isFlag) return { hasWritableCgroups: value !== 'false' };
  if (key === 'seccomp') return { seccompProfile: value === 'builtin' ? 'default' : value };
  if (key === 'apparmor' && value !== '') return { appArmorProfile: value };
  if (key === 'systempaths' && value === 'unconfined')
    return { maskedPaths: [], readonlyPaths: [] };
  if (key === 'label' && /^(?:disable$|nested$|(?:user|role|type|level|filetype):)/.test(value))
    return {};
  throw invalidJson(
    path,
    `invalid option "${option}": want no-new-privileges, seccomp=PROFILE, apparmor=PROFILE, ` +
      'label=LABEL, systempaths=unconfined or writable-cgroups',
  );
}

/** `base` has the values of options that the container does not set. */
export function securityOf(host: Reader, base: Security): Security {
  const options = host.texts('SecurityOpt');
  const security = { ...base };
  for (const option of options) Object.assign(security, optionOf(option, host.path('SecurityOpt')));
  return security;
}

/** A warning for each option that asks for a confinement that this node does not apply. */
export function ignoredSecurityOptions(host: Reader, hasAppArmor: boolean): readonly string[] {
  return host.texts('SecurityOpt').flatMap((option) => {
    const ignored = `the security option ${option} is ignored`;
    if (/^label[=:](?!disable$)/.test(option))
      return `${ignored}: containers get no SELinux labels`;
    const hasProfile = /^apparmor[=:](?!unconfined$)/.test(option);
    return hasProfile && !hasAppArmor ? `${ignored}: this node has no AppArmor` : [];
  });
}
