// A lesson as its reader takes it: what it waits for, what was foreseen, and what the end says.
import { act, fireEvent, screen } from '@testing-library/react';
import { expect, onTestFinished, test, vi } from 'vitest';
import type {
  ChallengePrompt,
  LessonLine,
  LessonPrompt,
  LessonStop,
  LessonView,
} from '../../../../../src/analysis/model/lesson-view.ts';
import { type Episode, episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { App } from '../../../../../src/renderer/app.tsx';
import { SECOND_PRESS_MS_MIN } from '../../../../../src/renderer/features/lessons/use-second-press.ts';
import { CONSOLE_STATE } from '../../../../../src/renderer/store/console-state.ts';
import { motionStore } from '../../../../../src/renderer/store/motion-store.ts';
import { SUBJECT_STATE } from '../../../../../src/renderer/workspace/use-automatic-tab.ts';
import { setElementHeight } from '../../element-height.ts';
import { closePanels, notices, openPanel } from '../../open-panel.tsx';
import { START } from '../../sample-view.ts';

const question: LessonLine = {
  ...{ at: START, kind: 'question', ask: 'Who leads next?' },
  ...{ options: ['n2', 'nobody'], chosen: null, answer: null },
};
const lesson = (changes: Partial<LessonView>): { type: 'lesson'; lesson: LessonView } => ({
  type: 'lesson',
  lesson: {
    ...{ at: START, title: 'The leader dies', about: '', step: 1, steps: 2 },
    ...{ lines: [], waitsFor: null, ended: null, ...changes },
  },
});

const stop = (number: number, prompt: LessonPrompt, changes: Partial<LessonStop> = {}): LessonStop => ({
  number,
  count: 4,
  happened: null,
  prompt,
  details: [],
  upcoming: [],
  canGoBack: false,
  ownMoves: 0,
  ...changes,
});
const NOTE: LessonPrompt = { kind: 'note', text: 'n1 leads.' };
const QUESTION: LessonPrompt = { kind: 'question', ask: 'Who leads next?', options: ['n2', 'nobody'] };
const stepText = () => screen.getByTestId('lesson-step').textContent;

test('a result appears only after the motion has shown it', async () => {
  const { bridge, happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(1, { kind: 'next', text: 'n2 times out.' }), waitsFor: 'next' }));
  expect(stepText()).toBe('Nextn2 times out.');
  happen(lesson({ stop: stop(1, { kind: 'running' }) }));
  act(() => {
    happen(lesson({ stop: stop(2, NOTE, { happened: 'n2 lost.' }), waitsFor: 'next' }));
    motionStore.setState({ isPlaying: true });
  });
  expect(stepText()).toBe('In progressn2 times out.');
  fireEvent.click(screen.getByRole('button', { name: 'Skip animation' }));
  expect(stepText()).toContain('What happenedn2 lost.');
  expect(bridge.asked('lesson:next')).toEqual([]);
});

test('goes on when the reader does, and takes an answer', async () => {
  const { bridge, happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(1, NOTE), waitsFor: 'next' }));
  screen.getByRole('button', { name: 'Continue' }).click();
  expect(bridge.asked('lesson:next')).toEqual([{ choice: undefined }]);
  happen(lesson({ stop: stop(2, QUESTION), waitsFor: 'answer' }));
  screen.getByRole('button', { name: 'nobody' }).click();
  expect(bridge.asked('lesson:next').at(-1)).toEqual({ choice: 2 });
});

test('takes the place of an older answer', async () => {
  const { ui, happen } = await openPanel(<App />);
  const event = { type: 'leaderElected', term: 2, leaderId: 1, votes: [1, 2], rule: 'E4' } as const;
  const [episode] = episodesOf([{ id: 1, at: START, source: 'node', nodeId: 1, event }]);
  act(() => ui.setState({ why: { episode: episode as Episode, item: null } }));
  expect(screen.queryByTestId('why')).not.toBeNull();
  happen(lesson({ waitsFor: 'next' }));
  expect(screen.queryByTestId('why')).toBeNull();
  expect(screen.queryByTestId('lesson')).not.toBeNull();
  // One that is asked for during the lesson stays.
  act(() => ui.setState({ why: { episode: episode as Episode, item: null } }));
  happen(lesson({ step: 2 }));
  expect(screen.queryByTestId('why')).not.toBeNull();
});

