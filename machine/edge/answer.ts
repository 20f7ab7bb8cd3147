/** The action with which HAProxy answers a request itself. */

export function answer(status: number, body: string): string {
  return `return status ${status} content-type text/plain string "${body}\\n"`;
}
