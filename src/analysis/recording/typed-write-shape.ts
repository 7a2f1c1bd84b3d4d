// Checks that a value from a recording has the shape of a `TypedWrite`. Unknown fields are allowed.

import { KILL_POINTS } from '../../../engine/protocol/control/kill-point.ts';
import { integer, listOf, oneOf, shape, text, time } from './shapes.ts';

const moment = oneOf(time, null, undefined);

const life = shape({
  received: moment,
  synced: moment,
  isSyncSkipped: oneOf(true, undefined),
  committed: moment,
  applied: moment,
  followers: listOf(shape({ id: integer, sent: moment, acknowledged: moment })),
});
const accepted = shape({
  type: oneOf('accepted'),
  nodeId: oneOf(integer, null),
  at: time,
  index: integer,
  term: integer,
  voters: listOf(integer),
  lives: listOf(shape({ nodeId: integer, life })),
  fate: oneOf('committed', 'replaced', undefined),
  killPoint: oneOf(...KILL_POINTS, undefined),
  isLost: oneOf(true, undefined),
  missingOn: oneOf(listOf(integer), undefined),
  forwarder: oneOf(shape({ nodeId: integer, commitTerm: oneOf(integer, undefined) }), undefined),
});
const rejected = shape({ type: oneOf('rejected'), nodeId: integer, at: time, code: text });
const acknowledged = shape({ type: oneOf('acknowledged'), at: time, nodeId: oneOf(integer, null) });
const failed = shape({
  type: oneOf('failed', 'unknown'),
  at: time,
  code: text,
  unanswered: oneOf(shape({ nodeId: integer, sentAt: time }), undefined),
});

export const isTypedWrite = shape({
  id: integer,
  command: text,
  key: text,
  keyCount: integer,
  value: oneOf(text, undefined),
  sentAt: time,
  sessionWait: oneOf(shape({ endedAt: oneOf(time, null) }), undefined),
  attempts: listOf(oneOf(accepted, rejected)),
  outcome: oneOf(acknowledged, failed, null),
});
