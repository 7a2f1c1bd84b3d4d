// The button above an operation's bar, which describes it and opens its row in Requests.
import type { PlacedOperation } from '../../../drawings/clients/lane-layout.ts';
import type { LaneOperation } from '../../../drawings/clients/lane-model.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { showRequest } from '../../store/interface-store.ts';

/** `right` is the end of the time axis. */
export function LaneBar({ placed, right }: { placed: PlacedOperation; right: number }) {
  const { ui } = usePanel();
  const { operation, from, to = right, top, bottom } = placed;
  const summary = summaryOf(operation);
  return (
    <button
      type="button"
      aria-label={summary}
      title={`${operation.description}\n${summary}`}
      data-testid="client-operation"
      style={{ left: from, top, width: to - from, height: bottom - top }}
      onClick={() => showRequest(ui, operation.id ?? null)}
    />
  );
}

function summaryOf({ client, words, note, detail, missed }: LaneOperation): string {
  const notes = [note, detail, typeof missed === 'object' && `missed ${missed.client}: ${missed.words}`];
  return `${client}: ${words} (${notes.filter(Boolean).join('; ')})`;
}
