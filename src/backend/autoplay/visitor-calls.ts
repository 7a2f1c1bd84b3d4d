// The calls that a visitor can make during autoplay. The type requires a decision for every channel.
import type { CallChannel } from '../../shared/contract.ts';

/**
 * `read`: the window makes the call by itself. `navigate`: the call pauses autoplay. `change`: it also makes autoplay
 * continue on a new cluster. `rejected`: it involves files or other clusters, or would discard a result.
 */
type Access = 'read' | 'navigate' | 'change' | 'rejected';

export const VISITOR_ACCESS: Readonly<Record<Exclude<CallChannel, `autoplay:${string}`>, Access>> = {
  'app:info': 'read',
  'cluster:view': 'read',
  'node:entries': 'read',
  'disk:page': 'read',
  'disk:record': 'read',
  'disk:recovery': 'read',
  'console:watches': 'read',
  'keys:list': 'read',
  'keys:read': 'read',
  'keys:copies': 'read',
  'keys:count': 'read',
  'sandbox:progress': 'read',
  'lesson:list': 'read',
  'lesson:work': 'read',
  'window:visible': 'read',
  'tape:outline': 'read',
  'tape:chunk': 'read',
  'lesson:next': 'navigate',
  'lesson:back': 'navigate',
  'lesson:summary': 'navigate',
  'lesson:return': 'navigate',
  'lesson:hint': 'navigate',
  'lesson:solve': 'navigate',
  'lesson:resolve': 'change',
  command: 'change',
  'console:execute': 'change',
  'keys:write': 'change',
  'keys:delete': 'change',
  'cluster:attach': 'rejected',
  'cluster:detach': 'rejected',
  'node:lead': 'rejected',
  'sandbox:load': 'rejected',
  'sandbox:cancel': 'rejected',
  'whatIf:search': 'rejected',
  'whatIf:progress': 'rejected',
  'whatIf:cancel': 'rejected',
  'link:create': 'rejected',
  'backup:next': 'rejected',
  'restore:check': 'rejected',
  'restore:write': 'rejected',
  'lesson:texts': 'rejected',
  'lesson:start': 'rejected',
  'lesson:restart': 'rejected',
  'lesson:stop': 'rejected',
  'lesson:adopt': 'rejected',
  'lesson:draft': 'rejected',
};