test('the arrow key goes on once, and not from where it does something else', async () => {
  const { bridge, happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(1, NOTE), waitsFor: 'next' }));
  const choices = document.body.appendChild(document.createElement('select'));
  fireEvent.keyDown(choices, { key: 'ArrowRight' });
  choices.remove();
  for (const parts of [
    '<div role="dialog"><button></button></div>',
    '<section tabindex="0"><p></p></section>',
  ]) {
    const elsewhere = document.body.appendChild(document.createElement('div'));
    elsewhere.innerHTML = parts;
    fireEvent.keyDown(elsewhere.querySelector('button, p') ?? elsewhere, { key: 'PageDown' });
    elsewhere.remove();
  }
  expect(bridge.asked('lesson:next')).toEqual([]);
  fireEvent.keyDown(document.body, { key: 'ArrowRight' });
  fireEvent.keyDown(document.body, { key: 'ArrowRight', repeat: true });
  expect(bridge.asked('lesson:next')).toHaveLength(1);
});

test('Page Down continues from the prompt only while it is empty', async () => {
  const { bridge, happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(1, NOTE), waitsFor: 'next' }));
  const input = screen.getByTestId('console-input');
  fireEvent.keyDown(input, { key: 'ArrowRight' });
  fireEvent.change(input, { target: { value: 'status' } });
  fireEvent.keyDown(input, { key: 'PageDown' });
  expect(bridge.asked('lesson:next')).toEqual([]);
  fireEvent.change(input, { target: { value: '' } });
  fireEvent.keyDown(input, { key: 'PageDown' });
  expect(bridge.asked('lesson:next')).toHaveLength(1);
});

test.each([
  ['set x 1', true, true],
  ['get x', true, false],
  ['kill n1', true, false],
  ['set x 1', false, false],
])('"%s" on a temporary cluster (%s) is marked as not kept: %s', async (line, ephemeral, isMarked) => {
  const { stores, cluster } = await openPanel(<App />);
  const reply = { ok: true, lines: [], receipt: null };
  act(() => {
    cluster.store.setState(({ info }) => ({ info: info && { ...info, ephemeral } }));
    stores
      .of(CONSOLE_STATE)
      .setState({ consoleEntries: [{ id: 1, line, reply, watched: [], forgotten: 0 }] });
  });
  expect(screen.queryByText(/will not be kept/) !== null).toBe(isMarked);
});

test('back shows the question again once the cluster has begun to answer it', async () => {
  const { tape, happen } = await openPanel(<App />);
  const goTo = vi.spyOn(tape, 'goTo').mockResolvedValue();
  happen(lesson({ stop: stop(1, NOTE), waitsFor: 'next' }));
  happen(lesson({ at: START + 100, stop: stop(2, QUESTION), waitsFor: 'answer' }));
  screen.getByRole('button', { name: 'Back' }).click();
  expect(goTo).toHaveBeenLastCalledWith(START + 1);
  happen(lesson({ at: START + 200, stop: stop(2, { kind: 'running' }) }));
  screen.getByRole('button', { name: 'Back' }).click();
  expect(goTo).toHaveBeenLastCalledWith(START + 101);
});

test('in presenter mode a question is answered with its number', async () => {
  const { bridge, ui, happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(2, QUESTION), waitsFor: 'answer' }));
  fireEvent.keyDown(document.body, { key: '2' });
  expect(bridge.asked('lesson:next')).toEqual([]);
  act(() => ui.setState({ isPresenting: true }));
  for (const key of ['3', '0', ' ', '2']) fireEvent.keyDown(document.body, { key });
  expect(bridge.asked('lesson:next')).toEqual([{ choice: 2 }]);
});

