// Chooses the parts that Present shows for a step of a lesson. The step's subject gets the room.

/** What a step is about. */
type StepSubject = 'stage' | 'drawing' | 'charts';

export interface PresentedStep {
  /** The lesson's latest `show`. */
  view: string | undefined;
  /** Whether the Overview is the open tab. */
  isOverview: boolean;
  isSandbox: boolean;
  /** Whether the inspector takes the right column. */
  isInspecting: boolean;
  /** Whether a client has sent a request, so that the subject Clients has a lane. */
  hasLanes: boolean;
  nodeCount: number;
  /** The height between the result and the caption. */
  heightPx: number;
}

export interface PresentedParts {
  hasNodes: boolean;
  /** The place of the drawing relative to the nodes, or null if the drawing gives way. */
  drawing: 'below' | 'beside' | null;
  charts: 'narrow' | 'wide' | null;
}

/** The parts outside a lesson. */
export const ALL_PARTS: PresentedParts = { hasNodes: true, drawing: 'below', charts: 'narrow' };

/** Two rows of cards, the headings of a partition and the client's line fit into this height. */
const NODES_PX = 212;
/** The height that a drawing needs for its title and captions, and for each node. */
const [DRAWING_TEXT_PX, DRAWING_ROW_PX] = [48, 26];

/** Three clients' lanes with two lines of text, their legend and their markers fit into this height. */
const LANES_PX = 165;

export function presentedParts(step: PresentedStep): PresentedParts {
  const { isSandbox, isInspecting, nodeCount, heightPx } = step;
  if (isSandbox) return { hasNodes: true, drawing: 'beside', charts: null };
  // The clients' lanes need the whole width.
  if (step.isOverview && step.view === 'clients') {
    const hasRoom = !step.hasLanes || heightPx >= NODES_PX + LANES_PX;
    return { hasNodes: !isInspecting && hasRoom, drawing: 'below', charts: null };
  }
  const subject = subjectOf(step);
  const fitsBelow = heightPx >= NODES_PX + DRAWING_TEXT_PX + nodeCount * DRAWING_ROW_PX;
  if (isInspecting) {
    if (subject === 'drawing') return { hasNodes: false, drawing: 'below', charts: null };
    return { hasNodes: true, drawing: fitsBelow ? 'below' : null, charts: null };
  }
  if (subject === 'charts') return { hasNodes: true, drawing: null, charts: 'wide' };
  return subject === 'stage' && fitsBelow ? ALL_PARTS : { hasNodes: true, drawing: 'beside', charts: null };
}

function subjectOf({ view, isOverview }: PresentedStep): StepSubject {
  if (!isOverview || view === 'log' || view === 'write') return 'drawing';
  return view === 'metrics' ? 'charts' : 'stage';
}
