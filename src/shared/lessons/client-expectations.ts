// Expectations about the latest command of a named client, which an earlier step may have left pending.
import { CLIENT_NAME } from '../console/client-name.ts';
import { isExpectedReply } from './expected-values.ts';
import type { Reply } from './replies.ts';
import type { Condition } from './state-expectations.ts';

export interface ClientReplies {
  /** The reply to each named client's latest command, or null while it waits. */
  clients?: ReadonlyMap<string, Reply | null>;
}

/** Matches the conditions in this file. Their names and values are case-sensitive. */
export const ABOUT_CLIENT = new RegExp(`^${CLIENT_NAME} (receives .+|fails|waits)$`);

function describeClient({ clients }: ClientReplies, [, name = '']: RegExpExecArray): string {
  const reply = clients?.get(name);
  if (reply === undefined) return `${name} has sent no command`;
  if (reply === null) return `${name} is waiting for a reply`;
  return `${name} received ${reply.text}`;
}

export const CLIENT_EXPECTATIONS: readonly Condition<ClientReplies>[] = [
  {
    example: 'alice receives OK within 5s',
    pattern: new RegExp(`^(${CLIENT_NAME}) receives (.+)$`),
    label: ([text]) => text,
    holds: ({ clients }, [, name = '', value = '']) => {
      const reply = clients?.get(name);
      return reply ? isExpectedReply(reply.text, value) : false;
    },
    instead: describeClient,
  },
  {
    example: 'alice fails within 5s',
    pattern: new RegExp(`^(${CLIENT_NAME}) fails$`),
    label: ([, name]) => `${name}'s command fails`,
    holds: ({ clients }, [, name = '']) => clients?.get(name)?.ok === false,
    instead: describeClient,
  },
  {
    example: 'alice waits for 1s',
    pattern: new RegExp(`^(${CLIENT_NAME}) waits$`),
    label: ([, name]) => `${name} is waiting for a reply`,
    holds: ({ clients }, [, name = '']) => clients?.get(name) === null,
    instead: describeClient,
  },
];
