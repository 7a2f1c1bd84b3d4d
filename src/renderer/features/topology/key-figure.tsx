// A card's figure for the node's copy of the last key that the user wrote. It opens that key in the Keys tab.
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import type { ComparedCopies } from '../../model/cluster/key-copies.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { UNKNOWN } from '../../model/text/format.ts';
import { copyText, inlineText, keyWords } from '../../model/text/keys.ts';
import { showKey } from '../../store/keys-state.ts';

/** In Present, a longer value takes the room of its key on the smallest card. */
const SHORT_CHARACTERS_MAX = 12;

export function KeyFigure({ process, written }: { process: ProcessView; written: ComparedCopies }) {
  const { stores } = usePanel();
  const { nodeId } = process;
  const copy = isResponsive({ process }) ? written.copies.find((each) => each.nodeId === nodeId) : undefined;
  const name = inlineText(keyWords(written.key));
  const value = copy && (copy.record === null ? 'no value' : copyText(copy.record));
  const description = `${name} on ${nodeName(nodeId)}: ${value ?? 'cannot be read'}${copy?.isStale ? ' (stale)' : ''}`;
  const characters = `${value ?? UNKNOWN}${copy?.isStale ? ' stale' : ''}`.length;
  const open = (): void => showKey(stores, written.key);
  return (
    <div
      className="node-key"
      data-stale={copy?.isStale === true}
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
          <span data-absent={!copy?.record}>{value ?? UNKNOWN}</span>
          {copy?.isStale ? <small> stale</small> : null}
        </button>
      </dd>
    </div>
  );
}
