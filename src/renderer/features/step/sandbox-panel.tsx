// The switches of a sandbox, and the buttons that reset and close it.
import { type ReactNode, useState } from 'react';
import { ActionButton } from '../../components/action-button.tsx';
import { RuleSwitches } from './rule-switches.tsx';

/** `events` is the event log, which shares its place with the switches. */
export function SandboxPanel({ events }: { events: ReactNode }) {
  const [showsEvents, setShowsEvents] = useState(false);
  return (
    <aside className="step-panel" aria-label="Sandbox" data-testid="sandbox">
      <header className="flex flex-wrap items-center gap-1 px-3 py-1.5">
        <fieldset className="segments mr-auto" aria-label="Sandbox view">
          <button type="button" aria-pressed={!showsEvents} onClick={() => setShowsEvents(false)}>
            Rules
          </button>
          <button type="button" aria-pressed={showsEvents} onClick={() => setShowsEvents(true)}>
            Events
          </button>
        </fieldset>
        <ActionButton
          size="small"
          aria-label="Reset sandbox"
          title="Restore empty logs and the default rules"
          command={{ type: 'sandboxReset' }}
        >
          Reset
        </ActionButton>
        <ActionButton
          size="small"
          title="Delete the sandbox and return to your cluster"
          command={{ type: 'sandboxClose' }}
        >
          Close sandbox
        </ActionButton>
      </header>
      {showsEvents ? <div className="relative min-h-0 flex-1">{events}</div> : <RuleSwitches />}
    </aside>
  );
}
