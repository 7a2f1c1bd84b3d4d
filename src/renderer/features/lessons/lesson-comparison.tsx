// The moves of a solved challenge with the rule on, and the move at which the two runs differ.

import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import type { ComparisonPrompt } from '../../../analysis/model/lesson-view.ts';
import { changeRow } from '../../../shared/lessons/change-row.ts';
import { Prose } from '../../components/prose.tsx';
import { messageFields, messageTitle } from '../../model/text/held-messages.ts';
import { comparedStates, RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { Part } from './lesson-part.tsx';

export function Comparison({
  prompt: { rule, expression, solvedBy, moves, difference },
}: {
  prompt: ComparisonPrompt;
}) {
  const { label, source } = RULE_TEXTS[rule];
  const { changed, restored } = comparedStates(expression);
  const rerun = `${solvedBy === 'reader' ? 'Your' : "The solution's"} moves ran again with "${label}" (${source}) ${restored}.`;
  if (difference === null) {
    return (
      <Part label={`With the rule ${restored}`}>
        <Prose>{rerun} Every move had the same result.</Prose>
      </Part>
    );
  }
  const { move, line, changes, outcome } = difference;
  const message = outcome?.on.message;
  const isDelivery = message != null && line === `deliver ${message.id}`;
  return (
    <>
      <Part label={`With the rule ${restored}`}>
        <Prose className="lesson-lead">
          The rule made the difference at move {move} of {moves.length},{' '}
          {isDelivery ? `the delivery of ${messageTitle(message)}` : <code translate="no">{line}</code>}.
        </Prose>
        {outcome === null ? null : <Prose>{outcome.on.text}</Prose>}
        <Prose className="lesson-aside">{rerun} They stopped after this move.</Prose>
      </Part>
      {outcome?.off == null ? null : (
        <Part label={`With the rule ${changed}`}>
          <Prose>{outcome.off.text}</Prose>
        </Part>
      )}
      <table className="lesson-changes">
        <thead>
          <tr>
            <Prose as="th" scope="col">
              After move {move}
            </Prose>
            <Prose as="th" scope="col">
              Rule {changed}
            </Prose>
            <Prose as="th" scope="col">
              Rule {restored}
            </Prose>
          </tr>
        </thead>
        <tbody>
          {changes
            .map((change) => changeRow(change, messagesText))
            .map(([name, off, on], position) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: the list is replaced as a whole
              <tr key={position}>
                <Prose as="th" scope="row">
                  {name}
                </Prose>
                <td translate="no">{off}</td>
                <td translate="no">{on}</td>
              </tr>
            ))}
        </tbody>
      </table>
    </>
  );
}

/** Names each message. If the other run has the same kind of message on that link, adds the fields that differ. */
function messagesText(messages: readonly HeldMessage[], others: readonly HeldMessage[]): string {
  const texts = messages.map((message) => {
    const title = messageTitle(message);
    const twin = others.find((other) => messageTitle(other) === title);
    if (twin === undefined) return title;
    const differing = messageFields(message).filter((field) => !messageFields(twin).includes(field));
    return differing.length === 0 ? title : `${title}: ${differing.join(', ')}`;
  });
  return texts.join('\n') || 'none';
}
