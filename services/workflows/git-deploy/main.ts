/**
 * The process in which the leader deploys one commit. It reads a `GitOrder` and prints a `GitOutcome`.
 * It starts as root, because other users may be unable to read Shoal's files, and gives that up
 * before it reads any input.
 */

import { json } from 'node:stream/consumers';
import { assert } from '#lib/assert';
import { type GitOrder, sandbox } from '#model/git/order';
import { unattendedContext } from '#services/workflows/context/unattended';
import { checkOut } from './checkout.ts';
import { deployCommit } from './deploy.ts';

async function main(): Promise<void> {
  process.setgroups?.([]);
  process.setgid?.(sandbox.userId);
  process.setuid?.(sandbox.userId);
  assert(process.getuid?.() === sandbox.userId, 'a commit is not deployed as root');

  const order = (await json(process.stdin)) as GitOrder;
  const context = unattendedContext(sandbox.socket);
  const outcome = await deployCommit(context, order, checkOut);
  process.stdout.write(JSON.stringify(outcome), () => process.exit(0));
}

// The loader first saves the compiled code, for which it needs root.
setImmediate(main);
