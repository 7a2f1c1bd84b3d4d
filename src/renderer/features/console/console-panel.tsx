// The console tab: the commands that were run, and their output.
import { useCallback, useEffect, useLayoutEffect, useRef } from 'react';
import { findCommand } from '../../../shared/console/commands.ts';
import { parseConsoleLine } from '../../../shared/console/grammar.ts';
import { modeRefusalOf } from '../../../shared/console/refusal.ts';
import { modeOf } from '../../../shared/mode.ts';
import { useActions, useCluster, useStateOf } from '../../hooks/panel-context.tsx';
import { CONSOLE_STATE } from '../../store/console-state.ts';
import { isCommand } from '../../store/watch-lines.ts';
import { ConsoleEntryView } from './console-entry.tsx';

const QUERIES = ['status', 'scan', 'watch', 'help'];
const CHANGES = [
  'set greeting "hello world"',
  'get greeting',
  'kill leader',
  'partition n1 | n2 n3',
  'member add',
];

export function ConsolePanel() {
  const entries = useStateOf(CONSOLE_STATE, (state) => state.consoleEntries);
  const output = useRef<HTMLDivElement>(null);
  const stick = useRef(true);
  const lastTop = useRef(0);
  const lastId = useRef(0);
  const isHelpPending = useRef(false);
  const follow = useCallback((): void => {
    const element = output.current;
    if (element === null || !stick.current) return;
    const last = element.lastElementChild;
    if (isHelpPending.current && last instanceof HTMLElement && element.clientHeight > 0) {
      // Help is read from its start.
      element.scrollTop = last.offsetTop;
      isHelpPending.current = false;
      stick.current = false;
    } else element.scrollTop = element.scrollHeight;
  }, []);
  useLayoutEffect(() => {
    // A new command scrolls to the end, even if the user was reading earlier output.
    const last = entries.at(-1);
    const id = entries.findLast(isCommand)?.id ?? 0;
    if (id !== lastId.current) stick.current = true;
    lastId.current = id;
    isHelpPending.current = last?.reply != null && isHelp(last.line);
    if (last !== undefined) follow();
  }, [entries, follow]);
  // The tab may have been hidden while answers came, and the window may shrink.
  useEffect(() => {
    const element = output.current;
    if (element === null) return;
    const observer = new ResizeObserver(follow);
    observer.observe(element);
    return () => observer.disconnect();
  }, [follow]);
  return (
    <div className="flex h-full flex-col bg-sunken font-mono">
      {/* biome-ignore-start lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard. */}
      <div
        ref={output}
        role="log"
        aria-label="Console output"
        data-testid="console-output"
        tabIndex={0}
        className="selectable relative min-h-0 flex-1 overflow-y-auto px-4 py-2.5"
        onScroll={(event) => {
          const { scrollTop, scrollHeight, clientHeight } = event.currentTarget;
          // Lines that wrap anew move it too, but not up.
          const hasMovedUp = scrollTop < lastTop.current;
          lastTop.current = scrollTop;
          stick.current = scrollHeight - scrollTop - clientHeight < 24 || (stick.current && !hasMovedUp);
        }}
      >
        {entries.length === 0 ? <Welcome /> : null}
        {entries.map((entry) => (
          <ConsoleEntryView key={entry.id} entry={entry} />
        ))}
      </div>
      {/* biome-ignore-end lint/a11y/noNoninteractiveTabindex: see above. */}
    </div>
  );
}

function isHelp(line: string): boolean {
  return findCommand(/\S+/.exec(line)?.[0] ?? '')?.name === 'help';
}

function Welcome() {
  const actions = useActions();
  // The console runs on the live cluster, whatever is shown.
  const mode = modeOf(
    useCluster(({ info }) => info),
    null,
  );
  const isAttached = mode.cluster === 'attached';
  const isSupported = (line: string): boolean => {
    const parsed = parseConsoleLine(line);
    return parsed.ok && parsed.command !== null && modeRefusalOf(parsed.command, mode) === null;
  };
  const examples = mode.addon?.examples ?? [...(isAttached ? [] : CHANGES), ...QUERIES].filter(isSupported);
  return (
    <div className="font-sans">
      <p className="text-title font-medium">Console</p>
      <p className="mb-2 text-dim">
        {!isAttached
          ? 'Run commands on keys, nodes and faults.'
          : 'Commands that change the cluster ask for confirmation.'}{' '}
        Tab completes a command, and ↑ recalls the previous one. Pasted lines run in order.
      </p>
      <div className="flex flex-wrap gap-1.5">
        {examples.map((line) => (
          <button
            key={line}
            type="button"
            className="button font-mono"
            data-size="small"
            onClick={() => void actions.execute(line)}
          >
            {line}
          </button>
        ))}
      </div>
    </div>
  );
}
