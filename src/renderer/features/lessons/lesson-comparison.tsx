// The moves of a solved challenge with the rule on, and the move at which the two runs differ.

import type { ComparisonPrompt } from '../../../../engine/analysis/model/lesson-view.ts';
import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import { changeRow } from '../../../shared/lessons/change-row.ts';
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
        <p>{rerun} Every move had the same result.</p>
      </Part>
    );
  }
  const { move, line, changes, outcome } = difference;
  const message = outcome?.on.message;
  const isDelivery = message != null && line === `deliver ${message.id}`;
  return (
    <>
      <Part label={`With the rule ${restored}`}>
        <p className="lesson-lead">
          The rule made the difference at move {move} of {moves.length},{' '}
          {isDelivery ? `the delivery of ${messageTitle(message)}` : <code>{line}</code>}.
        </p>
        {outcome === null ? null : <p>{outcome.on.text}</p>}
        <p className="lesson-aside">{rerun} They stopped after this move.</p>
      </Part>
      {outcome?.off == null ? null : (
        <Part label={`With the rule ${changed}`}>
          <p>{outcome.off.text}</p>
        </Part>
      )}
      <table className="lesson-changes">
        <thead>
          <tr>
            <th scope="col">After move {move}</th>
            <th scope="col">Rule {changed}</th>
            <th scope="col">Rule {restored}</th>
          </tr>
        </thead>
        <tbody>
          {changes
            .map((change) => changeRow(change, messagesText))
            .map(([name, off, on], position) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: the list is replaced as a whole
              <tr key={position}>
                <th scope="row">{name}</th>
                <td>{off}</td>
                <td>{on}</td>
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
