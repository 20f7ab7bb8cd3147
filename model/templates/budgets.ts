/** What the templates of one service may cost, on the managers and for each task on its node. */
import type { BudgetLimits } from '#lib/budget';

const KiB = 1024;
const advice = 'use fewer or simpler templates';

/**
 * All templates in the spec of one task. `{{.Task.Slot}}` takes 14 steps, so each variable of the
 * largest environment may have such a field.
 */
export const specTemplateLimits: BudgetLimits = {
  subject: 'the templates of one service',
  stepsMax: 40_000,
  bytesMax: 4096 * KiB,
  advice,
};

/**
 * The hostname, the aliases in one network, or the names of the volumes. The leader expands these
 * for every task, so they get a small budget besides that of the spec.
 */
export const nameTemplateLimits: BudgetLimits = {
  subject: 'the templates of a hostname, of aliases or of volume names',
  stepsMax: 2_000,
  bytesMax: 64 * KiB,
  advice,
};

/** All secrets and configs of one task. Their templates can contain each other's data. */
export const dataTemplateLimits: BudgetLimits = {
  subject: 'the templates in the secrets and configs of one task',
  stepsMax: 100_000,
  bytesMax: 16_384 * KiB,
  advice,
};

/** A tag may go through all labels and variables of a container. */
export const tagTemplateLimits: BudgetLimits = {
  subject: 'the templates of a log tag',
  stepsMax: 20_000,
  bytesMax: 1024 * KiB,
  advice: 'use a simpler tag',
};
