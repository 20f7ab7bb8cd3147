/** Words a problem of the swarm, for terminals and for alerts. Pure. */

export function objectWords(type: string, name: string): string {
  return type === 'swarm' ? 'the swarm' : `${type.replace('-', ' ')} ${name}`;
}

/** Causes of nodes and of the swarm continue the object's name; others follow a colon. */
export function problemWords(object: string, cause: string): string {
  if (cause.startsWith('the swarm ')) return cause;
  return `${object}${/^(is|has|needs|does) /.test(cause) ? '' : ':'} ${cause}`;
}
