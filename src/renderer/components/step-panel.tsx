// The held messages and the pending client operations. In step mode, they take the place of the charts.
import { CopyPlus } from 'lucide-react';
import { type RefObject, useLayoutEffect, useRef } from 'react';
import type { HeldMessage, NextMessage, StepView } from '../../../engine/protocol/control/stepping.ts';
import { focusInPage } from '../browser/host-page.ts';
import { requestLabel } from '../model/cluster/node-requests.ts';
import { count } from '../model/text/format.ts';
import { messageFields, messageTitle } from '../model/text/held-messages.ts';
import { ActionButton } from './action-button.tsx';
import { ScrollRegion } from './scroll-region.tsx';

const SHOWN_MESSAGES_MAX = 100;

export function StepPanel({ step }: { step: StepView }) {
  const { held, pending, holds } = step;
  // The client's card shows the replies, except in a recording that has no `requests`.
  const answered = step.requests === undefined ? step.finished?.at(-1) : undefined;
  const list = useRef<HTMLElement>(null);
  const rememberFocus = useFocusAfterRemoval(list, held);
  return (
    <aside className="step-panel" aria-label="Step mode" data-testid="step-panel">
      <h2 className="px-3 pt-2 text-title font-semibold">Messages in flight</h2>
      <BulkButtons canSettle={holds === undefined} />
      <ScrollRegion ref={list} label="Held messages" className="held-list" onFocus={rememberFocus}>
        {holds === undefined ? null : <WaitingHolds next={holds.next} />}
        {held.length === 0 ? (
          <p className="text-dim">
            {holds === undefined
              ? 'No messages are in flight. Choose Time out, Write or Read on a node.'
              : 'No message is held yet.'}
          </p>
        ) : (
          <MessageList held={held} hasButtons />
        )}
        {held.some(({ type }) => type.startsWith('PreVote')) ? (
          <p className="text-small text-dim">
            A follower that knows a leader rejects pre-votes until you choose Time out on that follower.
          </p>
        ) : null}
      </ScrollRegion>
      {answered === undefined ? null : (
        <p className="step-pending" title={`${answered.line}: ${answered.text}`}>
          Last completed operation:{' '}
          <span className="text-text">
            {requestLabel(answered.line)}: {answered.text}
          </span>
        </p>
      )}
      {pending.length === 0 ? null : (
        <p className="step-pending" data-testid="step-pending" title={pending.join('\n')}>
          Pending client operations: <code className="text-text">{pending.join(', ')}</code>
        </p>
      )}
    </aside>
  );
}

export function MessageList({ held, hasButtons }: Pick<StepView, 'held'> & { hasButtons: boolean }) {
  return (
    <>
      <ul>
        {held.slice(0, SHOWN_MESSAGES_MAX).map((message) => (
          <li key={message.id} className="held-message" data-testid="held-message">
            <div className="flex items-center gap-1">
              <p className="min-w-0 flex-1 leading-3.5 font-semibold">{messageTitle(message)}</p>
              {hasButtons ? <MessageButtons message={message} /> : null}
            </div>
            <p className="held-fields selectable">
              {[...(hasButtons ? [`#${message.id}`] : []), ...messageFields(message)].map((field) => (
                <span key={field}>{field} </span>
              ))}
            </p>
          </li>
        ))}
      </ul>
      {held.length > SHOWN_MESSAGES_MAX ? (
        <p className="text-dim">{count(held.length - SHOWN_MESSAGES_MAX)} newer messages are not shown.</p>
      ) : null}
      {held.some(({ fields }) => String(fields.entries).includes('@')) ? (
        <p className="text-small text-dim">Entries are written as index@term.</p>
      ) : null}
    </>
  );
}

/** The holds that have not caught a message yet. */
function WaitingHolds({ next }: { next: readonly NextMessage[] }) {
  if (next.length === 0) return null;
  return (
    <div className="held-message flex items-center gap-1" data-testid="waiting-holds">
      <p className="min-w-0 flex-1">Waiting for the next {next.map(messageTitle).join(', ')}</p>
      <ActionButton size="small" command={{ type: 'hold', next: null }}>
        Cancel
      </ActionButton>
    </div>
  );
}

function BulkButtons({ canSettle }: { canSettle: boolean }) {
  return (
    <div className="flex flex-wrap gap-1 px-3 py-1.5">
      <ActionButton
        size="small"
        title={`Deliver the messages that are held now${canSettle ? ', and hold the replies' : ''}`}
        command={{ type: 'deliver', messages: 'all' }}
      >
        Deliver all
      </ActionButton>

      <ActionButton
        size="small"
        title="Deliver messages and their replies until none is left"
        command={{ type: 'settle' }}
      >
        Settle
      </ActionButton>

      <ActionButton size="small" command={{ type: 'drop', messages: 'all' }}>
        Drop all
      </ActionButton>

      <ActionButton
        size="small"
        className="ml-auto"
        title="Leave step mode and release the held messages"
        command={{ type: 'step', isOn: false }}
      >
        Resume
      </ActionButton>
    </div>
  );
}

function MessageButtons({ message }: { message: HeldMessage }) {
  const { id } = message;
  const name = `message ${id}, ${messageTitle(message)}`;
  return (
    <>
      <ActionButton
        size="small"
        kind="primary"
        aria-label={`Deliver ${name}`}
        command={{ type: 'deliver', messages: { id } }}
      >
        Deliver
      </ActionButton>
      <ActionButton size="small" aria-label={`Drop ${name}`} command={{ type: 'drop', messages: { id } }}>
        Drop
      </ActionButton>
      <ActionButton
        size="small"
        data-shape="icon"
        aria-label={`Duplicate ${name}`}
        title="Duplicate"
        command={{ type: 'duplicate', message: { id } }}
      >
        <CopyPlus size={13} />
      </ActionButton>
    </>
  );
}

/** Keeps the keyboard focus in the list when the focused message is delivered or dropped. Returns the focus handler. */
function useFocusAfterRemoval(list: RefObject<HTMLElement | null>, held: StepView['held']): () => void {
  const focused = useRef<Element | null>(null);
  useLayoutEffect(() => {
    if (focused.current?.isConnected !== false) return;
    focused.current = null;
    if (document.activeElement !== document.body) return;
    const next = held.length === 0 ? list.current : list.current?.querySelector('button');
    focusInPage(next);
  }, [list, held]);
  return () => {
    focused.current = document.activeElement;
  };
}