test('Page Down skips a question only in Present', async () => {
  const { bridge, ui, happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(2, QUESTION), waitsFor: 'answer' }));
  fireEvent.keyDown(document.body, { key: 'PageDown' });
  expect(bridge.asked('lesson:next')).toEqual([]);
  act(() => ui.setState({ isPresenting: true }));
  fireEvent.keyDown(screen.getByTestId('console-input'), { key: 'PageDown' });
  expect(bridge.asked('lesson:next')).toEqual([{ choice: 'skip' }]);
});

const GOAL: ChallengePrompt = {
  kind: 'challenge',
  goal: 'Elect n2.',
  rule: null,
  hints: [],
  hintsLeft: 0,
  moves: [],
  checks: [],
  solvedBy: null,
};
const atGoal = (changes: Partial<ChallengePrompt>) => lesson({ stop: stop(2, { ...GOAL, ...changes }) });
const atQuestion = (counts: 'first' | 'last' | 'none') =>
  lesson({ stop: stop(2, QUESTION), waitsFor: 'answer', answering: { counts, recorded: null } });

async function present(host: 'page' | 'desktop', item: ReturnType<typeof lesson>) {
  vi.stubGlobal('matchMedia', () => Object.assign(new EventTarget(), { matches: false }));
  const { bridge, ui, cluster, happen } = await openPanel(<App />);
  happen(item);
  act(() => {
    cluster.store.setState(({ info }) => ({ info: info && { ...info, host } }));
    ui.setState({ isPresenting: true });
  });
  let now = performance.now();
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => {
    closePanels();
    clock.mockRestore();
    vi.unstubAllGlobals();
  });
  return {
    press: (key: string, afterMs = SECOND_PRESS_MS_MIN + 1) => {
      now += afterMs;
      fireEvent.keyDown(document.body, { key });
    },
    passCount: () => bridge.asked('lesson:next').length + bridge.asked('lesson:solve').length,
  };
}

test.each([
  ['a goal', 'desktop', atGoal({})],
  ['a question', 'page', atQuestion('first')],
] as const)('a key forfeits %s only with a deliberate second press', async (_, host, item) => {
  const { press, passCount } = await present(host, item);
  press('PageDown');
  press('PageDown', SECOND_PRESS_MS_MIN / 2);
  expect(screen.queryByText(/Press the key again/)).not.toBeNull();
  press('Escape');
  expect(screen.queryByText(/Press the key again/)).toBeNull();
  press('ArrowRight');
  expect(passCount()).toBe(0);
  press('ArrowRight');
  expect(passCount()).toBe(1);
});

test.each([
  ['a goal whose solution was played', 'page', atGoal({ isAssisted: true })],
  ['a goal without a solution', 'page', atGoal({ isSkippable: true })],
  ['a question without a solution', 'page', atQuestion('last')],
  ['a question that was skipped', 'page', atQuestion('none')],
  ['a question that cannot be handed in', 'desktop', atQuestion('first')],
] as const)('one press passes %s', async (_, host, item) => {
  const { press, passCount } = await present(host, item);
  press('PageDown');
  expect(passCount()).toBe(1);
});

test.each([
  ['PageDown', 'PageUp'],
  ['ArrowRight', 'ArrowLeft'],
  ['ArrowDown', 'ArrowUp'],
])('in Present, %s and %s move the lesson wherever the focus is', async (forward, back) => {
  const { bridge, ui, tape, happen } = await openPanel(<App />);
  const goTo = vi.spyOn(tape, 'goTo').mockResolvedValue();
  for (const number of [1, 2])
    happen(lesson({ at: START + 100 * number, stop: stop(number, NOTE), waitsFor: 'next' }));
  act(() => ui.setState({ isPresenting: true }));
  const targets = [document.body, screen.getByTestId('console-input'), screen.getByLabelText('More actions')];
  for (const target of targets) for (const key of [forward, back]) fireEvent.keyDown(target, { key });
  expect(bridge.asked('lesson:next')).toHaveLength(targets.length);
  expect(goTo).toHaveBeenCalledTimes(targets.length);
  expect(screen.queryByRole('menu')).toBeNull();
});

