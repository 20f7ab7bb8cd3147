/** What `route ls` and the commands that wait say of nodes that may lack a protection. */

export function lagText(hostnames: string): string {
  return `${hostnames} may still serve it without its newest protections`;
}
