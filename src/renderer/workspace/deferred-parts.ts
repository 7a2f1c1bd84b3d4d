// The components that load after the first paint, as one chunk. See deferred.tsx.
import { CopyLink } from '../components/copy-link.tsx';
import { StepPanel } from '../components/step-panel.tsx';
import { AttachDialog } from '../features/attach/attach-dialog.tsx';
import { NodeMetrics } from '../features/charts/node-metrics.tsx';
import { SideCharts } from '../features/charts/side-charts.tsx';
import { ClientsView } from '../features/clients/clients-view.tsx';
import { CompareView } from '../features/compare/compare-view.tsx';
import { ConsolePanel } from '../features/console/console-panel.tsx';
import { DiskPanel } from '../features/disk/disk-panel.tsx';
import { GroupCommitView } from '../features/disk/group-commit-view.tsx';
import { SnapshotsView } from '../features/disk/snapshots/snapshots-view.tsx';
import { EventsPanel } from '../features/events/events-panel.tsx';
import { FindingsPanel } from '../features/findings/findings-panel.tsx';
import { Inspector } from '../features/inspector/inspector.tsx';
import { KeysPanel } from '../features/keys/keys-panel.tsx';
import { LessonList } from '../features/lessons/lesson-list.tsx';
import { LessonPanel } from '../features/lessons/lesson-panel.tsx';
import { LessonReport } from '../features/lessons/lesson-report.tsx';
import { EntryCard } from '../features/log/entry-card.tsx';
import { LargeLogs } from '../features/log/large-logs.tsx';
import { LogPanel } from '../features/log/log-panel.tsx';
import { CallTable } from '../features/messages/call-table.tsx';
import { MessagesPanel } from '../features/messages/messages-panel.tsx';
import { RequestsPanel } from '../features/requests/requests-panel.tsx';
import { ResultDetails } from '../features/results/result-details.tsx';
import { ElectionActions, ElectionView } from '../features/sequences/election-view.tsx';
import { WriteView } from '../features/sequences/write-view.tsx';
import { RulesPopover } from '../features/step/rules-popover.tsx';
import { SandboxPanel } from '../features/step/sandbox-panel.tsx';
import { TimingForm } from '../features/timing/timing-form.tsx';
import { HeldLabels } from '../features/topology/held-labels.tsx';
import { WhatIfPanel } from '../features/what-if/what-if-panel.tsx';
import { CommandPalette } from './command-palette.tsx';

export const PARTS = {
  AttachDialog,
  CallTable,
  CommandPalette,
  ClientsView,
  CompareView,
  ConsolePanel,
  CopyLink,
  DiskPanel,
  ElectionActions,
  ElectionView,
  EntryCard,
  EventsPanel,
  FindingsPanel,
  GroupCommitView,
  HeldLabels,
  Inspector,
  KeysPanel,
  LargeLogs,
  LessonList,
  LessonPanel,
  LessonReport,
  LogPanel,
  MessagesPanel,
  NodeMetrics,
  RequestsPanel,
  ResultDetails,
  RulesPopover,
  SandboxPanel,
  SideCharts,
  SnapshotsView,
  StepPanel,
  TimingForm,
  WhatIfPanel,
  WriteView,
};

type Parts = typeof PARTS;

declare module '../components/deferred.tsx' {
  interface DeferredParts extends Parts {}
}
