// A teacher edits and republishes homework while a student works in two tabs and opens old links. The model knows the
// identity of each question, option and goal, which the product must infer.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { createMemoryBackend } from '../../../../src/backend/memory-backend.ts';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';
import { parseFragment } from '../../../../src/shared/link-format.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';

const ASKS = ['Is the last entry committed?', 'Is the lost entry committed?'];
const SCENARIOS = [
  { do: ['kill n3'] },
  { do: ['kill n2', 'kill n3'] },
  { say: 'The entry is on 2 of 5 nodes.' },
  { say: 'The entry is on 3 of 5 nodes.' },
  { say: 'One node stops.', do: ['kill n1'] },
];
/** Each has another meaning, however similar they look. */
const OPTIONS = [
  'Entries 1 to 3',
  'Entries 1, 3',
  'Entries 13',
  'If voted',
  'If !voted',
  'The last',
  'The lost',
];
const SPELLINGS = [(text) => text, (text) => `${text}.`, (text) => text.toUpperCase().replace(' ', '  ')];
const ACTIONS = 40;

const pick = (random, items) => items[Math.floor(random.next() * items.length)];
const shuffled = (random, items) =>
  items
    .map((item) => [random.next(), item])
    .sort(([left], [right]) => left - right)
    .map(([, item]) => item);

function newTask(random, tasks) {
  const [ask, scenario] = [pick(random, ASKS), pick(random, SCENARIOS)];
  const options = shuffled(random, OPTIONS).slice(0, 3);
  const key = pick(random, ['x', 'y']);
  const task =
    random.next() < 0.3
      ? { id: `goal ${key}`, key, victim: 'n3', heartbeats: 0 }
      : {
          id: JSON.stringify([ask, scenario]),
          ask,
          scenario,
          options,
          right: options[0],
          spell: SPELLINGS[0],
        };
  return tasks.some(({ id }) => id === task.id) ? newTask(random, tasks) : task;
}

/** A goal has the same text for either victim, so a change of the victim breaks its solutions. */
function editTask(random, task) {
  if (task.key !== undefined)
    return random.next() < 0.7
      ? { ...task, heartbeats: task.heartbeats + 1 }
      : { ...task, victim: task.victim === 'n3' ? 'n2' : 'n3' };
  const unused = OPTIONS.filter((option) => !task.options.includes(option));
  const replaced = task.options.with(pick(random, [0, 1, 2]), pick(random, unused));
  return pick(random, [
    { ...task, options: shuffled(random, task.options) },
    { ...task, spell: pick(random, SPELLINGS) },
    { ...task, right: pick(random, task.options) },
    { ...task, options: replaced, right: pick(random, replaced) },
  ]);
}

function editLesson(random, versions) {
  const tasks = versions.at(-1);
  const at = Math.floor(random.next() * tasks.length);
  const edited = () => tasks.with(at, editTask(random, tasks[at]));
  return pick(random, [
    edited,
    edited,
    edited,
    () => shuffled(random, tasks),
    () => (tasks.length < 5 ? tasks.toSpliced(at, 0, newTask(random, tasks)) : tasks.toSpliced(at, 1)),
    () => tasks.with(at, newTask(random, tasks)),
    () => pick(random, versions),
  ])();
}

function stepsOf(task) {
  const reset = { do: ['sandbox reset'] };
  if (task.key === undefined) {
    const { ask, scenario, options, right, spell } = task;
    return [
      reset,
      scenario,
      { ask, options: options.map(spell), answer: options.indexOf(right) + 1, because: 'So.' },
    ];
  }
  const { key, victim, heartbeats } = task;
  const goal = {
    goal: `Commit ${key} without one follower.`,
    solution: [`at n1 set ${key} 1`, `drop n1 ${victim}`, 'settle'],
    expect: [`n1 stores ${key} = 1`, `${victim} have an empty log`],
  };
  const timeouts = Array.from({ length: heartbeats + 1 }, () => ({ do: ['timeout n1', 'settle'] }));
  return [reset, ...timeouts, goal];
}

const fileOf = (tasks) =>
  JSON.stringify({ title: 'Week', format: 2, sandbox: 'paper', steps: tasks.flatMap(stepsOf) });

/** A tab keeps the version of the page that it has loaded. `storage` stands for the browser's. */
async function openTab(tasks, hasSolutions, storage, fragment, isReload = false) {
  const text = hasSolutions ? fileOf(tasks) : removeSolutions(parseLesson(fileOf(tasks)), () => {});
  const lessons = { names: async () => ['week'], read: async () => text };
  const options = { lessons, system: 'test', host: 'browser', version: '0', runtime: 'test' };
  const own = await createMemoryBackend({ ...options, sandbox: true });
  await own.started;
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  const kept = () => [...storage.values()].reverse();
  const { kind: _, ...target } = parseFragment(fragment);
  await host.call('lesson:start', {
    ...target,
    isReload,
    kept: isReload ? [target.work, ...kept()] : kept(),
  });
  const tab = {
    host,
    view: () => host.call('cluster:view', undefined),
    taskAt: (step) => tasks.flatMap((task) => stepsOf(task).map(() => task))[step - 1],
    async keep() {
      const { key, work } = await host.call('lesson:work', { kept: kept() });
      if (key !== null) storage.set(key, work);
      tab.reloadFragment = `lesson=week&work=${work}`;
      return host.call('link:create', undefined);
    },
  };
  await tab.keep();
  return tab;
}

