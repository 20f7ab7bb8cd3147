/** Turns errors of system calls into those of Docker's API. */
import { isShoalError, ShoalError } from '#lib/errors';
import { codeOf } from '#lib/files/walk';

/** In the words of the kernel, which scripts look for. */
const texts: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EBUSY: 'device or resource busy',
  EDQUOT: 'disk quota exceeded',
  EEXIST: 'file exists',
  EIO: 'input/output error',
  EISDIR: 'is a directory',
  ELOOP: 'too many levels of symbolic links',
  ENAMETOOLONG: 'file name too long',
  ENOENT: 'no such file or directory',
  ENOSPC: 'no space left on device',
  ENOTDIR: 'not a directory',
  EPERM: 'operation not permitted',
  EROFS: 'read-only file system',
};

/** `path` is what the caller asked for. Errors that the caller cannot cause stay as they are. */
export function fileError(error: unknown, path: string): unknown {
  const code = codeOf(error);
  if (isShoalError(error) || code === undefined) return error;
  const text = texts[code];
  if (text === undefined) return error;
  const isFull = code === 'ENOSPC' || code === 'EDQUOT';
  return new ShoalError(isFull ? 'resource_exhausted' : 'internal', `${path}: ${text}`, {
    cause: error,
  });
}

export function noSuchFile(path: string, container: string): ShoalError {
  const message = `Could not find the file ${path} in container ${container}`;
  return new ShoalError('not_found', message);
}
