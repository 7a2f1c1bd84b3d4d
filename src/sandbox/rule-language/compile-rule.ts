// Compiles an edited rule. Rules arrive in untrusted links and lessons, so they are never evaluated as JavaScript. The
// language has no loops, strings, properties or assignments: a rule always ends, and can read only its inputs.
import { type AnyNode, type Program, parse } from 'acorn';
import { findInvisible } from '../../../engine/protocol/bytes/printable.ts';
import {
  EDITABLE_RULES,
  type EditableRule,
  hasSwitch,
  type RuleCondition,
  type RuleEdits,
  type RuleValue,
} from '../../../engine/protocol/control/stepping.ts';
import { inputsOf, RULE_DEFINITIONS } from './editable-rules.ts';
import {
  compileCondition,
  compileNumber,
  type RuleInputs,
  type Scope,
  type Span,
  UNSUPPORTED,
} from './expressions.ts';
import { findPitfalls, syntaxAdvice, translate } from './notation.ts';

export const RULE_CHARS_MAX = 500;
const QUOTED_CHARS_MAX = 40;

/** Returns the decision, and appends each condition that it evaluates to `trace`. */
type CompiledRule = (inputs: RuleInputs, trace?: RuleCondition[]) => RuleValue;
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

/** Returns a sentence for each part of the valid edits that has no effect. */
export function editWarnings(edits: RuleEdits): string[] {
  const warnings: string[] = [];
  compileEdits(edits, (warning) => warnings.push(`Warning: ${warning}`));
  return warnings;
}

/** Throws a RuleError if an edit is invalid. */
export function compileEdits(edits: RuleEdits, onWarning?: (warning: string) => void): CompiledEdits {
  return Object.fromEntries(
    EDITABLE_RULES.flatMap((rule) =>
      edits[rule] === undefined ? [] : [[rule, compileRule(rule, edits[rule], onWarning)]],
    ),
  );
}

/** Throws a RuleError if the source is invalid. */
export function compileRule(
  rule: EditableRule,
  source: string,
  onWarning?: (warning: string) => void,
): CompiledRule {
  checkText(source, (span, problem) => {
    throw new RuleError(rule, source, span, problem);
  });
  const { text, toSource } = translate(source);
  const inSource = ({ start, end }: Span): Span => ({ start: toSource(start), end: toSource(end) });
  const fail: Fail = (span, problem) => {
    throw new RuleError(rule, source, inSource(span), problem);
  };
  const sentence = (span: Span, problem: string): string => {
    const { start, end } = inSource(span);
    const quoted = oneLine(source.slice(start, end));
    return `"${quoted.length > QUOTED_CHARS_MAX ? `${quoted.slice(0, QUOTED_CHARS_MAX)}…` : quoted}" ${problem}.`;
  };
  const reject: Fail = (span, problem) => fail(span, sentence(span, problem));
  const warn: Scope['warn'] = (span, problem) => onWarning?.(sentence(span, problem));
  // Stored edits of the rules with a switch may contain these forms, and must still compile.
  for (const pitfall of findPitfalls(text)) (hasSwitch(rule) ? warn : reject)(pitfall, pitfall.problem);
  const { program, code } = parseText(text, fail);
  const { returnsNumber } = RULE_DEFINITIONS[rule];
  const traced = (compile: typeof compileCondition | typeof compileNumber, node: AnyNode): CompiledRule => {
    const scope: Scope = { rule, uses: [], reject, warn };
    return withTrace(compile(node, scope), node, code, scope.uses);
  };
  const value = (node: AnyNode): CompiledRule =>
    traced(returnsNumber ? compileNumber : compileCondition, node);
  /** `rest` runs after the statement. Null stands for a path without a result. */
  const statement = (rest: CompiledRule | null, node: AnyNode): CompiledRule | null => {
    switch (node.type) {
      case 'Program':
      case 'BlockStatement': {
        const body = (node.body as AnyNode[]).filter((each) => !isEmpty(each));
        const unreached = body.find((_, at) => body.slice(0, at).some(alwaysReturns));
        if (unreached !== undefined) warn(unreached, 'never runs, because the code before it always returns');
        return body.reduceRight(statement, rest);
      }
      case 'EmptyStatement':
        return rest;
      case 'IfStatement': {
        if (isEmpty(node.consequent) && isEmpty(node.alternate))
          warn(node, 'has no effect, because its body is empty');
        const test = traced(compileCondition, node.test);
        const yes = statement(rest, node.consequent);
        const no = node.alternate ? statement(rest, node.alternate) : rest;
        if (yes === null || no === null)
          return fail(node, `Every path must return ${returnsNumber ? 'a number' : 'true or false'}.`);
        return (inputs, trace) => (test(inputs, trace) ? yes : no)(inputs, trace);
      }
      case 'ReturnStatement':
        return node.argument ? value(node.argument) : reject(node, 'needs a value on the same line');
      case 'ExpressionStatement': {
        const result = value(node.expression);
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
    fail(
      { start: 0, end: text.length },
      `The rule is empty. Write ${returnsNumber ? 'a number' : 'a condition'}.`,
    )
  );
}

type Fail = Scope['reject'];

function checkText(source: string, fail: Fail): void {
  if (source.length > RULE_CHARS_MAX)
    fail(
      { start: RULE_CHARS_MAX, end: source.length },
      `The rule has ${source.length} characters, and the limit is ${RULE_CHARS_MAX}.`,
    );
  // Even in a comment, these could control a terminal or make the rule look like a different one.
  const hidden = findInvisible(source);
  if (hidden !== null)
    fail(
      { start: hidden.position, end: hidden.position + 1 },
      `Remove the invisible character ${hidden.name}.`,
    );
}

/** `code` is the text with spaces in place of its comments. */
function parseText(text: string, fail: Fail): { program: Program; code: string } {
  let code = text;
  try {
    const program = parse(text, {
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
    const problem = pos >= text.length ? 'The rule is incomplete' : message.replace(/ \(\d+:\d+\)$/, '');
    const span = { start: Math.min(pos, text.length), end: Math.min(pos + 1, text.length) };
    return fail(span, `${problem}.${syntaxAdvice(text)}`);
  }
}

function isEmpty(node: AnyNode | null | undefined): boolean {
  return (
    !node || node.type === 'EmptyStatement' || (node.type === 'BlockStatement' && node.body.every(isEmpty))
  );
}

function alwaysReturns(node: AnyNode | null | undefined): boolean {
  if (node?.type === 'BlockStatement') return node.body.some(alwaysReturns);
  if (node?.type === 'IfStatement') return alwaysReturns(node.consequent) && alwaysReturns(node.alternate);
  return node?.type === 'ReturnStatement';
}

function withTrace(run: CompiledRule, node: AnyNode, code: string, uses: Scope['uses']): CompiledRule {
  const expression = oneLine(code.slice(node.start, node.end));
  const substitute = (inputs: RuleInputs): string =>
    uses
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
