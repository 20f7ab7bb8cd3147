/** Gives the shoald of this machine the options of the Docker Engine beside it. */

import { type Clock, within } from '#lib/clock';
import { messageOf, ShoalError } from '#lib/errors';
import type { AdoptedOptions, DockerOptions } from '#services/daemon/api/backend';
import { problemsOf } from '#services/daemon/options/load';
import { ApiError } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { NotYet, timeOf, until } from '#services/shared/client/wait';
import type { Finding } from '../finding.ts';
import type { Progress } from '../steps.ts';
import { readEngineOptions } from './engine-options.ts';
import { leftFinding, translateOptions } from './translate.ts';

/** shoald stops within 20 s, and starts within a few seconds even on a busy machine. */
const restartDeadlineMs = 90_000;

/** Returns when the daemon runs with the options. It restarts itself if it must. */
export async function applyOptions(
  shoal: Pick<Client, 'post'>,
  body: DockerOptions,
  clock: Clock,
  progress: Progress,
): Promise<AdoptedOptions> {
  const send = (): Promise<AdoptedOptions> => shoal.post('/shoal/v1/takeover/settings', { body });
  const first = await send();
  if (first.isInEffect) return first;
  if (first.added.length > 0) progress(`added to ${first.path}: ${first.added.join(', ')}`);
  progress('restarting shoald with the settings of Docker; containers keep running');
  const deadline = clock.monotonic() + restartDeadlineMs;
  let reason = 'it does not answer';
  const atLimit = (): never => {
    throw new ShoalError(
      'deadline_exceeded',
      `shoald has not restarted with ${first.path} after ${restartDeadlineMs / 1000} s: ${reason}: ` +
        'read its log, start it, and repeat this command',
    );
  };
  const wait = { limitMs: restartDeadlineMs, pace: 'urgent', pausesFirst: true, atLimit } as const;
  return until(timeOf(clock), wait, async () => {
    try {
      const answer = await within(clock, deadline - clock.monotonic(), send());
      if (answer?.isInEffect) return answer;
      if (answer !== undefined) reason = 'it still has its former settings';
    } catch (error) {
      if (error instanceof ApiError && error.status < 500) throw error;
      reason = messageOf(error);
    }
    return new NotYet(reason);
  });
}

/**
 * Call this outside shoald, before the node enters the swarm. Returns the options for which shoald
 * keeps a value of its own.
 */
export async function adoptOptions(
  { engine, shoal }: { readonly engine: Client; readonly shoal: Client },
  clock: Clock,
  progress: Progress,
): Promise<readonly Finding[]> {
  const found = await readEngineOptions(engine);
  const { settings } = translateOptions(found, problemsOf);
  const body = { settings, dockerFile: found.path };
  const { left } = await applyOptions(shoal, body, clock, progress);
  return left.map((each) => leftFinding(found.info.Name, each));
}
