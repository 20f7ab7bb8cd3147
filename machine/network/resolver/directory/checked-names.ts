/** Finds the host names that the health check of a container may dial. Pure. */
import type { ContainerSpec } from '#proto/gen/swarm';

const variable = /\$\{?(\w+)(?::?-)?/g;
/** A service often has the name of its program, as in `consul members`. */
const program = /(?:^|[;&|(\n])[ \t]*(?:[\w/]*sh -c )?[\w./-]+/g;
/** What joins a host name to other text: a URL, bash's sockets, and `-hNAME`. */
const beforeHost = /\/\/|\/dev\/(?:tcp|udp)\/|\s-h/g;
/** Parts of paths and flags do not count. */
const word = /(?<![\w./-])\w[\w.-]*/g;

/** Returns words in lower case, most of which are not names. */
export function checkedNamesOf(container: ContainerSpec | undefined): string[] {
  const { env = [], healthcheck } = container ?? {};
  const command = healthcheck?.test.slice(1).join(' ') ?? '';
  const used = new Set([...command.matchAll(variable)].map(([, name]) => name));
  const values = env
    .filter((entry) => used.has(entry.split('=', 1)[0]))
    .map((entry) => entry.slice(entry.indexOf('=')));
  const text = [command.replace(variable, ' $ ').replace(program, ' '), ...values].join(' ');
  const words = text.replace(beforeHost, ' ').toLowerCase().match(word) ?? [];
  return [...new Set(words.map((one) => one.replace(/\.$/, '')))];
}
