// The prompt: the line being written, what could complete it, the signature of its command and the latest reply.
import { useId } from 'react';
import { hintConsoleLine } from '../../../shared/console/completion.ts';
import { CONSOLE_INPUT_ID } from '../../browser/focus-console.ts';
import { useActions, useInterface, useMode, usePanel, useStateOf } from '../../hooks/panel-context.tsx';
import { useEscape } from '../../hooks/use-escape.ts';
import { pastedCommands } from '../../model/console/pasted-commands.ts';
import { count } from '../../model/text/format.ts';
import { CONSOLE_STATE } from '../../store/console-state.ts';
import { openTab } from '../../store/interface-store.ts';
import { LineReading } from './line-reading.tsx';
import { ReplyLine } from './reply-line.tsx';
import { TemporaryWriteNote } from './temporary-write-note.tsx';
import { type Prompt, usePrompt } from './use-prompt.ts';
import { WriteLink } from './write-link.tsx';

const CANDIDATES_SHOWN = 12;
const ECHO_CHARS_MAX = 40;
/** An input field gets slow with longer text. Pasted lines that end with a line break do not go through the field. */
const PROMPT_CHARS_MAX = 100_000;

export function ConsolePrompt() {
  const prompt = usePrompt();
  const { notify } = useActions();
  const { cluster, time, host } = useMode();
  const { ui } = usePanel();
  const isTabOpen = useInterface(({ tab }) => tab === 'console');
  const latest = useStateOf(CONSOLE_STATE, ({ consoleEntries, consoleText }) =>
    consoleText === '' && !isTabOpen ? consoleEntries.findLast(({ isQuiet }) => !isQuiet) : undefined,
  );
  const echo = latest?.line.slice(0, ECHO_CHARS_MAX);
  const escapeProps = useEscape(prompt.text !== '' || prompt.waiting > 0 ? prompt.cancel : null);
  const listId = useId();
  const hintId = useId();
  const shown = prompt.candidates.slice(0, CANDIDATES_SHOWN);
  return (
    <div className="font-mono">
      <div className="prompt-help" hidden={prompt.text === '' && prompt.waiting === 0}>
        {time === 'past' ? (
          <p role="status" className="px-4 py-1 font-sans text-small text-accent">
            {cluster === 'recording'
              ? 'The window shows a recording. Reads go to the live cluster, and other commands are rejected.'
              : 'The window shows a replay. Reads and writes go to the live cluster.'}
          </p>
        ) : null}
        {shown.length > 0 ? <Candidates id={listId} prompt={prompt} shown={shown} /> : null}
        <p id={hintId} className="px-4 py-1 font-sans text-small text-faint empty:hidden">
          {prompt.waiting > 0 ? (
            `${prompt.waiting} more ${prompt.waiting === 1 ? 'line is' : 'lines are'} queued. Press Esc to cancel.`
          ) : (
            <Signature prompt={prompt} />
          )}
        </p>
        <LineReading line={prompt.text} />
      </div>
      <div className="flex items-center gap-2 pr-2 pl-4">
        <span className="text-accent" aria-hidden="true">
          ›
        </span>
        <input
          ref={prompt.input}
          id={CONSOLE_INPUT_ID}
          className="selectable h-9 min-w-0 flex-1 bg-transparent text-ellipsis outline-none placeholder:text-faint"
          data-testid="console-input"
          {...escapeProps}
          aria-label="Console"
          aria-describedby={hintId}
          role="combobox"
          aria-expanded={shown.length > 0}
          aria-controls={listId}
          aria-autocomplete="list"
          aria-activedescendant={prompt.chosen >= 0 ? `${listId}-${prompt.chosen}` : undefined}
          autoCapitalize="off"
          autoComplete="off"
          autoCorrect="off"
          spellCheck={false}
          placeholder={echo ?? (cluster === 'sandbox' ? 'set x 1' : 'set greeting hello')}
          style={echo === undefined ? undefined : { flex: `0 0 clamp(5ch, 35%, ${echo.length + 1}ch)` }}
          value={prompt.text}
          onChange={(event) =>
            prompt.change(event.target.value, event.target.selectionStart ?? event.target.value.length)
          }
          onSelect={(event) => prompt.move(event.currentTarget.selectionStart ?? 0)}
          onKeyDown={(event) => {
            if (latest !== undefined && event.key === 'Enter' && !event.repeat) openTab(ui, 'console');
            else onKey(event, prompt);
          }}
          onDrop={(event) => {
            const { length } = event.dataTransfer.getData('text');
            if (length <= PROMPT_CHARS_MAX) return;
            event.preventDefault();
            notify('The text is too long for the prompt', tooLongWords(length, host === 'page'));
          }}
          onPaste={(event) => {
            const pasted = event.clipboardData.getData('text');
            // The line end of a single one is that of the place where it was copied.
            const isLines = pasted.trimEnd().includes('\n') || (pasted.includes('\n') && prompt.text === '');
            if (!isLines && pasted.length <= PROMPT_CHARS_MAX) return;
            event.preventDefault();
            if (!isLines)
              return notify(
                'The text is too long for the prompt',
                tooLongWords(pasted.length, host === 'page'),
              );
            const commands = prompt.text.trim() === '' ? pastedCommands(pasted) : BEGUN;
            if (typeof commands === 'string') notify('The pasted lines were not run', commands);
            else prompt.runAll(commands);
          }}
        />
        <div aria-live="polite" className="flex min-w-0 items-center gap-1">
          {latest && <ReplyLine entry={latest} />}
          {latest && <TemporaryWriteNote entry={latest} />}
        </div>
        {latest?.reply?.receipt && <WriteLink receipt={latest.reply.receipt} />}
      </div>
    </div>
  );
}

