// Messages put together from what both ends told, and the diagram that is drawn of them.
import { expect, test } from 'vitest';
import type { RecordedMessage } from '../../../../engine/protocol/control/recorded-message.ts';
import type { TimedItem } from '../../../../src/analysis/model/recording-line.ts';
import { delayMsMax, linkTroublesIn } from '../../../../src/analysis/timeline/link-faults.ts';
import { messagesIn } from '../../../../src/analysis/timeline/messages.ts';
import type { OutlineMark } from '../../../../src/analysis/timeline/outline.ts';
import { svgOf } from '../../../../src/drawings/diagram/drawing.ts';
import { type Arrow, nearestOf } from '../../../../src/drawings/diagram/message-arrows.ts';
import { messageWords } from '../../../../src/drawings/diagram/message-text.ts';
import { drawSpaceTime } from '../../../../src/drawings/diagram/space-time.ts';

const START = 1_800_000_000_000;

function told(nodeId: number, at: number, ...messages: RecordedMessage[]): TimedItem {
  return toldWithout(0, nodeId, at, messages);
}

/** `dropped`: how many others the node has left out. */
function toldWithout(dropped: number, nodeId: number, at: number, messages: RecordedMessage[]): TimedItem {
  const event = { type: 'messages', messages, dropped } as const;
  return { at: START + at, item: { type: 'event', event: { nodeId, sequence: at, at: START + at, event } } };
}

function end(direction: 'sent' | 'received', peer: number, at: number, more: Partial<RecordedMessage> = {}) {
  const vote = { type: 'RequestVote', term: 5, body: { lastLogIndex: 9, lastLogTerm: 4 } } as const;
  return { ...vote, direction, peer, at: START + at, lost: false, ...more } satisfies RecordedMessage;
}

function ways(items: readonly TimedItem[], marks: readonly OutlineMark[] = []): string[] {
  return messagesIn(items, linkTroublesIn(marks)).map(({ from, to, sentAt, receivedAt, lost }) => {
    const time = (at: number | null) => (at === null ? '?' : at - START);
    return `${from}>${to} ${time(sentAt)}–${time(receivedAt)}${lost ? ' lost' : ''}`;
  });
}

test('the ends of equal messages belong together in their order, whoever tells first', () => {
  const items = [
    told(2, 50, end('received', 1, 12), end('received', 1, 22)),
    told(1, 51, end('sent', 2, 10), end('sent', 2, 20), end('sent', 3, 20)),
    told(3, 52, end('received', 1, 21, { term: 6 })),
  ];
  expect(ways(items)).toEqual(['1>2 10–12', '1>2 20–22', '1>3 20–?', '1>3 ?–21']);
});

test('one that never arrived, or whose sending was not read, puts no equal one out of step', () => {
  const sent = told(1, 400, ...[100, 200, 300].map((at) => end('sent', 2, at)));
  const arrived = (...times: number[]) => told(2, 400, ...times.map((at) => end('received', 1, at)));
  expect(ways([sent, arrived(202, 302)])).toEqual(['1>2 100–?', '1>2 200–202', '1>2 300–302']);
  expect(ways([sent, arrived(20, 120, 220)])).toEqual([
    '1>2 ?–20',
    '1>2 100–120',
    '1>2 200–220',
    '1>2 300–?',
  ]);
  // As after a pause.
  expect(ways([sent, arrived(350, 351, 352)])).toEqual(['1>2 100–350', '1>2 200–351', '1>2 300–352']);
});

test('nothing arrives that was sent to an earlier process', () => {
  const nowhere = {
    nodeId: 2,
    clientAddress: '',
    peerAddress: '',
    dataDir: '',
    restarts: 0,
    pid: 0,
    exit: null,
  };
  const became = (state: 'crashed' | 'starting', at: number): TimedItem => {
    return { at: START + at, item: { type: 'process', process: { ...nowhere, state, at: START + at } } };
  };
  const lives = [became('crashed', 100), became('starting', 7000)];
  const ends = [told(1, 90, end('sent', 2, 80)), told(2, 7400, end('received', 1, 7300))];
  expect(ways([...lives, ...ends])).toEqual(['1>2 80–?', '1>2 ?–7300']);
});

