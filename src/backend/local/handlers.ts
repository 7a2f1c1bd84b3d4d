// Maps each call of src/shared/contract.ts to a part of the local backend.

import { parseConsoleLine } from '../../shared/console/grammar.ts';
import type { AppInfo, CallChannel } from '../../shared/contract.ts';
import { decodeSandbox, encodeSandbox, formatFragment } from '../../shared/link-format.ts';
import type { CallHandlers } from '../backend.ts';
import { campaign } from '../cluster/campaign.ts';
import { moveHandlers } from '../steps/move-calls.ts';
import { replayLink } from '../steps/replay-link.ts';
import { MOVES_NEED_SANDBOX } from '../steps/sandbox-moves.ts';
import { type Parts, resetParts } from './parts.ts';

/** The other calls switch clusters, or apply only to an attached cluster. */
type Handlers = CallHandlers<
  Exclude<CallChannel, 'cluster:attach' | 'cluster:detach' | 'node:lead' | 'sandbox:open' | 'sandbox:close'>
>;

const LESSON_WRITES =
  'Step mode is not available while this lesson writes in the background. End the lesson first.';

function isStepOn(line: string): boolean {
  const parsed = parseConsoleLine(line);
  return parsed.ok && parsed.command?.type === 'step' && parsed.command.isOn;
}

function needSandbox(): never {
  throw new Error(MOVES_NEED_SANDBOX);
}

function needLinkTarget(): never {
  throw new Error('A link needs a built-in lesson or a sandbox. Open one first.');
}

/** Returns null unless a built-in lesson is open. */
function lessonFragment({ recorder }: Parts): string | null {
  const { lesson } = recorder.view();
  if (lesson?.name === undefined) return null;
  return formatFragment({ kind: 'lesson', name: lesson.name, step: lesson.stop?.number || undefined });
}

export function createHandlers(parts: Parts, info: AppInfo): Handlers {
  const { steps, recorder } = parts;
  const { moves } = steps;
  const usual = usualHandlers(parts, info);
  if (moves === null) return usual;
  const moving = {
    ...moveHandlers(moves, usual, (work) => steps.settled(work)),
    'console:execute': usual['console:execute'],
  };
  const asReader = Object.entries(moving).map(([channel, handler]) => [
    channel,
    (argument: never) => parts.lessons.asReader<unknown>(() => handler(argument)),
  ]);
  return {
    ...usual,
    ...Object.fromEntries(asReader),
    'cluster:view': () => moves.inTurn(() => recorder.view()),
    'sandbox:load': async ({ link }) => {
      await replayLink(decodeSandbox(link), moves, () => recorder.view());
      return undefined;
    },
    'link:create': () =>
      moves.inTurn(() => {
        const { nodes } = moves.madeSince(0)[0]?.before ?? recorder.view();
        return (
          lessonFragment(parts) ??
          formatFragment({ kind: 'sandbox', link: encodeSandbox({ nodes: nodes.length, moves: moves.list }) })
        );
      }),
    'lesson:draft': async () => {
      const { draftSandboxLesson } = await import('../../shared/lessons/draft-sandbox-lesson.ts');
      return moves.inTurn(() => draftSandboxLesson(moves.list, recorder.view()));
    },
  };
}

