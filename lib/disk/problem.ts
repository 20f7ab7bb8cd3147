/** Recognizes errors that come from the state of a disk, not from the operation that met them. */

export type DiskProblem = 'full' | 'read-only' | 'failing';

const problemsByCode: ReadonlyMap<unknown, DiskProblem> = new Map([
  ['ENOSPC', 'full'],
  ['EDQUOT', 'full'],
  ['EROFS', 'read-only'],
  ['EIO', 'failing'],
]);

/** Other programs, such as containerd, pass on only the text of the system's error. */
const problemsByText: readonly (readonly [RegExp, DiskProblem])[] = [
  [/no space left on device|disk quota exceeded/i, 'full'],
  [/read-only file system/i, 'read-only'],
  [/input\/output error/i, 'failing'],
];

/** Longer chains of causes do not occur, unless they are cycles. */
const causesMax = 8;

/** Looks at the error and its causes. Undefined if the disk is not the reason. */
export function diskProblemOf(error: unknown): DiskProblem | undefined {
  let at = error;
  for (let depth = 0; at instanceof Error && depth < causesMax; depth++, at = at.cause) {
    const { code, message } = at as NodeJS.ErrnoException;
    const problem =
      problemsByCode.get(code) ?? problemsByText.find(([text]) => text.test(message))?.[1];
    if (problem !== undefined) return problem;
  }
  return undefined;
}

export function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'syscall' in error;
}

/** Adds the path to a system error. Node.js leaves it out for calls on an open file. */
export function withPath(error: unknown, path: string): unknown {
  if (!isSystemError(error) || error.path !== undefined) return error;
  return Object.assign(error, { path, message: `${error.message} '${path}'` });
}
