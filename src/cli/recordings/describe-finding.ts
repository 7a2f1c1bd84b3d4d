// Prints a finding of `recording check` with the lines that show it.

import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { TapeLine } from '../../analysis/model/recording-line.ts';
import { secondsOf } from '../../checkers/messages/sentences.ts';
import { type Finding, type Hint, nameOf, RULE_TEXTS } from '../../checkers/recording/rules.ts';

const WITNESSES_SHOWN_MAX = 20;
const LINE_SHOWN_MAX = 160;

/** `lines` holds the witnesses by number. The result may contain control characters from the recording. */
export function describeFinding(finding: Finding | Hint, lines: ReadonlyMap<number, TapeLine>): string[] {
  const { rule, message, witnesses, node, at, count = 1, details = [] } = finding;
  const shown = witnesses.slice(0, WITNESSES_SHOWN_MAX).map((number) => {
    const line = lines.get(number);
    const text = at === undefined || line === undefined ? JSON.stringify(line ?? null) : describeLine(line);
    return `  line ${number}  ${shortened(text, LINE_SHOWN_MAX)}`;
  });
  if (witnesses.length > shown.length) shown.push(`  and ${witnesses.length - shown.length} more`);
  if (at === undefined) return [`${rule}: ${message}`, ...shown];
  const { title, section } = RULE_TEXTS[rule];
  const place = `${node === undefined ? 'At' : `${nameOf(node)}, at`} ${secondsOf({ t: at })}`;
  return [
    `${rule}: ${title}${section === null ? '' : ` (${section})`}`,
    `  ${place}${count > 1 ? `; ${count} times in all` : ''}`,
    `  ${message.replace(/^(?:the|two|entry|no|a) /, (word) => word.charAt(0).toUpperCase() + word.slice(1))}.`,
    ...details.map((sentence) => `  ${sentence}`),
    ...shown,
  ];
}

function describeLine(line: TapeLine): string {
  const { t, n, send, recv, answer, reply, to = '?', type = 'message', body, saved, ...rest } = line;
  const start = `${secondsOf({ t })}  ${n === undefined ? '' : `${nameOf(n)} `}`;
  if (send !== undefined) return `${start}sends ${type} ${send} to ${nameOf(to)}${listFields(body)}`;
  if (answer !== undefined) return `${start}answers ${answer}${listFields(body)}`;
  if (reply !== undefined) return `${start}receives the reply to ${reply}${listFields(body)}`;
  if (recv !== undefined) return `${start}receives ${recv}`;
  if (saved !== undefined) return `${start}saves${listFields(saved)}`;
  return `${start}${JSON.stringify({ type: line.type, ...rest })}`;
}

function listFields(body: object = {}): string {
  const fields = Object.entries(body)
    .filter(([, value]) => !Array.isArray(value) || value.length > 0)
    .map(([name, value]) => `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`);
  return fields.length === 0 ? '' : `: ${fields.join(', ')}`;
}
