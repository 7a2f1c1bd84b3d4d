// The parts of a transcript that concern disk faults.

import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { electionContext } from '../../../src/drawings/election/current-election.ts';
import { chooseSubject } from '../../../src/drawings/overview/subject.ts';
import { chartMarkers, currentMarkers } from '../../../src/renderer/features/charts/chart-markers.ts';
import { readDisks } from '../../../src/renderer/features/disk/read-disks.ts';
import { replayStripOf, stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { cardContent } from '../../../src/renderer/features/topology/card-content.ts';
import { diskActions } from '../../../src/renderer/model/actions/disk-actions.ts';
import { healthOf } from '../../../src/renderer/model/cluster/health.ts';
import { episodesIn } from '../../../src/renderer/model/playback/feed-episodes.ts';
import { diskRequestOf } from '../../../src/renderer/workspace/use-automatic-tab.ts';
import type { Bridge } from '../../../src/shared/contract.ts';
import type { HeadlessWindow } from '../window/headless-window.ts';

/** Returns the view as if its nodes were processes with real files. */
export function withRealNodes(view: ClusterView, fields: { isElsewhere?: true } = {}): ClusterView {
  const nodes = view.nodes.map(({ process: { isSimulated: _, ...process }, ...node }) => ({
    ...node,
    process: { ...process, ...fields },
  }));
  return { ...view, nodes };
}

export function menuNotes({ mode, view }: HeadlessWindow): string[] {
  return Object.entries({ simulated: view, real: withRealNodes(view) }).flatMap(([kind, each]) =>
    diskActions(mode, each, each.nodes[0]).flatMap((entry) =>
      'note' in entry ? `Menu of a ${kind} node: ${entry.note}` : [],
    ),
  );
}

export async function diskTexts(view: ClusterView, host: Pick<Bridge, 'call'>): Promise<string[]> {
  const markers = currentMarkers(chartMarkers(view.feed), view.faultResult?.startedAt ?? null);
  return [
    ...(view.faultResult?.endedAt === null ? [`Opens: ${await openedView(view, host)}`] : []),
    `Markers: ${markers.map(({ label }) => label).join(' | ')}`,
    ...fullDiskTexts(view),
  ];
}

async function openedView(view: ClusterView, host: Pick<Bridge, 'call'>): Promise<string> {
  const actions: Parameters<typeof readDisks>[0] = {
    readDiskPage: (request) => host.call('disk:page', request),
    readDiskRecord: (request) => host.call('disk:record', request),
  };
  const fault = view.faultResult?.faults.at(-1);
  const selection = fault && (await diskRequestOf(fault, actions));
  if (!selection)
    return `Overview, ${chooseSubject(view, episodesIn(view.feed), electionContext(view)).subject}`;
  const disks = await readDisks(actions, { nodes: view.nodes, selection, limit: 10 });
  return `Disk, ${selection.focus} of n${selection.nodeId}, ${disks?.detail?.record.kind ?? 'no'} record selected`;
}

/** Describes a full disk's card, and the headlines that the same alarm has without the injected fault. */
function fullDiskTexts(view: ClusterView): string[] {
  const full = view.nodes.find(({ status }) => status?.alarms.includes('noSpace'));
  if (full === undefined) return [];
  const { faultResult: _, ...rest } = view;
  const real = withRealNodes({
    ...rest,
    nodes: view.nodes.map((node) => ({ ...node, disk: [] })),
    feed: view.feed.filter((item) => item.source !== 'node' || item.event.type !== 'faultsChanged'),
  });
  const exit = { code: 3, signal: null, reason: 'write lock: ENOSPC', at: view.at };
  const down = real.nodes.map((node) => ({
    ...node,
    status: null,
    process: { ...node.process, state: 'crashed', exit },
  }));
  return [
    `Card: ${cardContent(view, full)
      .metrics.map(({ label }) => label)
      .join(' | ')}`,
    `If not injected: ${healthOf(real).words} | ${stripOf(real).headline}`,
    `    After a failed start: ${healthOf({ ...real, nodes: down }).words}`,
    `    In a recording: ${healthOf(real, [], true).words} | ${replayStripOf(real, real.at).headline}`,
    `    Attached: ${healthOf(withRealNodes(real, { isElsewhere: true })).words}`,
  ];
}
