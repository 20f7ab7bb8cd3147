/**
 * What log drivers tell about a container: its tag, which is a Go template with Docker's fields, and
 * the labels and variables that the log options select.
 */
import { Budget, type BudgetLimits } from '#lib/budget';
import { isShoalError, ShoalError } from '#lib/errors';
import { reasonOf, TemplateError } from '#lib/template/error';
import { type Functions, formatFunctions } from '#lib/template/functions';
import { parseTemplate } from '#lib/template/parse';
import { renderTemplate } from '#lib/template/template';
import { shortId } from '#lib/text/human';
import { linearPattern, type Matches, patternLimits } from '#lib/text/linear-pattern';
import { shortened } from '#lib/text/printable';
import { tagTemplateLimits } from '../templates/budgets.ts';
import type { LogOptions } from './option-values.ts';

type Texts = Readonly<Record<string, string>>;

export const originOptionNames: readonly string[] = [
  ...['env', 'env-regex', 'labels', 'labels-regex'],
  'tag',
];

export interface LogOrigin {
  readonly containerId: string;
  readonly name: string;
  /** The digest of the image's configuration, with `sha256:`. */
  readonly imageId: string;
  /** As the user wrote it. */
  readonly imageName: string;
  readonly command: readonly string[];
  /** ISO 8601. */
  readonly createdAt: string;
  readonly env: Texts;
  readonly labels: Texts;
  /** Of the node. */
  readonly hostname: string;
}

const sample: LogOrigin = {
  containerId: '0'.repeat(64),
  name: '',
  imageId: '',
  imageName: '',
  command: [],
  createdAt: '',
  env: {},
  labels: {},
  hostname: '',
};

/** The fields of tag templates, with Docker's names. */
function fieldsOf(origin: LogOrigin) {
  const { containerId, name, imageId, imageName, command, createdAt, env, labels } = origin;
  return {
    ID: shortId(containerId),
    FullID: containerId,
    Name: name,
    Command: command.join(' '),
    ImageID: shortId(imageId),
    ImageFullID: imageId,
    ImageName: imageName,
    Hostname: origin.hostname,
    DaemonName: 'docker',
    ContainerID: containerId,
    ContainerName: `/${name}`,
    ContainerEntrypoint: command[0] ?? '',
    ContainerArgs: command.slice(1),
    ContainerImageID: imageId,
    ContainerImageName: imageName,
    ContainerCreated: createdAt,
    ContainerEnv: Object.entries(env).map(([key, value]) => `${key}=${value}`),
    ContainerLabels: labels,
  };
}

const fieldNames = Object.keys(fieldsOf(sample))
  .map((name) => `.${name}`)
  .join(', ');

/** A node matches all names of a container at once, so it allows fewer steps than a filter has. */
const optionPatternLimits: BudgetLimits = {
  ...patternLimits,
  subject: 'the patterns of the log options',
  stepsMax: 1_000_000,
};

/** As in Go, a label that a container does not have is an empty text. */
const functions: Functions = {
  ...formatFunctions,
  index: (args, budget) => formatFunctions.index?.(args, budget) ?? '',
};

function render(template: string, origin: LogOrigin, everyBranch: boolean): string {
  if (!template.includes('{{')) return template;
  const missingField = (names: readonly string[], isRoot: boolean): string => {
    if (!isRoot || names[0] === 'ContainerLabels') return '';
    throw new TemplateError(`there is no .${names.join('.')}: fields are ${fieldNames}`);
  };
  try {
    const budget = new Budget(tagTemplateLimits);
    const parsed = parseTemplate(template, functions, budget);
    return renderTemplate(parsed, fieldsOf(origin), { budget, missingField, everyBranch });
  } catch (error) {
    throw new ShoalError('invalid_argument', `log option tag: ${reasonOf(error)}`);
  }
}

/** `fallback` is the driver's own template. */
export function logTag(options: LogOptions, origin: LogOrigin, fallback = '{{.ID}}'): string {
  return render(options.tag || fallback, origin, false);
}

type Kind = 'env' | 'labels';

/** Returns a test for the names that the option `KIND` lists, or that match `KIND-regex`. */
function selection(kind: Kind, options: LogOptions, budget: Budget): Matches {
  const names = new Set((options[kind] ?? '').split(','));
  const expression = options[`${kind}-regex`] ?? '';
  // An empty expression matches nothing, because the option was not given.
  if (expression === '') return (name) => names.has(name);
  const matches = linearPattern(expression, `log option ${kind}-regex`, budget);
  return (name) => names.has(name) || matches(name);
}

/** The labels and variables that are sent with each line. A variable replaces a label. */
export function logAttributes(options: LogOptions, origin: LogOrigin): Texts {
  const budget = new Budget(optionPatternLimits);
  const selected = (kind: Kind): [string, string][] => {
    const isSelected = selection(kind, options, budget);
    return Object.entries(origin[kind]).filter(([name]) => isSelected(name));
  };
  return Object.fromEntries([...selected('labels'), ...selected('env')]);
}

/** A manager holds the attributes of all tasks whose logs it merges, and repeats them per line. */
export const shownAttributesLengthMax = 16 * 1024;

/**
 * What `docker logs --details` shows: the tag only if the options have one. If they are over a
 * limit, the only attribute says so, and the log can still be read.
 */
export function shownAttributes(options: LogOptions, origin: LogOrigin): Texts {
  try {
    const tag = logTag(options, origin, '');
    const all = { ...logAttributes(options, origin), ...(tag === '' ? {} : { tag }) };
    if (JSON.stringify(all).length <= shownAttributesLengthMax) return all;
    return { error: `the log options select more than ${shownAttributesLengthMax} characters` };
  } catch (error) {
    if (!isShoalError(error, 'invalid_argument')) throw error;
    return { error: shortened(error.message) };
  }
}

/** Throws `invalid_argument` for options that fail for every container. */
export function checkOriginOptions(options: LogOptions): void {
  logAttributes(options, sample);
  render(options.tag ?? '', sample, true);
}
