/** Repeats a change that has lost the race with another change of the same object. */
import { isRefusedAs } from '#model/reasons/refusals';

/** Each conflict means that another change has won, so this many at once all succeed. */
const attemptsMax = 20;

/** One of the two functions must read the object again. */
export async function retryingConflicts<T>(
  change: () => Promise<T>,
  mayRepeat: () => Promise<boolean> = async () => true,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await change();
    } catch (error) {
      if (attempt === attemptsMax || !isRefusedAs(error, 'out-of-sequence')) throw error;
      if (!(await mayRepeat())) throw error;
    }
  }
}
