/**
 * Limits the work and the memory that input may cause when it expands: patterns, templates, build
 * arguments, Compose files. All parts of one request draw on one budget, so that many small parts
 * cannot add up to a large cost. Code charges the budget before it allocates or loops.
 */
import { ShoalError } from './errors.ts';

export interface BudgetLimits {
  /** What draws on the budget, in the plural, such as `the templates of one service`. */
  readonly subject: string;
  /** A step is a piece of work of constant size. Each user of a budget defines its steps. */
  readonly stepsMax: number;
  /** A character counts as one byte. */
  readonly bytesMax: number;
  /** What the user can do about a refusal. */
  readonly advice: string;
}

/** Callers catch this error to add the place in the input to its message. */
export class BudgetError extends ShoalError {
  constructor({ subject, advice }: BudgetLimits, excess: string) {
    super('invalid_argument', `${subject} ${excess}: ${advice}`);
  }
}

export class Budget {
  readonly limits: BudgetLimits;
  #steps = 0;
  #bytes = 0;

  constructor(limits: BudgetLimits) {
    this.limits = limits;
  }

  /** The sums of all charges that were granted. */
  get used(): { readonly steps: number; readonly bytes: number } {
    return { steps: this.#steps, bytes: this.#bytes };
  }

  /** Throws a `BudgetError` if the steps do not fit. */
  chargeSteps(steps: number): void {
    const { stepsMax } = this.limits;
    if (!fits(steps, stepsMax - this.#steps)) {
      throw new BudgetError(this.limits, `need more than ${stepsMax} steps`);
    }
    this.#steps += steps;
  }

  /** Throws a `BudgetError` if the bytes do not fit. */
  chargeBytes(bytes: number): void {
    const { bytesMax } = this.limits;
    if (!fits(bytes, bytesMax - this.#bytes)) {
      throw new BudgetError(this.limits, `expand to more than ${bytesMax} bytes`);
    }
    this.#bytes += bytes;
  }
}

/** Amounts are computed from input. A negative one, or NaN, must not refill the budget. */
function fits(amount: number, left: number): boolean {
  return amount >= 0 && amount <= left;
}

/** For input that only its own author waits for, such as `--format` on the command line. */
export function unlimitedBudget(): Budget {
  return new Budget({ subject: '', stepsMax: Infinity, bytesMax: Infinity, advice: '' });
}
