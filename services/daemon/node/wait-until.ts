/** Polls a condition that cannot be watched, up to a deadline. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { poll } from '#lib/poll';

const pollMs = 10;

/**
 * Resolves once `condition` holds. Rejects with `deadline_exceeded`; the message contains `what`.
 */
export async function waitUntil(
  clock: Clock,
  deadlineMs: number,
  what: string,
  condition: () => boolean,
): Promise<void> {
  if (await poll(clock, { limitMs: deadlineMs, pauseMs: pollMs }, condition)) return;
  const seconds = Math.round(deadlineMs / 1000);
  const message = `waited ${seconds} s for ${what}; it goes on in the background, see "docker info"`;
  throw new ShoalError('deadline_exceeded', message);
}
