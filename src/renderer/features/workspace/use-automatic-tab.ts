// Opens the tab and the Overview's subject that show the effect of the latest action, unless the user has chosen them.
import { useEffect, useLayoutEffect, useMemo, useRef } from 'react';
import { shallow } from 'zustand/shallow';
import type { DiskAnchor } from '../../../../engine/protocol/control/disk-page.ts';
import { electionContext } from '../../../analysis/election/current-election.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { InjectedFault } from '../../../analysis/model/fault-result.ts';
import {
  chooseSubject,
  LINK_REPORTS_MS,
  PARTITION_MS_MAX,
  type SubjectChoice,
} from '../../../analysis/overview/subject.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { DEFAULT_TAB, type InterfaceStore } from '../../store/interface-store.ts';
import { useInterface, useMode, usePanel, useView } from '../../store/panel-context.tsx';

export function useAutomaticTab(): void {
  const { ui } = usePanel();
  const mode = useMode();
  useAutomaticSubject();
  const fault = useView(({ faultResult }) => faultResult?.faults.at(-1));
  // The place of a disk fault may become known after its injection.
  const key = JSON.stringify([fault?.at, fault?.place]);
  const handled = useRef(key);
  useEffect(() => {
    if (mode.time === 'past' || fault === undefined || key === handled.current) return;
    handled.current = key;
    if (hasDiskFiles(mode)) showFault(ui, fault);
  }, [ui, mode, fault, key]);
  // A sandbox starts with its logs in view.
  const isSandbox = mode.cluster === 'sandbox';
  useEffect(() => {
    if (isSandbox) ui.setState(DEFAULT_TAB);
  }, [ui, isSandbox]);
}

function useAutomaticSubject(): void {
  const { ui } = usePanel();
  const { cluster, time } = useMode();
  const choice = useView(useMemo(subjectSelector, []));
  const source = useView(({ clusterId }) => `${cluster} ${clusterId}`);
  const keepsTab = useView((view) => cluster !== 'own' || time === 'past' || needsTab(view, choice));
  const chosen = useInterface((state) => state.chosenSubject);
  const handled = useRef({ choice, source, chosen });
  useLayoutEffect(() => {
    const previous = handled.current;
    // The user's choice survives a move back in time, and the replay of the actions that preceded it.
    const isNew =
      source !== previous.source || (choice.key !== previous.choice.key && choice.at >= previous.choice.at);
    if (isNew || chosen === null || chosen !== previous.chosen) handled.current = { choice, source, chosen };
    ui.setState({ automaticSubject: choice.subject });
    if (!isNew) return;
    ui.setState({ chosenSubject: null, shownWrite: null });
    if (!keepsTab && !ui.getState().isTabChosen) ui.setState({ tab: 'overview' });
  }, [ui, choice, source, chosen, keepsTab]);
}

/** Returns a selector whose result keeps its identity, and that skips the status reports of a steady cluster. */
function subjectSelector(): (view: ClusterView) => SubjectChoice {
  let last: { inputs: unknown[]; choice: SubjectChoice } | undefined;
  return (view) => {
    const context = electionContext(view);
    const quietMs = view.at - (view.feed.at(-1)?.at ?? 0);
    const inputs = [
      quietMs > 2 * LINK_REPORTS_MS ? quietMs > PARTITION_MS_MAX : view.at,
      view.feed,
      view.writes,
      view.lesson,
      view.faultResult,
      JSON.stringify(context),
    ];
    if (last && shallow(inputs, last.inputs)) return last.choice;
    const choice = chooseSubject(view, episodesIn(view.feed), context);
    last = { inputs, choice: last && shallow(choice, last.choice) ? last.choice : choice };
    return last.choice;
  };
}

/** A lesson opens its own tabs. Disk stays open for a fault's repair, and for the writes to a faulty disk. */
function needsTab({ lesson, faultResult }: ClusterView, { subject, at }: SubjectChoice): boolean {
  if (lesson !== null) return true;
  const fault = faultResult?.faults.at(-1);
  if (!fault || !isVisibleOnDisk(fault) || at > (faultResult?.endedAt ?? at)) return false;
  return subject !== 'write' || fault.kind === 'disk';
}

function isVisibleOnDisk(fault: InjectedFault): boolean {
  if (fault.kind !== 'disk') return fault.kind === 'corrupt' || fault.kind === 'powerCut';
  const { effect, operations } = fault.fault;
  if (effect.kind === 'error') return effect.code === 'ENOSPC' || operations.includes('write');
  return effect.kind !== 'delay' && effect.kind !== 'hang';
}

export function showFault(ui: InterfaceStore, fault: InjectedFault): void {
  const { isTabChosen, isComparing } = ui.getState();
  if (isTabChosen || isComparing) return;
  const { nodeId, place } = fault;
  const anchor: DiskAnchor = place ? { kind: 'around', place } : { kind: 'newest' };
  ui.setState(
    isVisibleOnDisk(fault) ? { tab: 'disk', diskRequest: { nodeId, anchor } } : { tab: 'overview' },
  );
}