test('in Present, typed text and a control that was reached with Tab keep the arrow keys', async () => {
  const { bridge, ui, happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(1, NOTE), waitsFor: 'next' }));
  act(() => ui.setState({ isPresenting: true }));
  const input = screen.getByTestId('console-input');
  fireEvent.change(input, { target: { value: 'status' } });
  fireEvent.keyDown(input, { key: 'ArrowRight' });
  fireEvent.keyDown(document.body, { key: 'Tab' });
  fireEvent.keyDown(screen.getByLabelText('More actions'), { key: 'ArrowDown' });
  expect(screen.queryByRole('menu')).not.toBeNull();
  expect(bridge.asked('lesson:next')).toEqual([]);
});

test('presenter mode keeps the way back and forward when it begins in the past', async () => {
  const { ui, tape, cluster, happen } = await openPanel(<App />);
  const goTo = vi.spyOn(tape, 'goTo').mockResolvedValue();
  for (const number of [1, 2, 3])
    happen(lesson({ at: START + 100 * (number - 1), stop: stop(number, NOTE), waitsFor: 'next' }));
  act(() => {
    const { view } = cluster.store.getState();
    if (view === null) throw new Error('nothing is shown');
    const then = lesson({ stop: stop(1, NOTE), waitsFor: 'next' }).lesson;
    tape.store.setState({ at: START + 1 });
    cluster.jumpTo({ ...view, lesson: then }, START + 1, []);
  });
  act(() => ui.setState({ isPresenting: true }));
  screen.getByRole('button', { name: 'Continue' }).click();
  expect(goTo).toHaveBeenLastCalledWith(START + 101);
});

test.each([
  { view: 'stage', figures: ['Nodes', 'Drawing', 'Throughput', 'Replication lag'] },
  { view: 'log', figures: ['Nodes', 'Drawing'] },
  { view: 'metrics', figures: ['Nodes', 'Throughput', 'Replication lag'] },
  { view: 'nodes', figures: ['Nodes'] },
  { view: 'election', figures: ['Drawing'] },
  { view: 'throughput', figures: ['Throughput'] },
  { view: 'lag', figures: ['Replication lag'] },
  { view: 'fsync', figures: ['fsync time'] },
])('Present shows $figures above a question for $view', async ({ view, figures }) => {
  setElementHeight(400);
  const { ui, happen } = await openPanel(<App />);
  act(() => ui.setState({ isPresenting: true, enlarged: 'nodes' }));
  await act(async () => happen(lesson({ show: { at: START, view }, stop: stop(2, QUESTION) })));
  expect(screen.getAllByRole('figure').map((figure) => figure.getAttribute('aria-label'))).toEqual(figures);
  expect(screen.getByTestId('lesson').dataset.prompt).toBe('question');
});

test('a step opens the fsync chart, whose title switches to the lag and keeps the focus', async () => {
  const { happen } = await openPanel(<App />);
  await act(async () => happen(lesson({ show: { at: START, view: 'fsync' } })));
  await act(async () => happen(lesson({ show: { at: START + 1, view: 'metrics' } })));
  const title = screen.getByRole('button', { name: 'fsync time' });
  act(() => title.focus());
  fireEvent.click(title);
  expect(screen.queryByTestId('chart-fsync')).toBeNull();
  expect(document.activeElement).toBe(screen.getByRole('button', { name: 'Replication lag' }));
});

test('ending a lesson does not end Present mode', async () => {
  const { ui, happen } = await openPanel(<App />);
  happen(lesson({ waitsFor: 'next' }));
  act(() => ui.setState({ isPresenting: true }));
  fireEvent.click(screen.getByRole('button', { name: 'Close' }));
  happen({ type: 'lesson', lesson: null });
  expect(ui.getState().isPresenting).toBe(true);
});

test('opens the view of a step, and stays visible beside the inspector', async () => {
  const { ui, happen } = await openPanel(<App />);
  await act(async () => happen(lesson({ show: { at: START, view: 'n2' } })));
  expect(ui.getState().selectedNode).toBe(2);
  expect(screen.queryByTestId('lesson')).not.toBeNull();
  await act(async () => happen(lesson({ show: { at: START + 1, view: 'members' } })));
  expect(ui.getState()).toMatchObject({ selectedNode: 1, tab: 'overview' });
});

