/** Validates the MTU that a user requests for a network. */
import { mtuMax, mtuMin, mtuMinIpv6 } from '../base/limits.ts';
import { invalid } from '../base/validate.ts';

export function validateMtu(path: string, value: string, isIpv6: boolean): void {
  const whole = /^\d{1,9}$/.test(value) ? Number(value) : -1;
  const least = isIpv6 ? mtuMinIpv6 : mtuMin;
  if (whole >= least && whole <= mtuMax) return;
  const why = isIpv6 ? ' (IPv6 needs so much)' : '';
  throw invalid(path, `MTU "${value}" is not a whole number from ${least}${why} to ${mtuMax}`);
}
