/** Gives a call a deadline. The call goes on until its client is closed. */
import { type Clock, systemClock, within } from '#lib/clock';

/** `who` names the daemon in the error. */
export async function inTime<T>(
  who: string,
  limitMs: number,
  call: Promise<T>,
  clock: Clock = systemClock,
): Promise<T> {
  const boxed = call.then((value) => ({ value }));
  const answer = await within(clock, limitMs, boxed);
  if (answer === undefined) throw new Error(`${who} did not answer within ${limitMs / 1000} s`);
  return answer.value;
}
