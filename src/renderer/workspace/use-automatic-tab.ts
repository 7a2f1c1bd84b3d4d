// Opens the tab and the Overview's subject that show the effect of the latest action, unless the user has chosen them.
import { useEffect, useLayoutEffect, useMemo, useRef } from 'react';
import { shallow } from 'zustand/shallow';
import { type DiskAnchor, isDamaged } from '../../../engine/protocol/control/disk-page.ts';
import { diskFaultCost } from '../../../engine/protocol/control/faults.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { type InjectedFault, lastDiscard } from '../../analysis/model/fault-result.ts';
import { electionContext } from '../../drawings/election/current-election.ts';
import {
  chooseSubject,
  LINK_REPORTS_MS,
  latestFaultAt,
  type Subject,
  type SubjectChoice,
} from '../../drawings/overview/subject.ts';
import { hasDiskFiles } from '../../shared/mode.ts';
import type { Actions } from '../actions/actions.ts';
import { useInterface, useMode, usePanel, useView } from '../hooks/panel-context.tsx';
import { episodesIn } from '../model/playback/feed-episodes.ts';
import { DISK_STATE, type DiskRequest } from '../store/disk-state.ts';
import { DEFAULT_TAB, INTERFACE_STATE } from '../store/interface-store.ts';
import type { StateDefinition, Stores } from '../store/stores.ts';

/** The number of records that are searched for the damage of a power cut. */
const SEARCHED_RECORDS = 100;

/** The Overview's subject for the latest action. */
export const SUBJECT_STATE: StateDefinition<{ automaticSubject: Subject }> = {
  initial: { automaticSubject: 'election' },
};

export function useAutomaticTab(): void {
  const { stores, ui, actions } = usePanel();
  const mode = useMode();
  useAutomaticSubject();
  useConsoleUntilFault();
  // A lesson opens its own tabs.
  const fault = useView(({ faultResult, lesson }) => (lesson ? undefined : faultResult?.faults.at(-1)));
  const hasLostPower = useView(({ faultResult }) => faultResult && lastDiscard(faultResult) !== undefined);
  // The place of a disk fault and the outcome of a power cut become known after the injection.
  const key = JSON.stringify([fault?.at, fault?.place, hasLostPower]);
  const handled = useRef(key);
  useEffect(() => {
    if (mode.time === 'past' || fault === undefined || key === handled.current) return;
    handled.current = key;
    if (!hasDiskFiles(mode)) return;
    void diskRequestOf(fault, actions).then(
      (request) => key === handled.current && showFault(stores, request),
    );
  }, [stores, actions, mode, fault, key]);
  // A sandbox starts with its logs in view.
  const isSandbox = mode.cluster === 'sandbox';
  useEffect(() => {
    if (isSandbox) ui.setState(DEFAULT_TAB);
  }, [ui, isSandbox]);
}

/** Leaves the Console tab at the next fault if a reply has opened it. */
function useConsoleUntilFault(): void {
  const { ui } = usePanel();
  const { time } = useMode();
  const faultAt = useView(latestFaultAt);
  const previous = useRef({ time, faultAt });
  useEffect(() => {
    // A replay or a change of mode can bring an earlier fault into the view.
    const isNew = time !== 'past' && time === previous.current.time && faultAt > previous.current.faultAt;
    previous.current = { time, faultAt };
    if (isNew && ui.getState().tabSource === 'reply')
      ui.setState({ tab: 'overview', tabSource: 'automatic' });
  }, [ui, time, faultAt]);
}

function useAutomaticSubject(): void {
  const { stores, ui } = usePanel();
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
    stores.of(SUBJECT_STATE).setState({ automaticSubject: choice.subject });
    if (!isNew) return;
    ui.setState({ chosenSubject: null, shownWrite: null });
    if (!keepsTab && ui.getState().tabSource === 'automatic') ui.setState({ tab: 'overview' });
  }, [stores, ui, choice, source, chosen, keepsTab]);
}

/** Returns a selector whose result keeps its identity, and that skips the status reports of a steady cluster. */
function subjectSelector(): (view: ClusterView) => SubjectChoice {
  let last: { inputs: unknown[]; choice: SubjectChoice } | undefined;
  return (view) => {
    const context = electionContext(view);
    const quietMs = view.at - (view.feed.at(-1)?.at ?? 0);
    const inputs = [
      quietMs > 2 * LINK_REPORTS_MS ? null : view.at,
      view.feed,
      view.writes,
      view.namedRequests,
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
  if (!fault || diskFocusOf(fault) === null || at > (faultResult?.endedAt ?? at)) return false;
  return subject !== 'write' || fault.kind === 'disk';
}

/** Returns null if the fault cannot leave evidence in the files. */
function diskFocusOf(fault: InjectedFault): NonNullable<DiskRequest['focus']> | null {
  if (fault.kind !== 'disk') return fault.kind === 'corrupt' || fault.kind === 'powerCut' ? 'damage' : null;
  const cost = diskFaultCost(fault.fault);
  if (cost === 'snapshot') return 'snapshots';
  return cost === 'data' || fault.fault.effect.kind === 'shortWrite' ? 'damage' : null;
}

/** Returns the place at which Disk shows the fault, or null if the Overview shows its effect. */
export async function diskRequestOf(
  fault: InjectedFault,
  { readDiskPage }: Pick<Actions, 'readDiskPage'>,
): Promise<DiskRequest | null> {
  const { nodeId, place } = fault;
  const focus = diskFocusOf(fault);
  if (focus === null) return null;
  const anchor: DiskAnchor = place && focus === 'damage' ? { kind: 'around', place } : { kind: 'newest' };
  if (fault.kind !== 'powerCut') return { nodeId, anchor, focus };
  // Only the files show whether a power cut has torn a record.
  const disk = await readDiskPage({ nodeId, anchor, limit: SEARCHED_RECORDS }).catch(() => null);
  const damaged = disk?.page.batches
    .flatMap(({ records }) => records)
    .find((record) => isDamaged(record) && !record.isDiscarded);
  return damaged ? { nodeId, anchor: { kind: 'around', place: damaged }, focus } : null;
}

export function showFault(stores: Stores, diskRequest: DiskRequest | null): void {
  const ui = stores.of(INTERFACE_STATE);
  const { tabSource, isComparing } = ui.getState();
  if (tabSource !== 'automatic' || isComparing) return;
  if (diskRequest) stores.of(DISK_STATE).setState({ diskRequest });
  ui.setState(diskRequest ? { tab: 'disk', diskSubject: 'disk' } : { tab: 'overview' });
}