const BEGUN =
  'The prompt already contains a command. Clear it before you paste several lines. To store a multi-line value, use the Keys tab.';

function tooLongWords(length: number, isPage: boolean): string {
  const limit = `The limit is ${count(PROMPT_CHARS_MAX)} characters, and the text has ${count(length)}.`;
  return isPage ? limit : `${limit} To store a longer value, run "quorumlab set KEY < FILE" in a terminal.`;
}

function onKey(event: React.KeyboardEvent<HTMLInputElement>, prompt: Prompt): void {
  if (event.key === 'Enter') prompt.submit();
  else if (event.key === 'ArrowUp') prompt.recall('older');
  else if (event.key === 'ArrowDown') prompt.recall('newer');
  else if (event.key === 'Tab') {
    if (!prompt.complete(event.shiftKey ? -1 : 1)) return;
  } else return;
  event.preventDefault();
}

function Candidates({ id, prompt, shown }: { id: string; prompt: Prompt; shown: readonly string[] }) {
  const more = prompt.candidates.length - shown.length;
  return (
    <div id={id} role="listbox" aria-label="Completions" className="flex flex-wrap gap-1 px-4 py-1.5">
      {shown.map((candidate, position) => (
        <button
          key={candidate}
          id={`${id}-${position}`}
          type="button"
          role="option"
          aria-selected={position === prompt.chosen}
          tabIndex={-1}
          className={`rounded-sm px-1.5 ${position === prompt.chosen ? 'bg-accent-fill text-on-accent' : 'bg-raised text-dim hover:text-text'}`}
          onMouseDown={(event) => event.preventDefault()}
          onClick={() => prompt.choose(position)}
        >
          {candidate}
        </button>
      ))}
      {more > 0 ? <span className="px-1 font-sans text-small text-faint">and {more} more</span> : null}
    </div>
  );
}

function Signature({ prompt }: { prompt: Prompt }) {
  const hint = hintConsoleLine(prompt.text, prompt.cursor);
  if (hint === null) return null;
  return (
    <>
      <span className="font-mono">
        {hint.command.name}
        {hint.arguments.map((argument, position) => (
          <span key={argument} className={position === hint.active ? 'font-semibold text-text' : ''}>
            {' '}
            {argument}
          </span>
        ))}
      </span>
      <span className="ml-2">{hint.command.summary}</span>
    </>
  );
}
