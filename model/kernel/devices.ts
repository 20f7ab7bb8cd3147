/** The ways in which users name devices: by path, by number, and by CDI name. */
import { ShoalError } from '#lib/errors';

export interface DeviceMapping {
  /** A device on the node, a link to one, or a directory of devices. */
  readonly source: string;
  readonly target: string;
  /** Any of `r` (read), `w` (write) and `m` (mknod). */
  readonly permissions: string;
}

export interface DeviceRule {
  /** Character devices, block devices, or all. */
  readonly type: 'c' | 'b' | 'a';
  /** Absent for any. */
  readonly major?: number;
  readonly minor?: number;
  readonly access: string;
}

export function isDevicePermissions(text: string): boolean {
  return /^[rwm]{1,3}$/.test(text) && new Set(text).size === text.length;
}

/** Whether the text is `VENDOR/CLASS=NAME`, as in the Container Device Interface. */
export function isCdiName(text: string): boolean {
  return /^[a-z][\w.-]*\/[a-z][\w.-]*=[a-z0-9][\w.:-]*$/i.test(text);
}

/** Parses `SOURCE[:TARGET][:PERMISSIONS]`. Errors: invalid_argument. */
export function parseDevice(text: string): DeviceMapping {
  const [source = '', ...rest] = text.split(':');
  if (rest.length === 1 && isDevicePermissions(rest[0] ?? '')) rest.unshift(source);
  const [target = source, permissions = 'rwm', ...more] = rest;
  const hasPaths = source.startsWith('/') && target.startsWith('/');
  if (hasPaths && isDevicePermissions(permissions) && more.length === 0) {
    return { source, target, permissions };
  }
  throw new ShoalError(
    'invalid_argument',
    `invalid device "${text}": want /PATH[:/PATH][:rwm] or VENDOR/CLASS=NAME`,
  );
}

/** What identifies a device in its container: the path there, or its CDI name. */
export function deviceKey(text: string): string {
  if (text.includes(',')) {
    const reason = 'a service cannot name a device with a comma; use a link to it';
    throw new ShoalError('invalid_argument', `invalid device "${text}": ${reason}`);
  }
  return isCdiName(text) ? text : parseDevice(text).target;
}

/** Parses a rule of the devices cgroup, such as `c 189:* rwm`. Errors: invalid_argument. */
export function parseDeviceRule(text: string): DeviceRule {
  const [, type, major, minor, access = ''] =
    /^([acb]) (\d{1,9}|\*):(\d{1,9}|\*) ([rwm]{1,3})$/.exec(text) ?? [];
  if (type !== 'a' && type !== 'b' && type !== 'c') {
    throw new ShoalError(
      'invalid_argument',
      `invalid device cgroup rule "${text}": want TYPE MAJOR:MINOR ACCESS, such as "c 189:* rwm"`,
    );
  }
  return {
    type,
    ...(major === '*' ? {} : { major: Number(major) }),
    ...(minor === '*' ? {} : { minor: Number(minor) }),
    access,
  };
}
