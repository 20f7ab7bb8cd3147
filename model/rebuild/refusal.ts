/** The errors for a request that would act outside a restricted swarm. `what` completes "cannot". */
import { ShoalError } from '#lib/errors';

export function rehearsalRefusal(what: string): ShoalError {
  const why = 'this swarm is a rehearsal, which changes nothing outside itself';
  return new ShoalError('failed_precondition', `cannot ${what}: ${why}`);
}

export function unfinishedRefusal(what: string): ShoalError {
  const why = 'the rebuild of this swarm has not finished: repeat "shoal cluster restore"';
  return new ShoalError('failed_precondition', `cannot ${what}: ${why}`);
}
