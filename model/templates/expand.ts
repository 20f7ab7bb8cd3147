/**
 * Templates in the environment, mounts, host names and labels of a service's containers:
 * `{{.Node.Hostname}}`, `{{index .Service.Labels "x"}}`, `{{if eq .Task.Slot "1"}}…{{end}}`. They
 * are Go templates with Swarm's fields.
 */

import { Budget } from '#lib/budget';
import { ShoalError, unlessInvalid } from '#lib/errors';
import { reasonOf, TemplateError } from '#lib/template/error';
import { type Functions, goFunctions, joined, show, type Value } from '#lib/template/functions';
import { parseTemplate } from '#lib/template/parse';
import { type RenderOptions, renderTemplate } from '#lib/template/template';
import type { NodeDescription, Task } from '#proto/gen/swarm';
import { expandedDataBytesMax, templateLengthMax } from '../base/limits.ts';
import { taskName } from '../base/task-name.ts';
import { sourceServiceId } from '../service/one-off.ts';
import type { Labels } from '../settings/table.ts';
import { dataTemplateLimits, nameTemplateLimits, specTemplateLimits } from './budgets.ts';

/** The fields of the templates, with the names that templates use. */
interface Fields {
  readonly Service: { readonly ID: string; readonly Name: string; readonly Labels: Labels };
  readonly Node: {
    readonly ID: string;
    readonly Hostname: string;
    readonly Platform: { readonly Architecture: string; readonly OS: string };
  };
  /** `Slot` is the node's id for a task without a slot. */
  readonly Task: { readonly ID: string; readonly Name: string; readonly Slot: string };
}

/** For one pass over the templates of a task: all of them draw on these budgets. */
export interface TemplateContext extends Fields {
  readonly specBudget: Budget;
  readonly dataBudget: Budget;
}

export function templateContextOf(task: Task, node: NodeDescription | undefined): TemplateContext {
  return {
    Service: {
      ID: sourceServiceId(task),
      Name: task.serviceAnnotations?.name ?? '',
      Labels: task.serviceAnnotations?.labels ?? {},
    },
    Node: {
      ID: task.nodeId,
      Hostname: node?.hostname ?? '',
      Platform: {
        Architecture: node?.platform?.architecture ?? '',
        OS: node?.platform?.os ?? '',
      },
    },
    Task: {
      ID: task.id,
      Name: taskName(task),
      Slot: task.slot === 0 ? task.nodeId : String(task.slot),
    },
    specBudget: new Budget(specTemplateLimits),
    dataBudget: new Budget(dataTemplateLimits),
  };
}

/** Go's functions and Swarm's `join`, which takes the separator first. */
const functions: Functions = {
  ...goFunctions,
  index: (args, budget) => goFunctions.index?.(args, budget) ?? '',
  join: ([separator, ...texts], budget) => joined(texts, show(separator, budget), budget),
};

/** An example for checking whether the fields in a template exist; its labels are unknown. */
const sample: Fields = {
  Service: { ID: '', Name: '', Labels: {} },
  Node: { ID: '', Hostname: '', Platform: { Architecture: '', OS: '' } },
  Task: { ID: '', Name: '', Slot: '' },
};

const fieldNames = Object.keys(sample)
  .map((name) => `.${name}`)
  .join(', ');

/**
 * Throws `invalid_argument` with the reason, but without the text, because values of the
 * environment may be passwords.
 */
export function expandTemplate(text: string, context: TemplateContext): string {
  return expandTemplates([text], context)[0] ?? '';
}

/** One limit applies to all results together, because each may contain the same long label. */
export function expandTemplates(texts: readonly string[], context: TemplateContext): string[] {
  return expandAll(texts, context, context.specBudget);
}

/**
 * Expands a hostname, the aliases in one network or the names of a task's volumes. The leader and
 * the node both use this function, so they agree on whether the names are within their budget.
 */
export function expandNames(texts: readonly string[], context: TemplateContext): string[] {
  return expandAll(texts, context, new Budget(nameTemplateLimits));
}

/** The steps that `expandNames` takes, whether it succeeds or not. */
export function stepsOfNames(texts: readonly string[], context: TemplateContext): number {
  const budget = new Budget(nameTemplateLimits);
  unlessInvalid(() => expandAll(texts, context, budget));
  return budget.used.steps;
}

function expandAll(texts: readonly string[], context: TemplateContext, budget: Budget): string[] {
  const options: RenderOptions = { budget, print, missingField: refuseField };
  let length = 0;
  return texts.map((text) => {
    if (!text.includes('{{')) return text;
    return withCode(() => {
      const template = parseTemplate(text, functions, budget);
      const result = renderTemplate(template, fieldsOf(context), options);
      length += result.length;
      checkLength(length, templateLengthMax);
      return result;
    });
  });
}

