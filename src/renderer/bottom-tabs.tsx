// The tabs at the foot of the window. Which one is open is remembered.
import {
  ChartSpline,
  KeyRound,
  MessagesSquare,
  Rows3,
  ScrollText,
  SquareTerminal,
  Users,
} from 'lucide-react';
import { Tabs } from 'radix-ui';
import type { ReactNode } from 'react';
import { ChartsPanel } from './features/charts/charts-panel.tsx';
import { ConsolePanel } from './features/console/console-panel.tsx';
import { EventsPanel } from './features/events/events-panel.tsx';
import { KeysPanel } from './features/keys/keys-panel.tsx';
import { LogPanel } from './features/log/log-panel.tsx';
import { useHasLogs } from './features/log/use-logs.ts';
import { MembersPanel } from './features/members/members-panel.tsx';
import { MessagesPanel } from './features/messages/messages-panel.tsx';
import type { Tab } from './store/interface-store.ts';
import { useCan, useInterface, usePanel, useTape } from './store/panel-context.tsx';

const TABS: readonly { id: Tab; label: string; icon: ReactNode; body: () => ReactNode }[] = [
  { id: 'console', label: 'Console', icon: <SquareTerminal size={14} />, body: ConsolePanel },
  { id: 'keys', label: 'Keys', icon: <KeyRound size={14} />, body: KeysPanel },
  { id: 'members', label: 'Members', icon: <Users size={14} />, body: MembersPanel },
  { id: 'log', label: 'Log', icon: <Rows3 size={14} />, body: LogPanel },
  { id: 'messages', label: 'Messages', icon: <MessagesSquare size={14} />, body: MessagesPanel },
  { id: 'charts', label: 'Charts', icon: <ChartSpline size={14} />, body: ChartsPanel },
  { id: 'events', label: 'Events', icon: <ScrollText size={14} />, body: EventsPanel },
];

export function BottomTabs() {
  const { ui } = usePanel();
  const tab = useInterface((state) => state.tab);
  const hasLive = useTape((state) => state.hasLive);
  const isRecording = useTape(({ recording }) => recording !== null);
  const hasMessages = useCan('messages') || isRecording;
  const hasLogs = useHasLogs();
  const has: Partial<Record<Tab, boolean>> = {
    console: hasLive,
    keys: hasLive,
    log: hasLogs,
    messages: hasMessages,
  };
  const tabs = TABS.filter(({ id }) => has[id] ?? true);
  const shown = tabs.some(({ id }) => id === tab) ? tab : (tabs[0]?.id ?? tab);
  const open = (value: string) => {
    const found = TABS.find(({ id }) => id === value);
    if (found !== undefined) ui.setState({ tab: found.id });
  };
  return (
    <Tabs.Root value={shown} onValueChange={open} className="flex h-full flex-col bg-surface">
      <Tabs.List
        aria-label="Panels"
        className="flex h-9 shrink-0 items-stretch overflow-x-auto [scrollbar-width:none] border-b border-line px-2"
      >
        {tabs.map(({ id, label, icon }) => (
          <Tabs.Trigger key={id} value={id} className="tab">
            {icon} {label}
          </Tabs.Trigger>
        ))}
      </Tabs.List>
      {TABS.map(({ id, body: Body }) => (
        <Tabs.Content key={id} value={id} className="relative min-h-0 flex-1" tabIndex={-1}>
          <Body />
        </Tabs.Content>
      ))}
    </Tabs.Root>
  );
}
