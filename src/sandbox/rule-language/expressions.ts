// Checks the types of a rule's expressions and compiles them to closures, which return a value for every input.
import type { AnyNode, BinaryExpression, CallExpression, LogicalExpression, MemberExpression } from 'acorn';
import type { EditableRule, RuleValue } from '../../../engine/protocol/control/stepping.ts';
import type { LogTerms } from '../../../engine/raft/safety-rules.ts';
import { RULE_DEFINITIONS } from './editable-rules.ts';
import { nameAdvice } from './notation.ts';

export interface RuleInputs {
  log: LogTerms;
  /** The values of the rule's `parameters`. */
  values: readonly RuleValue[];
}

/** The characters of the source from `start` to before `end`. */
export interface Span {
  start: number;
  end: number;
}

type Evaluate<Value> = (inputs: RuleInputs) => Value;
type Typed = { type: 'number'; run: Evaluate<number> } | { type: 'boolean'; run: Evaluate<boolean> };

export interface Scope {
  rule: EditableRule;
  /** Receives each use of an input, in source order. */
  uses: (Span & { run: Evaluate<RuleValue> })[];
  /** Throws. `problem` is the predicate of a sentence about the text at `span`. */
  reject(span: Span, problem: string): never;
  /** Like `reject`, for valid code that has no effect. */
  warn(span: Span, problem: string): void;
}

type Operators<Operand, Result> = Partial<Record<string, (left: Operand, right: Operand) => Result>>;

const ARITHMETIC: Operators<number, number> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => (right === 0 ? 0 : Math.trunc(left / right)),
  '%': (left, right) => (right === 0 ? 0 : left % right),
};
const ORDER: Operators<number, boolean> = {
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
};
const FUNCTIONS = new Map([
  ['min', Math.min],
  ['max', Math.max],
]);
const EQUALITY = ['==', '===', '!=', '!=='];
/** The value of `termAt` for an entry that is missing or compacted. */
const NO_TERM = -1;

export const UNSUPPORTED =
  'is not allowed. A rule can use integers, true, false, comparisons, + - * / %, min, max, && || !, ?:, if and return';

export function compileCondition(node: AnyNode, scope: Scope): Evaluate<boolean> {
  const value = compile(node, scope);
  return value.type === 'boolean' ? value.run : scope.reject(node, 'must be true or false, but is a number');
}

export function compileNumber(node: AnyNode, scope: Scope): Evaluate<number> {
  const value = compile(node, scope);
  return value.type === 'number' ? value.run : scope.reject(node, 'must be a number, but is true or false');
}

function compile(node: AnyNode, scope: Scope): Typed {
  switch (node.type) {
    case 'Literal': {
      const { value, raw } = node;
      if (typeof value === 'boolean') return { type: 'boolean', run: () => value };
      if (raw === 'null') {
        if (scope.rule === 'one-vote') return { type: 'number', run: () => 0 };
        return scope.reject(node, `means "no vote" only. termAt(i) is ${NO_TERM} for a missing entry`);
      }
      if (typeof value !== 'number') break;
      if (!Number.isSafeInteger(value)) scope.reject(node, 'must be an integer below 2^53');
      return { type: 'number', run: () => value };
    }
    case 'Identifier':
      return recordUse(
        node,
        scope,
        findInput(node.name, scope.rule) ??
          scope.reject(node, `is not an input of this rule${nameAdvice(node.name, scope.rule)}`),
      );
    case 'CallExpression':
      return compileCall(node, scope);
    case 'MemberExpression':
      return compileMember(node, scope);
    case 'UnaryExpression': {
      if (node.operator === '!') {
        const operand = compileCondition(node.argument, scope);
        return { type: 'boolean', run: (inputs) => !operand(inputs) };
      }
      if (node.operator !== '-') break;
      const operand = compileNumber(node.argument, scope);
      return { type: 'number', run: (inputs) => -operand(inputs) };
    }
    case 'ConditionalExpression': {
      const test = compileCondition(node.test, scope);
      const { type, run } = compile(node.consequent, scope);
      const otherwise = compileAs(type, node.alternate, scope);
      return { type, run: (inputs: RuleInputs) => (test(inputs) ? run(inputs) : otherwise(inputs)) } as Typed;
    }
    case 'BinaryExpression':
    case 'LogicalExpression':
      return compileOperation(node, scope);
    case 'AssignmentExpression':
      return scope.reject(node, 'is an assignment. Use == to compare');
  }
  return scope.reject(node, UNSUPPORTED);
}

function compileAs(type: Typed['type'], node: AnyNode, scope: Scope): Typed['run'] {
  return type === 'number' ? compileNumber(node, scope) : compileCondition(node, scope);
}

