// The components that load after the first paint, as one chunk. See deferred.tsx.
import { AttachDialog } from '../attach/attach-dialog.tsx';
import { SideCharts } from '../charts/side-charts.tsx';
import { CompareView } from '../compare/compare-view.tsx';
import { ConsolePanel } from '../console/console-panel.tsx';
import { DiskPanel } from '../disk/disk-panel.tsx';
import { EventsPanel } from '../events/events-panel.tsx';
import { FindingsPanel } from '../findings/findings-panel.tsx';
import { Inspector } from '../inspector/inspector.tsx';
import { KeysPanel } from '../keys/keys-panel.tsx';
import { LessonList } from '../lessons/lesson-list.tsx';
import { LessonPanel } from '../lessons/lesson-panel.tsx';
import { LessonReport } from '../lessons/lesson-report.tsx';
import { CopyLink } from '../links/copy-link.tsx';
import { EntryCard } from '../log/entry-card.tsx';
import { LargeLogs } from '../log/large-logs.tsx';
import { CallTable } from '../messages/call-table.tsx';
import { MessagesPanel } from '../messages/messages-panel.tsx';
import { ElectionActions, ElectionView } from '../results/election-view.tsx';
import { ResultDetails } from '../results/result-details.tsx';
import { RulesPopover } from '../step/rules-popover.tsx';
import { SandboxPanel } from '../step/sandbox-panel.tsx';
import { StepPanel } from '../step/step-panel.tsx';
import { TimingForm } from '../timing/timing-form.tsx';
import { CommandPalette } from '../top-bar/command-palette.tsx';
import { HeldLabels } from '../topology/held-labels.tsx';
import { WhatIfPanel } from '../what-if/what-if-panel.tsx';
import { WriteView } from '../write/write-view.tsx';

export const PARTS = {
  AttachDialog,
  CallTable,
  CommandPalette,
  CompareView,
  ConsolePanel,
  CopyLink,
  DiskPanel,
  ElectionActions,
  ElectionView,
  EntryCard,
  EventsPanel,
  FindingsPanel,
  HeldLabels,
  Inspector,
  KeysPanel,
  LargeLogs,
  LessonList,
  LessonPanel,
  LessonReport,
  MessagesPanel,
  ResultDetails,
  RulesPopover,
  SandboxPanel,
  SideCharts,
  StepPanel,
  TimingForm,
  WhatIfPanel,
  WriteView,
};

type Parts = typeof PARTS;

declare module '../../components/deferred.tsx' {
  interface DeferredParts extends Parts {}
}
