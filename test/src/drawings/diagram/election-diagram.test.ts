import { describe, expect, it } from 'vitest';
import { drawElection } from '../../../../src/drawings/diagram/election-diagram.ts';

const measure = (text: string, size: number): number => text.length * size * 0.55;

/** Draws an election up to `now`. n2 is killed, and after a long wait n1 runs three rounds of 100 ms. */
function draw({ nodes = 3, now = Number.POSITIVE_INFINITY, width = 900, height = 180, fontSize = 13 } = {}) {
  const ids = Array.from({ length: nodes }, (_, index) => index + 1);
  const hasBegun = ({ at }) => at <= now;
  const message = (from: number, to: number, sentAt: number, reply = null) => {
    const delivery = to === 2 ? 'lost' : sentAt + 40 <= now ? 'delivered' : 'inFlight';
    return { from, to, sentAt, receivedAt: delivery === 'delivered' ? sentAt + 40 : null, delivery, reply };
  };
  const rounds = ['PreVote', 'RequestVote', 'AppendEntries']
    .map((kind, round) => ({ kind, at: 9000 + round * 100, until: null }))
    .filter(hasBegun);
  const messages = rounds
    .flatMap(({ at }) => ids.slice(1).map((id) => message(1, id, at + 1)))
    .flatMap((request) =>
      request.to === 2
        ? [request]
        : [request, message(request.to, 1, request.sentAt + 42 + request.to, { request, isAccepted: true })],
    )
    .filter(({ sentAt }) => sentAt <= now);
  const roles = {
    1: { follower: 1, preCandidate: 9000, candidate: 9100, leader: 9200 },
    2: { leader: 1, dead: 10 },
  };
  const lanes = ids.map((nodeId) => ({
    nodeId,
    spans: Object.entries(roles[nodeId] ?? { follower: 1 })
      .map(([role, at]) => ({ role, at }))
      .filter(hasBegun),
  }));
  const diagram = drawElection({
    content: { steps: [{ at: 10 }, { at: 9000 }].filter(hasBegun), rounds, messages, lanes },
    steps: [],
    rounds: rounds.map(({ kind, at }) => ({ label: kind, value: '', at, isMinor: kind === 'PreVote' })),
    labelOf: ({ delivery, reply }) => (delivery === 'lost' ? 'not delivered' : reply ? 'stored' : ''),
    nameOf: (id) => `n${id}`,
    isGrowing: Number.isFinite(now),
    width,
    height,
    fontSize,
    measure,
  });
  return { ...diagram, texts: diagram.shapes.filter(({ kind }) => kind === 'text') };
}

describe('the layout of an election', () => {
  it.each([3, 5, 7])('keeps delivered messages in place while it grows, with %i nodes', (nodes) => {
    const delivered = (now: number) =>
      draw({ nodes, now }).arrows.filter(({ message }) => message.delivery === 'delivered');
    for (const now of [9050, 9095, 9150, 9250])
      expect(delivered(9299)).toEqual(expect.arrayContaining(delivered(now)));
  });

  it.each([3, 5, 7])('has no overlapping labels with %i nodes', (nodes) => {
    const { texts } = draw({ nodes });
    expect(texts.map(({ text }) => text)).toEqual(
      expect.arrayContaining(['pre-candidate', 'down', 'stored', 'Not to scale']),
    );
    const overlapping = texts.filter((a) =>
      texts.some(
        (b) =>
          a !== b && Math.abs(a.y - b.y) < a.size * 0.9 && a.x <= b.x && b.x < a.x + measure(a.text, a.size),
      ),
    );
    expect(overlapping).toEqual([]);
  });

  it('ends a message in flight, dashed, at the "now" line', () => {
    const { arrows, texts } = draw({ now: 9060 });
    const dashed = arrows.filter(({ shapes }) => shapes[0].dash.length > 0);
    expect(dashed).toMatchObject([{ message: { from: 3, to: 1 } }]);
    expect(texts.find(({ text }) => text === 'now').x).toBeCloseTo(dashed[0].x2, -1);
  });

  it('keeps messages legible after a long wait', () => {
    const delivered = draw().arrows.filter(({ message }) => message.delivery === 'delivered');
    expect(Math.min(...delivered.map(({ x1, x2 }) => x2 - x1))).toBeGreaterThan(30);
  });

  it('scales all text with the font size', () => {
    const large = draw({ width: 1800, height: 360, fontSize: 26 });
    expect(large.texts.map(({ size }) => size / 2)).toEqual(draw().texts.map(({ size }) => size));
  });

  it('omits a minor caption before it lets captions overlap', () => {
    const [first, second] = draw({ width: 306 }).captions;
    expect(first.label).toBe('RequestVote');
    expect(first.box.left + first.box.width).toBeLessThanOrEqual(second.box.left + 0.01);
    expect(second.box.left + second.box.width).toBeLessThanOrEqual(306);
  });
});
