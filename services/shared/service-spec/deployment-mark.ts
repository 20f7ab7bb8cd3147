/** The header that says which deployment of a stack a change of a service belongs to. */
import { ShoalError } from '#lib/errors';

/** The fields of the stored message of this name. */
export interface DeploymentMark {
  readonly number: number;
  /** 0 unless it is a rollback. */
  readonly restored: number;
  readonly removed: readonly string[];
}

export const markHeader = 'shoal-deployment';
/** Each revision of the deployment stores them. */
const removedNamesMax = 20;
const numberPattern = /^(0|[1-9]\d{0,8})$/;
const namePattern = /^[\w.-]{1,63}$/;

/** Such as `number=7&restored=0&removed=shop_old`. */
export function markText({ number, restored, removed }: DeploymentMark): string {
  const fields = new URLSearchParams({ number: String(number), restored: String(restored) });
  for (const name of removed.slice(0, removedNamesMax)) fields.append('removed', name);
  return String(fields);
}

/** Undefined for an empty text. Throws `invalid_argument`. */
export function parseMark(text: string): DeploymentMark | undefined {
  if (text === '') return undefined;
  const fields = new URLSearchParams(text);
  const numbers = [fields.get('number') ?? '', fields.get('restored') ?? '0'];
  const [number = 0, restored = 0] = numbers.map(Number);
  const removed = fields.getAll('removed');
  const hasNumbers = numbers.every((each) => numberPattern.test(each)) && restored < number;
  const hasNames = removed.length <= removedNamesMax && removed.every((n) => namePattern.test(n));
  if (hasNumbers && hasNames) return { number, restored, removed };
  const want = `number=N[&restored=EARLIER], and up to ${removedNamesMax} times &removed=SERVICE`;
  throw new ShoalError('invalid_argument', `invalid header ${markHeader}: want ${want}`);
}
