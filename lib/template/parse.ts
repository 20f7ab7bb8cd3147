/**
 * Parses a Go template into nodes: text, printed values, variables, and the blocks `range`, `if`
 * and `with` with their `else`. `{{-` and `-}}` trim the adjacent text.
 */
import { type Budget, unlimitedBudget } from '#lib/budget';
import { TemplateError } from './error.ts';
import { depthMax, type Expression, parseExpression } from './expression.ts';
import type { Functions } from './functions.ts';

export interface Block {
  readonly kind: 'range' | 'if' | 'with';
  /** The variables that `range $key, $item := …` or `with $x := …` declares. */
  readonly names: readonly string[];
  readonly value: Expression;
  readonly body: Node[];
  readonly otherwise: Node[];
}

export type Node =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'print'; readonly value: Expression }
  /** `:=` declares a variable in this block, `=` assigns to an existing one. */
  | {
      readonly kind: 'set';
      readonly name: string;
      readonly value: Expression;
      readonly isNew: boolean;
    }
  | Block;

export interface Template {
  readonly nodes: readonly Node[];
  readonly functions: Functions;
}

interface Frame {
  readonly block: Block | undefined;
  target: Node[];
  /** Whether `else if` opened the block. It then ends together with the enclosing block. */
  readonly isChained: boolean;
}

interface Action {
  readonly text: string;
  /** The offset after the action. */
  readonly end: number;
  readonly trimsBefore: boolean;
  readonly trimsAfter: boolean;
}

/** Skips string literals, which may contain the closing braces. */
const actionPattern = /\{\{(-(?=\s))?((?:"(?:[^"\\]|\\.)*"|`[^`]*`|[^"`}]|\}(?!\}))*?)(\s-)?\}\}/y;

class Builder {
  readonly root: Node[] = [];
  readonly #functions: Functions;
  readonly #frames: Frame[] = [{ block: undefined, target: this.root, isChained: false }];

  constructor(functions: Functions) {
    this.#functions = functions;
  }

  text(text: string): void {
    if (text !== '') this.#top().target.push({ kind: 'text', text });
  }

  action(text: string): void {
    const opening = /^(range|if|with)\b(.*)$/s.exec(text);
    const elseIf = /^else\s+(if|with)\b(.*)$/s.exec(text);
    if (opening !== null) this.#open(opening[1] ?? '', opening[2] ?? '', false);
    else if (elseIf !== null) {
      this.#else();
      this.#open(elseIf[1] ?? '', elseIf[2] ?? '', true);
    } else if (text === 'else') this.#else();
    else if (text === 'end') this.#end();
    else if (!text.startsWith('/*')) this.#top().target.push(this.#statement(text));
  }

  finish(): void {
    if (this.#frames.length > 1) throw new TemplateError('{{end}} is missing');
  }

  #top(): Frame {
    const frame = this.#frames.at(-1);
    if (frame === undefined) throw new TemplateError('unexpected {{end}}');
    return frame;
  }

  #open(kind: string, text: string, isChained: boolean): void {
    if (this.#frames.length > depthMax) {
      throw new TemplateError(`more than ${depthMax} nested blocks`);
    }
    const { names, value } = this.#assignment(text);
    const block: Block = { kind: kind as Block['kind'], names, value, body: [], otherwise: [] };
    this.#top().target.push(block);
    this.#frames.push({ block, target: block.body, isChained });
  }

  #else(): void {
    const frame = this.#top();
    if (frame.block === undefined) throw new TemplateError('unexpected {{else}}');
    frame.target = frame.block.otherwise;
  }

  #end(): void {
    let frame: Frame;
    do {
      frame = this.#top();
      if (frame.block === undefined) throw new TemplateError('unexpected {{end}}');
      this.#frames.pop();
    } while (frame.isChained);
  }

  #statement(text: string): Node {
    const { names, isNew, value } = this.#assignment(text);
    const [name] = names;
    return name === undefined ? { kind: 'print', value } : { kind: 'set', name, value, isNew };
  }

  #assignment(text: string): { names: string[]; isNew: boolean; value: Expression } {
    const match = /^(\$\w+)(?:\s*,\s*(\$\w+))?\s*(:?=)(.*)$/s.exec(text.trim());
    const value = parseExpression(match?.[4] ?? text, this.#functions);
    const names = [match?.[1], match?.[2]].filter((name) => name !== undefined);
    return { names, isNew: match?.[3] === ':=', value };
  }
}

function readAction(text: string, open: number): Action {
  actionPattern.lastIndex = open;
  const match = actionPattern.exec(text);
  if (match === null) throw new TemplateError('unclosed action: a {{ has no matching }}');
  return {
    text: (match[2] ?? '').trim(),
    end: actionPattern.lastIndex,
    trimsBefore: match[1] !== undefined,
    trimsAfter: match[3] !== undefined,
  };
}

/** Go's white space. `trimStart` would remove more, for example a no-break space. */
const space = new Set(' \t\r\n');

function withoutStartSpace(text: string): string {
  let start = 0;
  while (space.has(text.charAt(start))) start++;
  return text.slice(start);
}

function withoutEndSpace(text: string): string {
  let end = text.length;
  while (space.has(text.charAt(end - 1))) end--;
  return text.slice(0, end);
}

/** What parsing an action costs in steps of rendering: a fixed part, and one by its length. */
const actionSteps = 6;
const actionCharsPerStep = 4;

/**
 * `functions` are the functions that the template may call. Throws a TemplateError or a
 * BudgetError.
 */
export function parseTemplate(
  text: string,
  functions: Functions,
  budget: Budget = unlimitedBudget(),
): Template {
  budget.chargeBytes(text.length);
  const builder = new Builder(functions);
  let position = 0;
  let trimsNext = false;
  for (;;) {
    const open = text.indexOf('{{', position);
    const action = open === -1 ? undefined : readAction(text, open);
    let before = text.slice(position, action === undefined ? undefined : open);
    if (trimsNext) before = withoutStartSpace(before);
    builder.text(action?.trimsBefore ? withoutEndSpace(before) : before);
    if (action === undefined) break;
    budget.chargeSteps(actionSteps + Math.ceil((action.end - open) / actionCharsPerStep));
    builder.action(action.text);
    trimsNext = action.trimsAfter;
    position = action.end;
  }
  builder.finish();
  return { nodes: builder.root, functions };
}