test('what was thrown away, and what reached nobody, is lost; what nobody told of may not be', () => {
  const other = { term: 9 };
  const items = [
    told(
      1,
      50,
      end('sent', 2, 10, { lost: true }),
      end('sent', 2, 20),
      end('sent', 3, 20),
      end('sent', 3, 900),
    ),
    told(2, 51, end('received', 1, 21, { lost: true })),
    told(3, 60, end('received', 1, 5, other)),
    told(3, 150, end('received', 1, 140, other)),
  ];
  expect(ways(items)).toEqual([
    '1>3 ?–5',
    '1>2 10–? lost',
    '1>2 20–21 lost',
    '1>3 20–?',
    '1>3 ?–140',
    '1>3 900–?',
  ]);
});

test('nothing reaches the dead', () => {
  const at = START + 100;
  const nowhere = { clientAddress: '', peerAddress: '', dataDir: '', restarts: 0 };
  const process = { ...nowhere, nodeId: 2, state: 'crashed', pid: 0, exit: null, at } as const;
  const death: TimedItem = { at, item: { type: 'process', process } };
  expect(ways([death, told(1, 150, end('sent', 2, 40), end('sent', 2, 120))])).toEqual([
    '1>2 40–?',
    '1>2 120–? lost',
  ]);
});

test('a clock that is read a moment apart lets no message arrive before it was sent', () => {
  const items = [told(1, 50, end('sent', 2, 10)), told(2, 50, end('received', 1, 9.9))];
  expect(ways(items)).toEqual(['1>2 10–10']);
});

test('messages carry the names from the Raft paper', () => {
  const entries = (prevLogIndex: number, count: number) =>
    messageWords({ type: 'AppendEntries', term: 5, body: { prevLogIndex, entries: count } });
  expect([entries(9780, 2), entries(9781, 1), entries(9781, 0)]).toEqual([
    'AppendEntries, 9,781–9,782',
    'AppendEntries, 9,782',
    'AppendEntries, probe at 9,781',
  ]);
  expect(messageWords({ type: 'RequestVoteResponse', term: 5, body: { voteGranted: false } })).toBe(
    'Vote denied',
  );
});

/** An election among `nodes`, again and again within 60 ms. */
function election(nodes: number, rounds: number) {
  const items: TimedItem[] = [];
  for (let round = 0; round < rounds; round++) {
    for (let peer = 2; peer <= nodes; peer++) {
      const at = (60 * round) / rounds + peer / 10;
      const term = { term: round };
      items.push(
        told(1, 100, end('sent', peer, at, term)),
        told(peer, 100, end('received', 1, at + 3, term)),
      );
    }
  }
  return messagesIn(items);
}

const span = { nodeId: 1, at: START - 50, role: 'leader', term: 5 } as const;
const input = {
  outline: { spans: [span], gaps: [{ from: START + 5, to: START + 30 }], marks: [] },
  operations: [],
  ...{ from: START, to: START + 80, origin: START, end: START + 80 },
  nameOf: (nodeId: number) => `n${nodeId}`,
  measure: (text: string, size: number) => text.length * size * 0.55,
};

test.each([
  [3, 150, 720],
  [5, 180, 1060],
  [7, 420, 1800],
])('no label covers another one among %i nodes', (count, height, width) => {
  const nodes = Array.from({ length: count }, (_, position) => position + 1);
  const drawing = drawSpaceTime({ ...input, messages: election(count, 8), nodes, width, height });
  const boxes = drawing.shapes.flatMap((shape) => {
    if (shape.kind !== 'text') return [];
    const { x, y, text, size } = shape;
    return { left: x, right: x + input.measure(text, size), top: y - size / 2, bottom: y + size / 2, text };
  });
  expect(boxes.filter(({ text }) => text.startsWith('RequestVote')).length).toBeGreaterThan(0);
  for (const [position, one] of boxes.entries()) {
    for (const other of boxes.slice(position + 1)) {
      const isApart =
        one.right <= other.left ||
        other.right <= one.left ||
        one.bottom <= other.top ||
        other.bottom <= one.top;
      expect(isApart, `${one.text} and ${other.text}`).toBe(true);
    }
  }
});