test.each([
  { height: 400, isPresenting: false, view: 'stage', subject: 'election', hasLogs: true },
  { height: 170, isPresenting: false, view: 'write', subject: 'write', hasLogs: false },
  { height: 170, isPresenting: false, view: 'log', subject: 'logs', hasLogs: true },
  { height: 400, isPresenting: true, view: 'stage', subject: 'election', hasLogs: false },
  { height: 400, isPresenting: true, view: 'log', subject: 'logs', hasLogs: true },
])(
  'an Overview of $height px shows $subject for $view (Present: $isPresenting)',
  async ({ height, isPresenting, view, subject, hasLogs }) => {
    setElementHeight(height);
    const { ui, happen } = await openPanel(<App />);
    act(() => ui.setState({ isPresenting }));
    await act(async () => happen(lesson({ show: { at: START, view } })));
    expect(screen.getByTestId('overview').dataset.subject).toBe(subject);
    expect(screen.queryByTestId('log') !== null).toBe(hasLogs);
  },
);

test('says at the end how much was foreseen, and what was not as expected', async () => {
  const { bridge, happen } = await openPanel(<App />);
  bridge.answers['lesson:list'] = () => [];
  const answered = {
    ...question,
    chosen: 2,
    answer: { option: 1, because: 'n2 has all votes.' },
  } as LessonLine;
  const end = stop(4, { kind: 'end' });
  const summary = { answers: [{ step: 1, chosen: 2, correct: 1, result: 'wrong' }], goals: [] };
  happen(lesson({ stop: end, lines: [answered], summary, ended: { held: true, why: null } }));
  expect(stepText()).toMatch(/Lesson complete0 of 1 correct\..*n2\. n2 has all votes\./);
  happen(lesson({ stop: end, ended: { held: false, why: 'The cluster has no leader.' } }));
  expect(screen.getByTestId('lesson').textContent).toContain('The cluster has no leader.');
});

test('Page Down at the end starts the next lesson, whose button never has another label', async () => {
  const { bridge, happen } = await openPanel(<App />);
  const brief = (name: string) => ({
    name,
    title: name,
    section: { id: 'applications' },
    isOnPath: true,
    refusal: null,
  });
  bridge.answers['lesson:list'] = () => [brief('first'), brief('second')] as never;
  happen(lesson({ name: 'first', stop: stop(4, { kind: 'end' }), ended: { held: true, why: null } }));
  expect(screen.queryByText('All lessons')).toBeNull();
  await screen.findByText('Next lesson');
  fireEvent.keyDown(document.body, { key: 'PageDown' });
  await vi.waitFor(() => expect(bridge.asked('lesson:start')).toMatchObject([{ name: 'second' }]));
});

test('an expected violation gets a warning instead of a check mark', async () => {
  const { happen } = await openPanel(<App />);
  const line = { at: START, kind: 'expected', text: 'violates oneLeaderATerm', held: true, afterMs: 0 };
  happen(lesson({ stop: stop(1, NOTE, { details: [line as never] }) }));
  expect(screen.queryByLabelText('Safety violation')).not.toBeNull();
  expect(screen.queryByLabelText('Passed')).toBeNull();
});

test('a lesson can be ended while an earlier step is replayed', async () => {
  const { bridge, tape, happen } = await openPanel(<App />);
  happen(lesson({ waitsFor: 'next' }));
  act(() => tape.store.setState({ at: START + 1 }));
  fireEvent.click(screen.getByRole('button', { name: 'Close' }));
  expect(bridge.asked('lesson:stop')).toHaveLength(1);
  expect(notices).toEqual([]);
});

