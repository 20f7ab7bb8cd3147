/**
 * The entry point of the resolver's process, which answers the DNS queries of containers and
 * outlives shoald. Only shoald starts it, with its exec root as the argument.
 */

import { systemClock } from '#lib/clock';
import { explain } from '#lib/errors';
import { readResolvConf } from '#lib/linux/kernel-files';
import { systemRandom } from '#lib/random';
import { resolverFiles } from '#machine/network/resolver/process/files';
import type { ToSuccessor } from '#machine/network/resolver/process/messages';
import { ResolverProcess } from '#machine/network/resolver/process/resolver-process';

const [, , execRoot] = process.argv;
if (execRoot === undefined || process.send === undefined) {
  process.stderr.write('Error: this program is started by shoald\n');
  process.exit(2);
}
process.title = 'shoal-resolver';
const resolver = new ResolverProcess(resolverFiles(execRoot), {
  clock: systemClock,
  random: systemRandom,
  readResolvConf,
  pid: process.pid,
  // With a callback, a parent that has ended causes no error.
  tellParent: (message) => void process.send?.(message, () => undefined),
  exit: () => process.exit(0),
});
process.on('uncaughtExceptionMonitor', (error) => {
  resolver.log.error("the resolver's process fails", {
    reason: explain(error),
    stack: error.stack,
  });
});
process.on('message', (message: ToSuccessor, handle) => void resolver.receive(message, handle));
process.on('disconnect', () => resolver.parentLeft());
await resolver.start();