/** Works on the tab's next question or goal, and notes it in the model. */
async function work(random, { host, view, taskAt }, hasSolutions, model) {
  while ((await view()).lesson.waitsFor === 'next') await host.call('lesson:next', {});
  const { lesson } = await view();
  if (lesson.ended !== null) return host.call('lesson:restart', undefined);
  const task = taskAt(lesson.step);
  if (task.key === undefined) {
    const choice = pick(random, [1, 2, 3]);
    if (!hasSolutions || lesson.answering.recorded === null)
      model.answers.push({ id: task.id, chosen: task.options[choice - 1], seen: task.options });
    return host.call('lesson:next', { choice });
  }
  await host.call('lesson:return', undefined);
  const plan = pick(random, ['solve', 'solve', 'try', 'showMe']);
  if (plan === 'showMe') {
    if (hasSolutions) model.shown.add(task.id);
    return host.call('lesson:solve', undefined);
  }
  await host.call('console:execute', { line: `at n1 set ${task.key} 1` });
  if (plan === 'try') return;
  const { id } = (await view()).step.held.find(({ to }) => `n${to}` === task.victim);
  await host.call('command', { command: { type: 'drop', messages: { id } } });
  await host.call('console:execute', { line: 'settle' });
  expect((await view()).lesson.stop.prompt.solvedBy).toBe('reader');
  model.solved.push({ id: task.id, victim: task.victim, isAssisted: model.shown.has(task.id) });
}

function checkAnswer({ id, options, right }, { chosen, result }, hasSolutions, model) {
  const given = model.answers.filter((answer) => answer.id === id);
  // A question with two other options may be another question.
  const similar = given.filter(({ seen }) => options.filter((option) => !seen.includes(option)).length <= 1);
  const counted = hasSolutions ? similar[0] : similar.at(-1);
  const graded = options[chosen - 1];
  if (options.includes(counted?.chosen)) {
    expect(graded).toBe(counted.chosen);
    if (graded === right) expect(result).toBe('correct');
    else expect(counted.seen.includes(right) ? ['wrong', 'needsReview'] : ['needsReview']).toContain(result);
  } else if (hasSolutions && graded !== undefined)
    expect(similar.map((each) => each.chosen)).toContain(graded);
  else {
    expect(graded).toBeUndefined();
    expect(given.length > 0 ? ['needsReview'] : ['unanswered', 'needsReview']).toContain(result);
  }
}

function checkGoal({ id, victim }, { result, solution }, model) {
  const solved = model.solved.filter((each) => each.id === id);
  const valid = solved.find((each) => each.victim === victim);
  if (valid !== undefined) expect(result).toBe(valid.isAssisted ? 'assisted' : 'reached');
  else if (solved.length > 0) expect(result).toBe('needsReview');
  else expect(['notAttempted', 'notReached', 'needsReview']).toContain(result);
  expect(solution !== 'unseen').toBe(model.shown.has(id));
}

test.each(seedsFrom(SEED, 4 * VOLUME))(
  'every answer is graded as it was chosen or asked again, and no solved goal is lost (QUORUMLAB_SEED=%i)',
  async (seed) => {
    const random = new Random(seed);
    const hasSolutions = seed % 2 === 0;
    const directory = mkdtempSync(join(tmpdir(), 'edited-homework-'));
    const [storage, links, tabs] = [new Map(), [], []];
    onTestFinished(async () => {
      rmSync(directory, { recursive: true });
      await Promise.all(tabs.map(({ host }) => host.close()));
    });
    const model = { answers: [], solved: [], shown: new Set() };
    const versions = [[1, 2, 3].reduce((tasks) => [...tasks, newTask(random, tasks)], [])];
    const visit = async (index, fragment, isReload?) => {
      await tabs[index]?.host.close();
      tabs[index] = await openTab(versions.at(-1), hasSolutions, storage, fragment, isReload);
    };
    const handIn = async () => {
      await visit(2, 'lesson=week');
      const tasks = versions.at(-1);
      const file = join(directory, 'week.yaml');
      writeFileSync(file, fileOf(tasks));
      const link = await tabs[2].keep();
      const { stdout } = await runHere(['lesson', file, '--json', '--link', `#${link}`]);
      const { answers, goals } = JSON.parse(stdout);
      for (const task of tasks)
        if (task.key === undefined) checkAnswer(task, answers.shift(), hasSolutions, model);
        else checkGoal(task, goals.shift(), model);
    };
    for (const index of [0, 1]) await visit(index, 'lesson=week');
    for (let count = 0; count < ACTIONS; count++) {
      const index = pick(random, [0, 0, 1]);
      const action = pick(random, [...Array(7).fill('work'), 'edit', 'edit', 'visit', 'reload', 'link']);
      if (action === 'work') await work(random, tabs[index], hasSolutions, model);
      else if (action === 'visit') await visit(index, 'lesson=week');
      else if (action === 'reload') await visit(index, tabs[index].reloadFragment, true);
      else if (action === 'link') await visit(index, pick(random, links) ?? 'lesson=week');
      else {
        versions.push(editLesson(random, versions));
        await handIn();
      }
      const link = await tabs[index].keep();
      if (link.includes('work=')) links.push(link);
    }
    await handIn();
  },
  120_000,
);
