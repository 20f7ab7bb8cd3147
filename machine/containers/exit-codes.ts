/** The exit codes of commands that could not be started, as shells and Docker have them. */

/** `other` is the code for reasons without a code of their own. */
export function exitCodeOfFailure(reason: string, other = 128): number {
  if (/not found|no such file/i.test(reason)) return 127;
  return /permission denied|is a directory/i.test(reason) ? 126 : other;
}
