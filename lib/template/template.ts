/**
 * Renders Go templates, as in `--format` and in service specs. A short template can need any amount
 * of time and memory, so an untrusted one needs a budget. A step is a node, a value, a round of a
 * `range` or an item of a list. Bytes are the texts that functions read and make, and the result.
 */
import { type Budget, unlimitedBudget } from '#lib/budget';
import { TemplateError } from './error.ts';
import type { Expression } from './expression.ts';
import { entriesOf, type Functions, member, show, truthy, type Value } from './functions.ts';
import type { Block, Node, Template } from './parse.ts';

export interface RenderOptions {
  /**
   * Returns the value of a missing field, or throws. `isRoot` is true for a field of the root
   * value. Without this function, a missing field prints `<no value>`.
   */
  readonly missingField?: (names: readonly string[], isRoot: boolean) => Value;
  /** Replaces the functions that the template was parsed with. */
  readonly functions?: Functions;
  /** Renders a value that the template prints, and charges the budget for it. */
  readonly print?: (value: Value, budget: Budget) => string;
  /** Renders both branches of each block, to find errors that depend on the value. */
  readonly everyBranch?: boolean;
  /** Templates with a common limit share it. Without one, there is no limit. */
  readonly budget?: Budget;
}

/** An object, because nested blocks share the variable. */
interface Variable {
  value: Value;
}

interface Scope {
  readonly dot: Value;
  readonly isRoot: boolean;
  readonly variables: Map<string, Variable>;
  readonly functions: Functions;
  readonly options: RenderOptions;
  readonly budget: Budget;
}

function fieldOf(names: readonly string[], from: Value, scope: Scope, isRoot: boolean): Value {
  scope.budget.chargeSteps(names.length);
  const value = names.reduce(member, from);
  const { missingField } = scope.options;
  return value === undefined && missingField !== undefined ? missingField(names, isRoot) : value;
}

function call(name: string, args: readonly Value[], scope: Scope): Value {
  const apply = scope.functions[name];
  if (apply === undefined) throw new TemplateError(`function "${name}" not defined`);
  scope.budget.chargeSteps(1);
  return apply(args, scope.budget);
}

function pipe(stages: readonly Expression[], scope: Scope): Value {
  const [first, ...others] = stages;
  return others.reduce(
    (value, stage) => {
      if (stage.kind !== 'call') throw new TemplateError('only functions can follow a pipe');
      return call(stage.name, [...stage.args.map((arg) => evaluate(arg, scope)), value], scope);
    },
    first === undefined ? undefined : evaluate(first, scope),
  );
}

function variable(name: string, scope: Scope): Variable {
  const found = scope.variables.get(name);
  if (found === undefined) throw new TemplateError('undefined variable', name);
  return found;
}

/** In every block, `$` is the root value. */
function isRootVariable(expression: Expression): boolean {
  return expression.kind === 'variable' && expression.name === '$';
}

function evaluate(expression: Expression, scope: Scope): Value {
  scope.budget.chargeSteps(1);
  switch (expression.kind) {
    case 'literal':
      return expression.value;
    case 'variable':
      return variable(expression.name, scope).value;
    case 'field': {
      const { base, names } = expression;
      const from = base === undefined ? scope.dot : evaluate(base, scope);
      const isRoot = base === undefined ? scope.isRoot : isRootVariable(base);
      return names.length === 0 ? from : fieldOf(names, from, scope, isRoot);
    }
    case 'call':
      return call(
        expression.name,
        expression.args.map((arg) => evaluate(arg, scope)),
        scope,
      );
    case 'pipe':
      return pipe(expression.stages, scope);
  }
}

export function renderTemplate(
  template: Template,
  value: Value,
  options: RenderOptions = {},
): string {
  return render(template.nodes, {
    dot: value,
    isRoot: true,
    variables: new Map([['$', { value }]]),
    functions: options.functions ?? template.functions,
    options,
    budget: options.budget ?? unlimitedBudget(),
  });
}

function render(nodes: readonly Node[], scope: Scope): string {
  // Unlike `join`, adding does not copy the text of a block once more for each block around it.
  return nodes.reduce((text, node) => text + renderNode(node, scope), '');
}

function renderNode(node: Node, scope: Scope): string {
  const { budget } = scope;
  const { print = show } = scope.options;
  budget.chargeSteps(1);
  if (node.kind === 'text') return show(node.text, budget);
  const value = evaluate(node.value, scope);
  if (node.kind === 'print') return print(value, budget);
  if (node.kind === 'set') {
    if (node.isNew) scope.variables.set(node.name, { value });
    else variable(node.name, scope).value = value;
    return '';
  }
  if (node.kind === 'range') return renderRange(node, value, scope);
  const isTrue = truthy(value, budget);
  const every = scope.options.everyBranch === true;
  const otherwise = isTrue && !every ? '' : render(node.otherwise, inner(scope, {}));
  if (!isTrue && !every) return otherwise;
  const [name] = node.names;
  const given = name === undefined ? {} : { [name]: value };
  const dot = node.kind === 'with' ? { value } : undefined;
  return render(node.body, inner(scope, given, dot)) + otherwise;
}

/**
 * Returns the scope of a nested block: outer variables are visible, new ones end with the block.
 */
function inner(scope: Scope, given: Record<string, Value>, dot?: { value: Value }): Scope {
  scope.budget.chargeSteps(1 + scope.variables.size);
  const variables = new Map(scope.variables);
  for (const [name, value] of Object.entries(given)) variables.set(name, { value });
  return dot === undefined
    ? { ...scope, variables }
    : { ...scope, variables, dot: dot.value, isRoot: false };
}

function renderRange(block: Block, value: Value, scope: Scope): string {
  const entries = entriesOf(value, scope.budget);
  if (entries.length === 0) {
    const otherwise = render(block.otherwise, inner(scope, {}));
    if (scope.options.everyBranch !== true) return otherwise;
    entries.push(['', '']);
  }
  const [first, second] = block.names;
  return entries
    .map(([key, item]) => {
      const given: Record<string, Value> = {};
      if (second !== undefined) given[second] = item;
      if (first !== undefined) given[first] = second === undefined ? item : key;
      return render(block.body, inner(scope, given, { value: item }));
    })
    .reduce((text, round) => text + round, '');
}