test('choosing another lesson ends the running one first', async () => {
  const { bridge, ui, happen } = await openPanel(<App />);
  const brief = {
    name: 'next',
    section: { id: 'safety', title: 'Safety' },
    title: 'Next',
    about: '',
    nodes: 3,
    steps: 1,
    refusal: null,
  };
  bridge.answers['lesson:list'] = () => [brief] as never;
  happen(lesson({ waitsFor: 'next' }));
  await act(async () => ui.setState({ overlay: 'lessons' }));
  const choice = await screen.findByText('Next');
  expect(screen.queryByText('Starting a lesson ends "The leader dies".')).not.toBeNull();
  await act(async () => choice.click());
  expect(bridge.calls.filter(({ channel }) => channel.startsWith('lesson:st'))).toMatchObject([
    { channel: 'lesson:start', argument: { name: 'next', replace: true } },
  ]);
});

test('homework that fails before its goals are graded still ends on the link to hand in', async () => {
  vi.stubGlobal('matchMedia', () => Object.assign(new EventTarget(), { matches: false }));
  onTestFinished(() => {
    closePanels();
    vi.unstubAllGlobals();
  });
  const { bridge, cluster, happen } = await openPanel(<App />);
  bridge.answers['lesson:list'] = () => [{ name: 'week', section: { id: 'added' } }] as never;
  const ended = { held: false, why: 'The sandbox has stopped.' };
  happen(
    lesson({ name: 'week', stop: stop(2, { kind: 'end' }), ended, summary: { answers: [], goals: [] } }),
  );
  act(() => cluster.store.setState(({ info }) => ({ info: info && { ...info, host: 'page' } })));
  await screen.findByText('Copy the link to hand in');
  expect(stepText()).toContain(ended.why);
  expect(screen.queryByText('All lessons')).toBeNull();
});

test('a translator reaches only the lesson, whose text stays current', async () => {
  const { happen } = await openPanel(<App />);
  const show = (prompt: LessonPrompt, ownMoves = 0) => {
    happen(lesson({ stop: stop(1, prompt, { ownMoves }), waitsFor: 'next' }));
    for (const parent of document.body.querySelectorAll(':not(font)')) {
      if (parent.closest('[translate="no"]') !== null) continue;
      for (const node of parent.childNodes) {
        if (!(node instanceof Text) || node.data.trim() === '') continue;
        expect(parent.closest('.lesson'), node.data).not.toBeNull();
        node.replaceWith(
          Object.assign(document.createElement('font'), { textContent: node.data.toUpperCase() }),
        );
      }
    }
    return screen.getByTestId('lesson').textContent;
  };
  expect(show(NOTE)).toMatch(/N1 LEADS.*CONTINUE/);
  expect(show(NOTE, 1)).toMatch(/1 MOVE OF.*RETURN TO THE LESSON/);
  expect(show(NOTE, 2)).toContain('2 MOVES OF');
  expect(show(QUESTION)).toMatch(/WHO LEADS NEXT.*CONTINUE/);
});

test("a lesson on real nodes shows its client's requests, and draws its first write", async () => {
  const { bridge, stores, ui, happen } = await openPanel(<App />);
  bridge.answers['node:entries'] = () => ({ entries: [], firstIndex: 1, lastIndex: 4 });
  const receipt = {
    node: 1,
    index: 4,
    term: 1,
    attempts: 1,
    elapsedMs: 204,
    write: { clusterId: '', sentAt: START },
  };
  const did = (line, reply) => ({ at: START + 1, kind: 'did', line, ok: true, reply, receipt });
  const lines = [did('set color blue', ''), did('kill n3', ''), did('txn if a = 1 then set a 2', 'else: no')];
  happen(lesson({ lines, show: { at: START, view: 'write' }, stop: stop(1, NOTE) }));
  expect(stores.of(SUBJECT_STATE).getState().automaticSubject).toBe('write');
  expect(ui.getState().shownWrite).toEqual({ index: 4, term: 1 });
  expect(screen.getAllByTestId('request').at(-1).textContent).toBe(
    'If a = 1: a←2 false from n1 after 204 ms',
  );
});

test('the lesson says when the browser cannot store work', async () => {
  const setItem = vi.spyOn(Storage.prototype, 'setItem').mockImplementation(() => {
    throw new Error('denied');
  });
  const { happen } = await openPanel(<App />);
  happen(lesson({ stop: stop(1, NOTE) }));
  await screen.findByText(/does not store your work/);
  setItem.mockRestore();
});
