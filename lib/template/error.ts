/** The errors of templates. */
import { BudgetError } from '#lib/budget';

/** A template cannot be parsed or rendered. */
export class TemplateError extends Error {
  /** Like `message`, but without quotes from the template, which may contain a password. */
  readonly reason: string;

  constructor(reason: string, quoted = '') {
    super(`template: ${reason}${quoted === '' ? '' : `: ${quoted}`}`);
    this.reason = reason;
  }
}

/** Says why a template was refused, without quoting it. Throws any other error again. */
export function reasonOf(error: unknown): string {
  if (error instanceof TemplateError) return error.reason;
  if (error instanceof BudgetError) return error.message;
  throw error;
}
