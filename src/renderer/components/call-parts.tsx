// The parts of a call that the message table and the list of witnesses share.
import type { Call, CallField, StateSummary } from '../../analysis/model/call.ts';
import { briefName, nodeName } from '../model/text/appearance.ts';

export function routeOf({ from, to }: Call): string {
  return `${nodeName(from)} → ${nodeName(to)}`;
}

export function Fields({ fields }: { fields: readonly CallField[] }) {
  return (
    <span className="call-fields">
      {fields.map(([name, value]) => (
        <span key={name}>
          {name} <b>{value}</b>{' '}
        </span>
      ))}
    </span>
  );
}

/** Shows the fields of the reply, and what became of a call whose reply did not arrive. */
export function Reply({ call }: { call: Call }) {
  const { reply, lostAt, receivedAt, repliedAt } = call;
  const isLost = lostAt !== undefined && repliedAt === undefined;
  if (reply === undefined) {
    const arrived = isLost ? 'Delivered, not answered' : 'Delivered';
    const text = receivedAt !== undefined ? arrived : isLost ? 'Request lost' : 'No reply recorded';
    return <span className={isLost ? 'text-bad' : 'text-faint'}>{text}</span>;
  }
  return (
    <>
      {reply.length === 0 ? <span className="text-faint">Answered</span> : <Fields fields={reply} />}
      {isLost ? <span className="whitespace-nowrap text-bad"> Reply lost</span> : null}
    </>
  );
}

function fieldsOf({ role, term, vote, last, commit }: StateSummary): CallField[] {
  return [
    ['', role],
    ['term', String(term)],
    ['vote', vote === 0 ? 'none' : briefName(vote)],
    ['last', String(last)],
    ['commit', String(commit)],
  ];
}

/** Shows the receiver's state. A value that changed during the call appears as `old → new`. */
export function ReceiverState({ call: { before, after } }: { call: Call }) {
  const first = before ?? after;
  if (first === undefined) return null;
  const later = fieldsOf(after ?? first);
  return (
    <span className="call-fields">
      {fieldsOf(first).map(([name, value], position) => {
        const next = later[position]?.[1];
        return (
          <span key={name}>
            {name} <b data-changed={next !== value}>{next === value ? value : `${value} → ${next}`}</b>{' '}
          </span>
        );
      })}
    </span>
  );
}