test('of too many messages, those of the last kind are chosen from the whole time, and the rest is counted', () => {
  const size = { nodes: [1, 2], width: 720, height: 150 };
  const heard = Array.from({ length: 4000 }, (_, at) =>
    end('received', 2, at / 50, { type: 'AppendEntriesResponse', body: { matchIndex: at } }),
  );
  const messages = messagesIn([told(1, 80, end('sent', 2, 79), ...heard)]);
  const { arrows, shapes } = drawSpaceTime({ ...input, messages, ...size });
  const inTenth = (tenth: number) => (arrow: Arrow) =>
    Math.floor(((arrow.message.receivedAt ?? 0) - START) / 8) === tenth;
  const shares = Array.from({ length: 10 }, (_, tenth) => arrows.filter(inTenth(tenth)).length);
  expect(Math.min(...shares)).toBeGreaterThan(130);
  expect(arrows.some(({ message }) => message.type === 'RequestVote')).toBe(true);
  expect(shapes).toContainEqual(expect.objectContaining({ text: '2,501 messages not shown' }));
});

test('what the nodes have left out is counted once, though both ends may miss it', () => {
  const size = { nodes: [1, 2, 3], width: 720, height: 150 };
  const pair = { type: 'Heartbeat' } as const;
  const wordsOf = (...items: TimedItem[]) =>
    drawSpaceTime({ ...input, messages: messagesIn(items), ...size }).shapes.flatMap((shape) =>
      shape.kind === 'text' && shape.text.endsWith('not shown') ? shape.text : [],
    );
  const sent = [end('sent', 2, 10, pair), end('sent', 2, 20, pair)];
  const received = [end('received', 1, 11, pair), end('received', 1, 21, pair)];
  expect(wordsOf(toldWithout(6, 1, 50, sent), toldWithout(6, 2, 50, received))).toEqual([
    '6 messages not shown',
  ]);
  expect(wordsOf(toldWithout(6, 1, 50, sent), told(2, 50, ...received))).toEqual([]);
});

test('an arrow is found where it is drawn, and no drawing leaves its frame', () => {
  const size = { width: 720, height: 150 };
  const drawing = drawSpaceTime({
    ...input,
    from: START + 2,
    messages: election(3, 1),
    nodes: [1, 2, 3],
    ...size,
  });
  expect(drawing.arrows).toHaveLength(2);
  for (const arrow of drawing.arrows) {
    expect(Math.min(arrow.x1, arrow.x2)).toBeGreaterThanOrEqual(38);
    const [x, y] = [(arrow.x1 + arrow.x2) / 2, (arrow.y1 + arrow.y2) / 2];
    expect(nearestOf([arrow], x + 3, y)).toBe(arrow);
  }
  expect(nearestOf(drawing.arrows, 600, 20)).toBeNull();
  const svg = svgOf(drawing.shapes, {
    ...size,
    title: 'n1 & n2\u0001]]>',
    colour: (name) => `#${name.length}`,
  });
  expect(svg).toContain('<title>n1 &amp; n2\ufffd]]&gt;</title>');
  expect(svg.match(/<polygon/g)).toHaveLength(3);
});

/** n1 holds back what it sends to n2 from then on; 0: no more. */
function slowed(at: number, delayMs: number): OutlineMark {
  const effect = { kind: 'delay', delayMs, jitterMs: 0 } as const;
  const links = delayMs === 0 ? [] : [{ id: 'slow', peer: 2, direction: 'outbound', effect } as const];
  const event = { type: 'faultsChanged', faults: { disk: [], links } } as const;
  return { at: START + at, kind: 'fault', source: 'node', nodeId: 1, event };
}

