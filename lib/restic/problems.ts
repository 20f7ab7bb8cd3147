/** The errors of repositories, in plain words. */
import { type ErrorCode, ShoalError } from '../errors.ts';
import type { Repository } from './types.ts';

export const installRestic = 'apt-get install restic';

/** As restic shows the ids of repositories and snapshots. */
export function shortId(id: string): string {
  return id.slice(0, 8);
}

export function problem(code: ErrorCode, { target }: Repository, text: string): ShoalError {
  return new ShoalError(code, target === '' ? text : `backup target ${target}: ${text}`);
}

export function missingRestic(): ShoalError {
  return new ShoalError('failed_precondition', `restic is not installed: run "${installRestic}"`);
}

export function wrongPassword(repository: Repository): ShoalError {
  const text = `the password does not open the repository at ${repository.url}: use the password that it was created with`;
  return problem('permission_denied', repository, text);
}

function adviceOf({ url }: Repository): string {
  return url.startsWith('/')
    ? 'a directory must be the same share, mounted at this path on every node'
    : 'check the URL, and that the storage still has its data';
}

export function noRepository(repository: Repository): ShoalError {
  const text = `there is no repository at ${repository.url}: ${adviceOf(repository)}`;
  return problem('failed_precondition', repository, text);
}

export function otherRepository(repository: Repository, foundId: string): ShoalError {
  const what = `${repository.url} has the repository ${shortId(foundId)}, not ${shortId(repository.repositoryId)}`;
  return problem('failed_precondition', repository, `${what}: ${adviceOf(repository)}`);
}
