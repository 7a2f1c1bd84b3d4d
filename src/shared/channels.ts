// The names of all channels as values, so that unknown ones can be refused. They are written as records, because then the
// compiler reports a channel of contract.ts that is missing here.
import type { CallChannel, PushChannel } from './contract.ts';

const CALLS: Record<CallChannel, true> = {
  'app:info': true,
  'cluster:view': true,
  'node:entries': true,
  'node:lead': true,
  'cluster:attach': true,
  'cluster:detach': true,
  'sandbox:load': true,
  'link:create': true,
  command: true,
  'console:execute': true,
  'keys:list': true,
  'keys:read': true,
  'keys:write': true,
  'keys:count': true,
  'keys:delete': true,
  'backup:next': true,
  'restore:check': true,
  'restore:write': true,
  'lesson:list': true,
  'lesson:texts': true,
  'lesson:start': true,
  'lesson:next': true,
  'lesson:back': true,
  'lesson:restart': true,
  'lesson:return': true,
  'lesson:hint': true,
  'lesson:solve': true,
  'lesson:resolve': true,
  'lesson:draft': true,
  'lesson:stop': true,
  'window:visible': true,
  'tape:outline': true,
  'tape:chunk': true,
};

const PUSHES: Record<PushChannel, true> = {
  'cluster:batch': true,
  'cluster:switched': true,
  'file:opened': true,
  'file:saved': true,
};

export const CALL_CHANNELS = Object.keys(CALLS) as readonly CallChannel[];

export function isCallChannel(name: unknown): name is CallChannel {
  return typeof name === 'string' && Object.hasOwn(CALLS, name);
}

export function isPushChannel(name: unknown): name is PushChannel {
  return typeof name === 'string' && Object.hasOwn(PUSHES, name);
}
