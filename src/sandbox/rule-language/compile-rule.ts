// Compiles an edited rule. Rules arrive in untrusted links and lessons, so they are never evaluated as JavaScript. The
// language has no loops, strings, properties or assignments: a rule always ends, and can read only its inputs.
import { type AnyNode, type Program, parse } from 'acorn';
import { findInvisible } from '../../../engine/protocol/bytes/printable.ts';
import {
  EDITABLE_RULES,
  type EditableRule,
  type RuleCondition,
  type RuleEdits,
} from '../../../engine/protocol/control/stepping.ts';
import { inputsOf } from './editable-rules.ts';
import { compileCondition, type RuleInputs, type Scope, type Span, UNSUPPORTED } from './expressions.ts';

export const RULE_CHARS_MAX = 500;
const QUOTED_CHARS_MAX = 40;

/** Returns the decision, and appends each condition that it evaluates to `trace`. */
type CompiledRule = (inputs: RuleInputs, trace?: RuleCondition[]) => boolean;
export type CompiledEdits = Readonly<Partial<Record<EditableRule, CompiledRule>>>;

/** `message` consists of the place, the `problem` and the rule's inputs. */
export class RuleError extends Error implements Span {
  readonly problem: string;
  readonly start: number;
  readonly end: number;

  constructor(rule: EditableRule, source: string, { start, end }: Span, problem: string) {
    const lines = source.slice(0, start).split('\n');
    const place = `${source.includes('\n') ? `line ${lines.length}, ` : ''}column ${(lines.at(-1)?.length ?? 0) + 1}`;
    super(`Invalid rule at ${place}: ${problem} Inputs: ${inputsOf(rule).join(', ')}.`);
    this.problem = problem;
    this.start = start;
    this.end = end;
  }
}

/** Returns null for a valid rule. */
export function findRuleError(rule: EditableRule, source: string): RuleError | null {
  try {
    compileRule(rule, source);
    return null;
  } catch (error) {
    if (error instanceof RuleError) return error;
    throw error;
  }
}

/** Throws a RuleError if an edit is invalid. */
export function compileEdits(edits: RuleEdits): CompiledEdits {
  return Object.fromEntries(
    EDITABLE_RULES.flatMap((rule) =>
      edits[rule] === undefined ? [] : [[rule, compileRule(rule, edits[rule])]],
    ),
  );
}

/** Throws a RuleError if the source is invalid. */
export function compileRule(rule: EditableRule, source: string): CompiledRule {
  const fail: Fail = (span, problem) => {
    throw new RuleError(rule, source, span, problem);
  };
  const { program, code } = parseSource(source, fail);
  const reject: Fail = (span, problem) => {
    const text = oneLine(code.slice(span.start, span.end));
    return fail(
      span,
      `"${text.length > QUOTED_CHARS_MAX ? `${text.slice(0, QUOTED_CHARS_MAX)}…` : text}" ${problem}.`,
    );
  };
  const condition = (node: AnyNode): CompiledRule => tracedCondition(node, code, { rule, uses: [], reject });
  /** `rest` runs after the statement. Null stands for a path without a result. */
  const statement = (rest: CompiledRule | null, node: AnyNode): CompiledRule | null => {
    switch (node.type) {
      case 'Program':
      case 'BlockStatement':
        return (node.body as AnyNode[]).reduceRight(statement, rest);
      case 'EmptyStatement':
        return rest;
      case 'IfStatement': {
        const test = condition(node.test);
        const yes = statement(rest, node.consequent);
        const no = node.alternate ? statement(rest, node.alternate) : rest;
        if (yes === null || no === null) return fail(node, 'Every path must return true or false.');
        return (inputs, trace) => (test(inputs, trace) ? yes : no)(inputs, trace);
      }
      case 'ReturnStatement':
        return node.argument ? condition(node.argument) : reject(node, 'needs a value on the same line');
      case 'ExpressionStatement': {
        const result = condition(node.expression);
        return rest === null ? result : reject(node, 'has no effect. Use return, && or ||');
      }
      default:
        return reject(node, UNSUPPORTED);
    }
  };
  // Statements compile from last to first, so a declaration would otherwise be reported as an unknown input below it.
  const declaration = program.body.find(({ type }) => type.endsWith('Declaration'));
  if (declaration !== undefined) reject(declaration, UNSUPPORTED);
  return (
    statement(null, program) ??
    fail({ start: 0, end: source.length }, 'The rule is empty. Write a condition.')
  );
}

type Fail = Scope['reject'];

/** `code` is the source with spaces in place of its comments. */
function parseSource(source: string, fail: Fail): { program: Program; code: string } {
  const at = (start: number): Span => ({
    start: Math.min(start, source.length),
    end: Math.min(start + 1, source.length),
  });
  if (source.length > RULE_CHARS_MAX)
    fail(
      { start: RULE_CHARS_MAX, end: source.length },
      `The rule has ${source.length} characters, and the limit is ${RULE_CHARS_MAX}.`,
    );
  // Even in a comment, these could control a terminal or make the rule look like a different one.
  const hidden = findInvisible(source);
  if (hidden !== null) fail(at(hidden.position), `Remove the invisible character ${hidden.name}.`);
  let code = source;
  try {
    const program = parse(source, {
      ecmaVersion: 2020,
      // A script would allow octal numbers and HTML comments.
      sourceType: 'module',
      allowReturnOutsideFunction: true,
      onComment: (_isBlock, _text, start, end) => {
        code = code.slice(0, start).padEnd(end) + code.slice(end);
      },
    });
    return { program, code };
  } catch (error) {
    const { pos = 0, message } = error as Error & { pos?: number };
    return fail(
      at(pos),
      pos >= source.length ? 'The rule is incomplete.' : `${message.replace(/ \(\d+:\d+\)$/, '')}.`,
    );
  }
}

function tracedCondition(node: AnyNode, code: string, scope: Scope): CompiledRule {
  const run = compileCondition(node, scope);
  const expression = oneLine(code.slice(node.start, node.end));
  const substitute = (inputs: RuleInputs): string =>
    scope.uses
      .reduceRight(
        (text, use) => text.slice(0, use.start) + use.run(inputs) + text.slice(use.end),
        code.slice(0, node.end),
      )
      .slice(node.start);
  return (inputs, trace) => {
    const result = run(inputs);
    trace?.push({ expression, values: oneLine(substitute(inputs)), result });
    return result;
  };
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ');
}
