// The tabs below the stage, and the content of the current tab.
import { Tabs } from 'radix-ui';
import { type ComponentType, createElement } from 'react';
import { DISK_SUBJECTS } from '../../shared/disk-subjects.ts';
import { Button } from '../components/button.tsx';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { Figure } from '../components/figure.tsx';
import { useActions, useInterface, useMode, usePanel, useView } from '../hooks/panel-context.tsx';
import { useOpenLesson } from '../hooks/use-open-lesson.ts';
import { openTab, type Tab } from '../store/interface-store.ts';
import { DiskActions, DiskTab } from './disk-tab.tsx';
import { Overview, OverviewActions } from './overview.tsx';
import { useTabs } from './use-tabs.ts';

const RulesPopover = deferred('RulesPopover');
const BODIES: Record<Tab, ComponentType> = {
  overview: Overview,
  disk: DiskTab,
  keys: deferred('KeysPanel'),
  console: deferred('ConsolePanel'),
  messages: deferred('MessagesPanel'),
  requests: deferred('RequestsPanel'),
};

export function TabPanel() {
  const { ui } = usePanel();
  const tabs = useTabs();
  const shown = useInterface(({ tab }) => (tabs.some(({ id }) => id === tab) ? tab : 'overview'));
  const isChosen = useInterface(({ tabSource }) => tabSource === 'user');
  const diskSubject = useInterface((state) => DISK_SUBJECTS[state.diskSubject].label);
  const tabName = tabs.find(({ id }) => id === shown && id !== 'overview')?.label ?? 'Drawing';
  const figureName = shown === 'disk' ? diskSubject : tabName;
  return (
    <Tabs.Root
      value={shown}
      onValueChange={(value) => openTab(ui, value as Tab)}
      activationMode="manual"
      className="tab-panel relative flex h-full flex-col bg-surface"
      data-quiet={shown === 'overview' || !isChosen}
    >
      <div className="tab-bar">
        <Tabs.List aria-label="Panels" className="mr-auto flex h-8">
          {tabs.map(({ id, label }) => (
            <Tabs.Trigger
              key={id}
              value={id}
              className="tab"
              // A click on the current tab changes no value, but it is a choice too.
              onClick={() => openTab(ui, id)}
              {...(id !== shown && { 'aria-controls': undefined })}
            >
              {label}
            </Tabs.Trigger>
          ))}
        </Tabs.List>
        {shown === 'overview' ? <OverviewActions /> : null}
        {shown === 'disk' ? <DiskActions /> : null}
        <SandboxAction />
      </div>
      <Tabs.Content value={shown} className="relative min-h-0 flex-1" tabIndex={-1}>
        <Figure name={figureName} figureId="drawing" className="h-full">
          <DrawingGuard key={shown}>{createElement(BODIES[shown])}</DrawingGuard>
        </Figure>
      </Tabs.Content>
    </Tabs.Root>
  );
}

function SandboxAction() {
  const actions = useActions();
  const moveCount = useView(({ step }) => step?.moves?.count);
  const hasLesson = useOpenLesson() !== null;
  if (useMode().cluster === 'recording' || moveCount === undefined) return null;
  if (hasLesson) return <RulesPopover />;
  return (
    <Button kind="quiet" size="small" disabled={moveCount === 0} onClick={() => void actions.saveLesson()}>
      Save as lesson
    </Button>
  );
}
