// Replies with an error to a message for one of Maelstrom's services or for a name that does not exist.
import { excerpt, idText, type Message } from './message.ts';
import type { NodeProcess } from './node-process.ts';
import type { Report } from './types.ts';

const SERVICES = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];
const NODE_NOT_FOUND = { code: 1, text: 'node not found' };
const NOT_SUPPORTED = { code: 10, text: 'not supported' };

export function rejectMessage(
  { dest, body }: Message,
  { name, node }: { name: string; node: NodeProcess },
  names: readonly string[],
  report: Report,
): void {
  const isService = SERVICES.includes(dest);
  if (isService)
    report(
      'service',
      `${name} called Maelstrom's ${dest} service, which Quorumlab does not provide. Such calls fail with error ${NOT_SUPPORTED.code} (not supported). Run a node that replicates its own data with Raft.`,
    );
  else if (dest === 'n0')
    report(
      'missingN0',
      `${name} sent a message to n0, which does not exist: the nodes are ${names.join(', ')}. Add --first-node 0 to number the nodes from n0, as Maelstrom does.`,
    );
  else
    report(
      'unknownDestination',
      `${name} sent a message to "${excerpt(dest)}", which does not exist. Use the names in "node_ids" of the init message: ${names.join(', ')}.`,
    );
  if (idText(body.msg_id) === null || body.in_reply_to) return;
  const error = { type: 'error', in_reply_to: body.msg_id, ...(isService ? NOT_SUPPORTED : NODE_NOT_FOUND) };
  const text = JSON.stringify({ src: dest, dest: name, body: error });
  node.send({ text, arrive: () => true, lose: () => undefined }, false);
}
