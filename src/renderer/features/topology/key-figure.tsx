// A card's figure for the node's copy of the last key that the user wrote. It opens that key in the Keys tab.
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';
import { describeDuration } from '../../../shared/console/durations.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { useNow } from '../../hooks/use-now.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { UNKNOWN } from '../../model/text/format.ts';
import { copyText, inlineText, keyWords } from '../../model/text/keys.ts';
import { showKey } from '../../store/keys-state.ts';
import type { CardKey } from './card-key.ts';

/** In Present, a longer value takes the room of its key on the smallest card. */
const SHORT_CHARACTERS_MAX = 12;
const COUNTDOWN_INTERVAL_MS = 250;

export function KeyFigure({ process, written }: { process: ProcessView; written: CardKey }) {
  const { stores } = usePanel();
  const { nodeId } = process;
  const isOwn = (each: { nodeId: number }): boolean => each.nodeId === nodeId && isResponsive({ process });
  const copy = written.copies?.find(isOwn);
  const ttl = written.ttls.find(isOwn);
  const now = useNow(COUNTDOWN_INTERVAL_MS, ttl?.isExpired === false);
  const name = inlineText(keyWords(written.key));
  const countdown = ttl?.isExpired === false ? `TTL ${remainingText(ttl.expiresAt - now)}` : undefined;
  const absence = ttl?.isExpired ? 'expired' : copy && 'no value';
  const value = copy?.record ? copyText(copy.record) : absence;
  // A replay has no values, so the countdown takes their place.
  const text = value ?? countdown;
  const note = copy?.isStale ? 'stale' : copy?.record ? countdown : undefined;
  const unknown = written.copies === null ? 'not recorded' : 'cannot be read';
  const description = `${name} on ${nodeName(nodeId)}: ${text ?? unknown}${note ? ` (${note})` : ''}`;
  const characters = `${text ?? UNKNOWN}${note ? ` ${note}` : ''}`.length;
  const open = (): void => showKey(stores, written.key);
  return (
    <div
      className="node-key"
      data-stale={copy?.isStale === true}
      data-expired={ttl?.isExpired === true && !copy?.record}
      data-long={characters > SHORT_CHARACTERS_MAX}
      style={{ ['--characters' as string]: characters }}
      title={description}
    >
      <dt>{name}</dt>
      <dd>
        <button
          type="button"
          data-testid={`card-key-${nodeName(nodeId)}`}
          aria-label={description}
          onClick={open}
        >
          <span data-absent={!copy?.record && ttl === undefined}>{text ?? UNKNOWN}</span>
          {note ? <small> {note}</small> : null}
        </button>
      </dd>
    </div>
  );
}

/** Rounds up to whole seconds, so that 0s means that the TTL has elapsed. */
function remainingText(ms: number): string {
  return ms <= 0 ? '0s' : describeDuration(Math.ceil(ms / 1000) * 1000);
}
