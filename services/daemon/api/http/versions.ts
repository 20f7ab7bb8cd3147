/** The API versions that this server speaks, and the version in a request's path. */
import { HttpError } from './http-error.ts';

export const apiVersion = '1.52';
/** The first release of Docker with `apiVersion`. */
export const dockerRelease = '29.0.0';
/** Every client since 2016 speaks this version or a later one. */
export const minApiVersion = '1.24';

export interface VersionedPath {
  /** The path without the version. */
  readonly path: string;
  /** Undefined if the path has none. */
  readonly version: string | undefined;
}

const versionPattern = /^\/v(\d{1,4})\.(\d{1,4})(\/.*)$/;

/** Negative, zero or positive, as `a` is older than, equal to or newer than `b`. */
export function compareVersions(a: string, b: string): number {
  return Number.parseInt(a, 10) - Number.parseInt(b, 10) || minorOf(a) - minorOf(b);
}

function minorOf(version: string): number {
  const dot = version.indexOf('.');
  return dot === -1 ? 0 : Number.parseInt(version.slice(dot + 1), 10);
}

/** Throws `HttpError` 400 for an unsupported version. Clients parse its text. */
export function splitVersion(path: string): VersionedPath {
  const match = versionPattern.exec(path);
  if (match === null) return { path, version: undefined };
  const version = `${match[1]}.${match[2]}`;
  if (compareVersions(version, apiVersion) > 0) {
    throw new HttpError(
      400,
      `client version ${version} is too new. Maximum supported API version is ${apiVersion}`,
    );
  }
  if (compareVersions(version, minApiVersion) < 0) {
    throw new HttpError(
      400,
      `client version ${version} is too old. Minimum supported API version is ${minApiVersion}, ` +
        'please upgrade your client to a newer version',
    );
  }
  return { path: match[3] ?? '/', version };
}
