/**
 * The work of the commands that take over a Docker Swarm. It is a bundle of its own, which the
 * command line loads on demand, so that other commands start without it.
 */
export { check } from './commands/check.ts';
export { finish } from './commands/finish.ts';
export { join } from './commands/join.ts';
export { move, undo } from './commands/move.ts';
export { plan } from './commands/plan.ts';
export { backupFromDocker } from './commands/restore.ts';
export { start } from './commands/start.ts';
export { status, verify } from './commands/status.ts';
export type { TakeoverContext } from './context.ts';