function usualHandlers(parts: Parts, info: AppInfo): Handlers {
  const { supervisor, changes, recorder, workload, experiment, tape } = parts;
  const nothing = async (work: unknown) => {
    await work;
    return undefined;
  };
  // A lesson stops its background writer only when the lesson itself enters step mode.
  const hasLessonWriter = (): boolean => !parts.steps.isOn && recorder.view().lesson?.ended === null;
  return {
    'app:info': () => info,
    'cluster:view': () => recorder.view(),
    'cluster:reset': () => nothing(resetParts(parts)),
    'cluster:heal': () => nothing(parts.steps.heal()),
    'cluster:partition': ({ groups }) => nothing(supervisor.partition(groups)),
    'cluster:pace': ({ factor }) => nothing(parts.commands.perform({ type: 'pace', factor })),
    'cluster:powerCut': ({ seed }) => nothing(supervisor.powerCutAll(seed)),
    'node:kill': ({ nodeId }) => nothing(supervisor.kill(nodeId)),
    'node:pause': ({ nodeId }) => nothing(supervisor.pause(nodeId)),
    'node:resume': ({ nodeId }) => nothing(supervisor.resume(nodeId)),
    'node:restart': ({ nodeId }) => nothing(supervisor.restart(nodeId)),
    'node:stop': ({ nodeId }) => nothing(supervisor.stop(nodeId)),
    'node:stepDown': ({ nodeId, target }) => nothing(supervisor.act(nodeId, { kind: 'stepDown', target })),
    'node:campaign': ({ nodeId }) => nothing(campaign({ supervisor, view: () => recorder.view() }, nodeId)),
    'node:powerCut': ({ nodeId, seed }) => nothing(supervisor.powerCut(nodeId, seed)),
    'node:snapshot': ({ nodeId }) => nothing(supervisor.act(nodeId, { kind: 'snapshot' })),
    'node:corruptRecord': ({ nodeId, index, seed }) => supervisor.corruptRecord(nodeId, { index, seed }),
    'node:entries': ({ nodeId, from, count }) => supervisor.readEntries(nodeId, from, count),
    'node:wipe': ({ nodeId }) => nothing(supervisor.wipe(nodeId)),
    'member:add': async ({ nodeId }) => ({ nodeId: await changes.add(nodeId) }),
    'member:promote': ({ nodeId }) => nothing(changes.promote(nodeId)),
    'member:remove': ({ nodeId, folder }) => nothing(changes.remove(nodeId, folder)),
    'fault:applyDisk': ({ nodeId, fault }) => nothing(supervisor.applyDisk(nodeId, fault)),
    'fault:applyLink': ({ nodeId, fault }) => nothing(supervisor.applyLink(nodeId, fault)),
    'fault:remove': ({ nodeId, faultId }) => nothing(supervisor.removeFault(nodeId, faultId)),
    'step:perform': (command) => {
      if (command.type === 'step' && command.isOn && hasLessonWriter()) throw new Error(LESSON_WRITES);
      return nothing(parts.steps.perform(command));
    },
    'sandbox:undo': needSandbox,
    'sandbox:redo': needSandbox,
    'sandbox:play': needSandbox,
    'sandbox:load': needSandbox,
    'link:create': () => lessonFragment(parts) ?? needLinkTarget(),
    'console:execute': ({ line }) =>
      hasLessonWriter() && isStepOn(line)
        ? { ok: false, lines: [{ tone: 'error', text: LESSON_WRITES }], receipt: null }
        : parts.typed.execute(line),
    command: ({ command }) => parts.panelConsole.perform(command),
    ...parts.keys.handlers(),
    ...parts.transfers.handlers(),
    'experiment:start': () => nothing(experiment.start()),
    'experiment:stop': () => nothing(experiment.stop()),
    'lesson:list': () => parts.lessons.list(),
    'lesson:texts': () => parts.lessons.texts(),
    'lesson:start': (which) => nothing(parts.lessons.start(which, parts.steps.moves)),
    'lesson:draft': () => parts.typed.lesson(),
    'lesson:next': ({ choice }) => nothing(parts.lessons.next(choice)),
    'lesson:back': () => nothing(parts.lessons.inSandbox().back()),
    'lesson:restart': () => nothing(parts.lessons.restart()),
    'lesson:return': () => nothing(parts.lessons.inSandbox().returnToScript()),
    'lesson:hint': () => nothing(parts.lessons.inSandbox().hint()),
    'lesson:solve': () => nothing(parts.lessons.inSandbox().solve()),
    'lesson:resolve': ({ choice }) => nothing(parts.lessons.resolveStall(choice)),
    'lesson:stop': () => nothing(parts.lessons.stop()),
    'workload:start': (request) => nothing(parts.loads.start(request)),
    'workload:stop': () => nothing(parts.loads.stop()),
    'workload:demo': () => {
      workload.stop();
      return nothing(parts.demoLoad.switchOn());
    },
    'window:visible': ({ windowId, isVisible }) =>
      nothing(parts.demoLoad.setWindowVisible(windowId, isVisible)),
    'tape:outline': () => tape.outline(),
    'tape:chunk': ({ at }) => {
      recorder.flush();
      return tape.chunk(at);
    },
  };
}