test('on a slow link, what arrives is not what has just left', () => {
  const items = [
    told(1, 5050, end('sent', 2, 5000)),
    told(2, 5051, end('received', 1, 5010)),
    told(2, 8050, end('received', 1, 8001)),
  ];
  expect(ways(items, [slowed(0, 3000)])).toEqual(['1>2 ?–5010', '1>2 5000–8001']);
  // Healing lets everything through at once.
  expect(ways(items.slice(0, 2), [slowed(0, 3000), slowed(5005, 0)])).toEqual(['1>2 5000–5010']);
});

test('a message of which one end tells is drawn as slow as its link was, and only in that direction', () => {
  const troubles = linkTroublesIn([slowed(0, 40), slowed(100, 0)]);
  const items = [told(1, 50, end('sent', 2, 10)), told(2, 50, end('sent', 1, 10))];
  const messages = messagesIn(items, troubles);
  const { arrows } = drawSpaceTime({ ...input, messages, nodes: [1, 2], width: 856, height: 200 });
  // Ten pixels a millisecond.
  expect(arrows.map(({ x1, x2 }) => Math.round(x2 - x1))).toEqual([400, 0]);
  expect([
    delayMsMax(troubles, START + 90, START + 200),
    delayMsMax(troubles, START + 101, START + 200),
  ]).toEqual([40, 0]);
});

test('what was sent over a link that was cut is lost, though its receiver does not tell', () => {
  const links = [{ id: 'cut', peer: 1, direction: 'inbound', effect: { kind: 'cut' } }] as const;
  const event = { type: 'faultsChanged', faults: { disk: [], links } } as const;
  const cut: OutlineMark = { at: START + 15, kind: 'fault', source: 'node', nodeId: 2, event };
  const items = [told(1, 50, end('sent', 2, 10), end('sent', 2, 20)), told(2, 50, end('sent', 1, 30))];
  expect(ways(items, [cut])).toEqual(['1>2 10–?', '1>2 20–? lost', '2>1 30–?']);
});

test('a long stretch of which no node has told does not pass for silence', () => {
  const messages = messagesIn([told(1, 50, end('sent', 2, 10))]);
  const words = (spanMs: number) =>
    drawSpaceTime({
      ...input,
      messages,
      to: START + spanMs,
      end: START + spanMs,
      nodes: [1, 2],
      width: 800,
      height: 200,
    }).shapes.flatMap((shape) => (shape.kind === 'text' ? shape.text : []));
  expect(words(20_000)).toContain('not recorded');
  expect(words(1000)).not.toContain('not recorded');
});

test('nor does a node that tells nothing while another one does', () => {
  const asked = Array.from({ length: 20 }, (_, at) => end('sent', 2, at * 500));
  const span = { to: START + 10_000, end: START + 10_000, width: 800, height: 200 };
  const { shapes } = drawSpaceTime({
    ...input,
    ...span,
    messages: messagesIn([told(1, 50, ...asked)]),
    nodes: [1, 2],
  });
  expect(shapes.filter((shape) => shape.kind === 'text' && shape.text === 'not recorded')).toHaveLength(1);
});

test('among seven nodes in a low diagram those words do not cover each other', () => {
  const span = { to: START + 20_000, end: START + 20_000, width: 800, height: 90 };
  const messages = messagesIn([told(1, 50, end('sent', 2, 10))]);
  const { shapes } = drawSpaceTime({ ...input, ...span, messages, nodes: [1, 2, 3, 4, 5, 6, 7] });
  const heights = shapes.flatMap((shape) =>
    shape.kind === 'text' && shape.text === 'not recorded' ? shape.y : [],
  );
  expect(heights.length).toBeGreaterThan(1);
  expect(Math.min(...heights.slice(1).map((y, above) => y - (heights[above] ?? 0)))).toBeGreaterThan(12);
});