function fieldsOf({ Service, Node, Task }: TemplateContext): Fields {
  return { Service, Node, Task };
}

function checkLength(length: number, lengthMax: number): void {
  if (length > lengthMax) throw new TemplateError(`the result is longer than ${lengthMax}`);
}

/** What the template of a secret or config can read in addition to the fields. */
export interface DataSources {
  /** The data of the task's secret with this target; undefined if there is none. */
  secret(target: string): Uint8Array | undefined;
  /** The data of the task's config with this target; undefined if there is none. */
  config(target: string): Uint8Array | undefined;
  /** The variable in the task's spec; empty if there is none. */
  env(name: string): string;
}

/**
 * Expands the data of a secret or config. As in Go, the template works on bytes, so that parts in
 * any encoding stay as they are. Throws `invalid_argument` with the reason, but never quotes data.
 */
export function expandData(
  data: Uint8Array,
  context: TemplateContext,
  sources: DataSources,
): Uint8Array {
  if (!Buffer.from(data.buffer, data.byteOffset, data.byteLength).includes('{{')) return data;
  const budget = context.dataBudget;
  const read = (bytes: Uint8Array): string => {
    budget.chargeBytes(bytes.length);
    return byteText(bytes);
  };
  const readOf =
    (kind: 'secret' | 'config') =>
    ([target]: readonly Value[]): Value => {
      budget.chargeSteps(lookupSteps);
      const found = sources[kind](textOfBytes(show(target, budget)));
      if (found !== undefined) return read(found);
      throw new TemplateError(`the task has no ${kind} with a target that the template reads`);
    };
  const dataFunctions: Functions = {
    ...functions,
    secret: readOf('secret'),
    config: readOf('config'),
    env: ([name]) => {
      budget.chargeSteps(lookupSteps);
      return read(Buffer.from(sources.env(textOfBytes(show(name, budget)))));
    },
  };
  return withCode(() => {
    const template = parseTemplate(byteText(data), dataFunctions, budget);
    const options: RenderOptions = { budget, print, missingField: refuseDataField };
    const expanded = renderTemplate(template, inBytes(fieldsOf(context), budget), options);
    checkLength(expanded.length, expandedDataBytesMax);
    return bytesOfResult(expanded, budget);
  });
}

/** `secret`, `config` and `env` search the lists of the task's spec. */
const lookupSteps = 10;

/** Only an escape such as "\u20ac" in a template makes a character that is not a byte. */
function bytesOfResult(text: string, budget: Budget): Uint8Array {
  const parts: Buffer[] = [];
  let from = 0;
  for (const wide of text.matchAll(/[\u0100-\uffff]+/g)) {
    budget.chargeSteps(2);
    parts.push(Buffer.from(text.slice(from, wide.index), 'latin1'), Buffer.from(wide[0]));
    from = wide.index + wide[0].length;
  }
  return Buffer.concat([...parts, Buffer.from(text.slice(from), 'latin1')]);
}

/** A text with one character for each byte. */
function byteText(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}

function textOfBytes(text: string): string {
  return Buffer.from(text, 'latin1').toString();
}

/** Returns the value with all its texts, and the keys of its labels, as bytes. */
function inBytes(value: Value, budget: Budget): Value {
  budget.chargeSteps(1);
  if (typeof value === 'string') return byteText(Buffer.from(show(value, budget)));
  const entries = Object.entries(Object(value));
  return Object.fromEntries(entries.map((entry) => entry.map((part) => inBytes(part, budget))));
}

function refuseDataField(): never {
  throw new TemplateError(`a field does not exist: fields begin with ${fieldNames}`);
}

/** Throws `invalid_argument` for a template that cannot be expanded for any task. */
export function checkTemplate(text: string, budget: Budget): void {
  if (!text.includes('{{')) return;
  const missingField = (names: readonly string[]): Value =>
    names[0] === 'Service' && names[1] === 'Labels' && names.length === 3 ? '' : refuseField(names);
  withCode(() => {
    const template = parseTemplate(text, functions, budget);
    renderTemplate(template, sample, { budget, print, missingField, everyBranch: true });
  });
}

function withCode<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new ShoalError('invalid_argument', `invalid template: ${reasonOf(error)}`);
  }
}

function print(value: Value, budget: Budget): string {
  if (typeof value !== 'object' || value === null) return show(value, budget);
  const names = Object.keys(value).join(', ');
  throw new TemplateError(`the value is a group of fields (${names})`);
}

function refuseField(names: readonly string[]): never {
  throw new TemplateError(
    Object.hasOwn(sample, names[0] ?? '')
      ? `there is no .${names.join('.')}`
      : `fields begin with ${fieldNames}`,
  );
}