function compileOperation(node: BinaryExpression | LogicalExpression, scope: Scope): Typed {
  const { operator } = node;
  if (operator === '&&' || operator === '||') {
    const [left, right] = [compileCondition(node.left, scope), compileCondition(node.right, scope)];
    return operator === '&&'
      ? { type: 'boolean', run: (inputs) => left(inputs) && right(inputs) }
      : { type: 'boolean', run: (inputs) => left(inputs) || right(inputs) };
  }
  if (EQUALITY.includes(operator)) {
    const left = compile(node.left, scope);
    const right = compileAs(left.type, node.right, scope);
    if (scope.rule === 'one-vote' && [node.left, node.right].some(isNegativeLiteral))
      scope.warn(node, 'always has the same result. votedFor is 0, or null, before the first vote');
    const mustEqual = operator.startsWith('=');
    return { type: 'boolean', run: (inputs) => (left.run(inputs) === right(inputs)) === mustEqual };
  }
  const operate = ORDER[operator] ?? ARITHMETIC[operator] ?? scope.reject(node, UNSUPPORTED);
  const [left, right] = [compileNumber(node.left, scope), compileNumber(node.right, scope)];
  return operator in ORDER
    ? { type: 'boolean', run: (inputs) => Boolean(operate(left(inputs), right(inputs))) }
    : { type: 'number', run: (inputs) => saturate(Number(operate(left(inputs), right(inputs)))) };
}

function saturate(value: number): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value));
}

function compileCall(node: CallExpression, scope: Scope): Typed {
  const { callee, arguments: operands } = node;
  const name = callee.type === 'Identifier' ? callee.name : '';
  const choose = FUNCTIONS.get(name);
  if (choose !== undefined) {
    if (operands.length < 2) scope.reject(node, 'must have at least two arguments');
    const numbers = operands.map((operand) => compileNumber(operand, scope));
    return { type: 'number', run: (inputs) => choose(...numbers.map((run) => run(inputs))) };
  }
  if (name !== 'termAt' || !RULE_DEFINITIONS[scope.rule].readsLog)
    return scope.reject(callee, `is not a function of this rule${nameAdvice(lastName(callee), scope.rule)}`);
  const [index, extra] = operands;
  if (index === undefined || extra !== undefined)
    return scope.reject(node, 'must have one argument, an index');
  return compileTermAt(node, index, scope);
}

/** Accepts only the paper's `log[N].term`. */
function compileMember(node: MemberExpression, scope: Scope): Typed {
  const { object } = node;
  const isEntry =
    object.type === 'MemberExpression' &&
    object.computed &&
    object.object.type === 'Identifier' &&
    object.object.name === 'log';
  if (isEntry && /^[Tt]erm$/.test(lastName(node)) && RULE_DEFINITIONS[scope.rule].readsLog)
    return compileTermAt(node, object.property, scope);
  const isIndexed = node.computed || (object.type === 'MemberExpression' && object.computed);
  const advice = nameAdvice(isIndexed ? 'log' : lastName(node), scope.rule);
  return scope.reject(node, `is not allowed${advice || '. Write the name of an input alone'}`);
}

function compileTermAt(node: AnyNode, argument: AnyNode, scope: Scope): Typed {
  // An explanation replaces the whole call with its value.
  const index = compileNumber(argument, { ...scope, uses: [] });
  return recordUse(node, scope, {
    type: 'number',
    run: (inputs) => inputs.log.termAt(index(inputs)) ?? NO_TERM,
  });
}

/** Returns the `b` of `a.b` or of `b`, and otherwise an empty string. */
function lastName(node: AnyNode): string {
  const last = node.type === 'MemberExpression' && !node.computed ? node.property : node;
  return last.type === 'Identifier' ? last.name : '';
}

function isNegativeLiteral(node: AnyNode): boolean {
  return (
    node.type === 'UnaryExpression' &&
    node.operator === '-' &&
    node.argument.type === 'Literal' &&
    node.argument.value !== 0
  );
}

function findInput(name: string, rule: EditableRule): Typed | null {
  const { parameters, readsLog } = RULE_DEFINITIONS[rule];
  const position = parameters.indexOf(name);
  if (position >= 0 && /^(is|has)[A-Z]/.test(name))
    return { type: 'boolean', run: ({ values }) => values[position] === true };
  if (position >= 0) return { type: 'number', run: ({ values }) => Number(values[position]) };
  if (readsLog && name === 'myLastIndex') return { type: 'number', run: ({ log }) => log.lastIndex };
  if (readsLog && name === 'myLastTerm') return { type: 'number', run: ({ log }) => log.lastTerm };
  return null;
}

function recordUse({ start, end }: Span, scope: Scope, input: Typed): Typed {
  scope.uses.push({ start, end, run: input.run });
  return input;
}
