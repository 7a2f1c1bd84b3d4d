// Rewrites a record to the documented spelling where its meaning is clear, and remembers what was not understood.
import { LIVES } from '../model/recording-line.ts';
import { knownFieldsOf, mayDescribeOther } from './log-lines.ts';
import { findUnreadField } from './optional-fields.ts';
import { quoted } from './recording-error.ts';
import type { Fields } from './row-object.ts';
import {
  asName,
  BODY_NUMBERS,
  bodyFieldNamed,
  fieldNamed,
  meansNobody,
  messageTypeNamed,
  ROLES,
  roleNamed,
} from './spellings.ts';

const INDEX_FIELDS = ['term', 'commit', 'applied', 'first', 'last'];
const NAME_FIELDS = ['n', 'to', 'vote'];
const MESSAGE_FIELDS = ['send', 'recv', 'reply', 'lost'];
const STATE_FIELDS = ['role', 'vote', 'log', ...INDEX_FIELDS];
const NODE_FIELDS = [...STATE_FIELDS, ...MESSAGE_FIELDS, 'life', 'fault'];
/** The fields in which null is a value. In any other known field, it is an empty cell of a table. */
const NULLABLE_FIELDS = ['vote', 'key', 'value'];
const OTHER_COLUMNS = [
  'tape',
  'reason',
  'action',
  'fault',
  'over',
  'status',
  'event',
  'nodeProcess',
  'frame',
];
const CLIENT_TYPE = /^:?(?:invoke|ok|fail|info)$/i;
const OPEN_VOTES_MAX = 10_000;
const FLAGS = new Map([
  ['true', true],
  ['1', true],
  ['false', false],
  ['0', false],
]);

function asNumber(value: unknown): unknown {
  return typeof value === 'string' && /^\d{1,15}$/.test(value) ? Number(value) : value;
}

function asFlag(value: unknown): unknown {
  return typeof value === 'object' ? value : (FLAGS.get(String(value).toLowerCase()) ?? value);
}

function hasAny(line: Fields, fields: readonly string[]): boolean {
  return fields.some((field) => line[field] !== undefined);
}

function isClientType(type: unknown): boolean {
  return typeof type === 'string' && CLIENT_TYPE.test(type);
}

/** Whether a field that has another spelling of this name also has its type. Otherwise it is the writer's own field. */
function fits(field: string, value: unknown): boolean {
  if (field === 't' || field === 'dropped' || INDEX_FIELDS.includes(field)) return typeof value === 'number';
  if (field === 'log') return Array.isArray(value) && value.every(Array.isArray);
  if (field === 'voters') return Array.isArray(value) && value.length > 0;
  if (field === 'body') return typeof value === 'object' && value !== null;
  if (field === 'life')
    return LIVES.some((life) => typeof value === 'string' && life === value.toLowerCase());
  if (field === 'role' || field === 'key' || field === 'value') return true;
  if (field === 'vote' && value === null) return true;
  const isId = field === 'process' || NAME_FIELDS.includes(field) || MESSAGE_FIELDS.includes(field);
  return typeof (isId ? asName(value) : value) === 'string';
}

export class Normalizer {
  /** The node names in the headers so far. */
  nodes: readonly string[] = [];
  #number = 0;
  #doubt: string | null = null;
  /** By node: the first other field that seems to hold a role, or null once a line about the node has `role`. */
  readonly #roleLike = new Map<unknown, string | null>();
  #hasRolesInState = false;
  /** The first notice of each kind. */
  readonly #notices = new Map<string, string>();
  /** The IDs of `RequestVote` messages that have no reply yet, each with its sender. */
  readonly #openVotes = new Set<string>();

  /** The first thing that a check needs but that was not understood, with its line. */
  get doubt(): string | null {
    return this.#doubt ?? [...this.#roleLike.values()].find((text) => text !== null) ?? null;
  }

  get notices(): string[] {
    return [...this.#notices.values()];
  }

  /** Changes `line` in place. */
  normalize(line: Fields, number: number): void {
    this.#number = number;
    this.#removeEmptyCells(line);
    const isLog = isLogMessage(line);
    // Loggers use this field for their own name.
    if (isLog && typeof line.log === 'string') delete line.log;
    if (isLog && !this.#isLoggedRecord(line)) return;
    this.#renameFields(line);
    if (line.process !== undefined) {
      if (line.f !== undefined || isClientType(line.type) || !hasAny(line, NODE_FIELDS)) return;
      this.#notice('process', 'ignoring "process" on lines about nodes, because it marks a client operation');
      delete line.process;
    }
    for (const field of NAME_FIELDS) if (typeof line[field] === 'number') line[field] = asName(line[field]);
    for (const field of NAME_FIELDS)
      if (typeof line[field] === 'string') line[field] = this.#listedName(line[field]);
    if (Array.isArray(line.voters)) line.voters = line.voters.map(asName);
    if (typeof line.life === 'string') line.life = line.life.trim().toLowerCase();
    if (line.type === 'invoke' && line.f !== undefined)
      this.#doubtful('a client operation needs "process", the name of the client');
    const unread = this.#doubt === null ? findUnreadField(line) : null;
    if (unread !== null) this.#doubtful(unread);
    const isMessage = hasAny(line, MESSAGE_FIELDS);
    if (isMessage) this.#normalizeMessage(line);
    else if (line.answer !== undefined) normalizeBody(line.body);
    if (line.n !== undefined) this.#normalizeRole(line);
    else if (!isMessage && hasAny(line, STATE_FIELDS))
      this.#doubtful('the line reports the state of a node, but has no "n" with the name of the node');
    else if (!isMessage && line.t === undefined) this.#checkWrapped(line);
  }

  #checkWrapped(line: Fields): void {
    const wrapper = Object.keys(line).find((name) => isWrappedRecord(line[name]));
    if (wrapper === undefined) return;
    this.#doubtful(
      `a record is wrapped in the field ${quoted(wrapper)}; write each record as a line of its own`,
    );
  }

  /** pandas and PowerShell write every column in every row. */
  #removeEmptyCells(line: Fields): void {
    let isPadded = false;
    for (const name in line) {
      if (line[name] !== null) continue;
      const isColumn = OTHER_COLUMNS.includes(name) || fieldNamed(name) === name;
      if (!isColumn || NULLABLE_FIELDS.includes(name)) continue;
      delete line[name];
      isPadded = true;
    }
    if (!isPadded) return;
    for (const name in line) if (line[name] === null && name !== 'key' && name !== 'value') delete line[name];
    this.#notice('null', 'reading fields that are null as absent');
  }

  /** Whether a log message is also a record. Reports known fields in one that is not. */
  #isLoggedRecord(line: Fields): boolean {
    const { hasNode, hasRole, hasState } = knownFieldsOf(line);
    if (hasNode && hasState && mayDescribeOther(line)) {
      this.#notice(
        'ambiguous',
        'not checking log messages that name a peer, or have a term without a role or a vote',
      );
      return false;
    }
    if (hasNode && hasState) {
      for (const field of INDEX_FIELDS) if (field in line) line[field] = asNumber(line[field]);
      this.#notice('logged', 'reading log messages that name a node and its state as records');
      return true;
    }
    if (hasRole)
      this.#doubtful('the log message reports a role or a vote, but has no "n" with the name of the node');
    else if (line.process !== undefined || isClientType(line.type ?? line.Type)) return true;
    else if (hasAny(line, MESSAGE_FIELDS)) return true;
    else if (hasState)
      this.#notice('unnamed', 'not checking log messages that have no "n" with the name of a node');
    this.#checkWrapped(line);
    return false;
  }

  #renameFields(line: Fields): void {
    for (const name in line) {
      const field = fieldNamed(name);
      if (field === undefined || field === name || field in line) continue;
      // Next to a message, such a field may describe the message instead of the node.
      if (INDEX_FIELDS.includes(field) && hasAny(line, MESSAGE_FIELDS)) continue;
      if (field === 'process' && !isClientType(line.type ?? line.Type)) continue;
      const value = this.#valueFor(field, line[name]);
      if (fits(field, value)) {
        line[field] = value;
        delete line[name];
        this.#notice(field, `reading ${quoted(name)} as "${field}"`);
      } else if (field === 'vote' || INDEX_FIELDS.includes(field)) {
        const wanted = field === 'vote' ? 'a node name or null' : 'a number';
        this.#doubtful(`${quoted(name)} is ${quoted(value)}; expected "${field}" with ${wanted}`);
      }
    }
  }

  /** pandas turns the name 3 into "3.0" in a column that has empty cells. */
  #listedName(name: string): string {
    if (!name.endsWith('.0') || this.nodes.includes(name)) return name;
    return this.nodes.includes(name.slice(0, -2)) ? name.slice(0, -2) : name;
  }

  #valueFor(field: string, value: unknown): unknown {
    if (INDEX_FIELDS.includes(field)) return asNumber(value);
    const name = asName(value);
    if (field !== 'vote' || typeof name !== 'string') return value;
    return isNobody(name, this.nodes) ? null : name;
  }

  #normalizeRole(line: Fields): void {
    if (typeof line.state === 'string' && line.role === undefined) {
      const isRole = roleNamed(line.state) !== undefined;
      if (isRole || (this.#hasRolesInState && line.applied === undefined)) {
        this.#hasRolesInState = true;
        this.#notice('role', 'reading "state" as "role", because it holds the name of a role');
        line.role = line.state;
        delete line.state;
      }
    }
    if (line.role === undefined) {
      const roleLike = this.#roleLike.has(line.n) ? null : this.#findRoleLike(line);
      if (roleLike !== null) this.#roleLike.set(line.n, roleLike);
      return;
    }
    this.#roleLike.set(line.n, null);
    const role = typeof line.role === 'string' ? roleNamed(line.role) : undefined;
    if (role === undefined)
      this.#doubtful(`unknown role ${quoted(line.role)}; expected one of ${ROLES.join(', ')}`);
    line.role = role ?? (typeof line.role === 'string' ? line.role : JSON.stringify(line.role));
  }

  #findRoleLike(line: Fields): string | null {
    for (const name in line) {
      const value = line[name];
      const isLeader =
        typeof value === 'string'
          ? roleNamed(value) === 'leader' && fieldNamed(name) === undefined
          : value === true && /^(?:is_?)?leader$/i.test(name);
      if (isLeader)
        return `line ${this.#number}: no line about this node has "role", but ${quoted(name)} looks like it; write "role" with one of ${ROLES.join(', ')}`;
    }
    return null;
  }

  #normalizeMessage(line: Fields): void {
    const body = normalizeBody(line.body);
    if (typeof line.type === 'string') line.type = messageTypeNamed(line.type) ?? line.type;
    if (body.preVote === true) return;
    const { send, reply, n } = line;
    if (send === undefined) {
      if (reply !== undefined && this.#openVotes.delete(JSON.stringify([n, reply]))) this.#checkVote(body);
      return;
    }
    // Some programs name a response after its request.
    if (line.type === 'RequestVote' && body.voteGranted === true) line.type = 'RequestVoteResponse';
    const type = typeof line.type === 'string' ? line.type : '';
    if (type === 'RequestVote' || type === 'RequestVoteResponse') {
      if (body.term !== undefined && typeof body.term !== 'number')
        this.#doubtful(`"term" in "body" is ${quoted(body.term)}; expected a number`);
      if (n === undefined || line.to === undefined) this.#doubtful('a line with "send" needs "n" and "to"');
      if (this.#openVotes.size >= OPEN_VOTES_MAX) this.#openVotes.clear();
      if (type === 'RequestVote') this.#openVotes.add(JSON.stringify([n, send]));
      else this.#checkVote(body);
    } else if (!/pre.?vote/i.test(type) && (/vote(?!r)/i.test(type) || body.voteGranted !== undefined)) {
      this.#doubtful(
        `unknown message type ${quoted(type)} for a vote; expected one of RequestVote, RequestVoteResponse, PreVote, PreVoteResponse`,
      );
    }
  }

  /** Encoders may omit a false `voteGranted`, so a response without it is suspect only if it has another flag. */
  #checkVote(body: Fields): void {
    if (typeof body.voteGranted === 'boolean') return;
    const name =
      body.voteGranted === undefined
        ? Object.keys(body).find((field) => field !== 'preVote' && typeof body[field] === 'boolean')
        : 'voteGranted';
    if (name === undefined) return;
    this.#doubtful(
      `the response to RequestVote has ${quoted(name)}: ${quoted(body[name])}; expected "voteGranted" with true or false`,
    );
  }

  #doubtful(reason: string): void {
    this.#doubt ??= `line ${this.#number}: ${reason}`;
  }

  #notice(kind: string, text: string): void {
    if (!this.#notices.has(kind)) this.#notices.set(kind, `line ${this.#number}: ${text}`);
  }
}

/** Whether a vote for this name means that the node has not voted. Without a list of nodes, `0` may be a node. */
export function isNobody(name: string, nodes: readonly string[]): boolean {
  return meansNobody(name) && !nodes.includes(name) && (name !== '0' || nodes.length > 0);
}

/** Whether a logger has put a record into this value, as an object or as JSON text. */
function isWrappedRecord(value: unknown): boolean {
  if (typeof value === 'string')
    return /"(?:n|node)"\s*:/.test(value) && NODE_FIELDS.some((field) => value.includes(`"${field}"`));
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const { hasNode, hasRole, hasState } = knownFieldsOf(value as Fields);
  return hasRole || (hasNode && hasState) || ('n' in value && hasAny(value as Fields, NODE_FIELDS));
}

/** A line of a structured logger that has neither `t` nor `n`. */
function isLogMessage(line: Fields): boolean {
  return (line.msg ?? line.message) !== undefined && line.t === undefined && line.n === undefined;
}

function normalizeBody(body: unknown): Fields {
  if (typeof body !== 'object' || body === null) return {};
  const fields = body as Fields;
  for (const name in fields) {
    const field = bodyFieldNamed(name);
    if (field === undefined || (field !== name && field in fields)) continue;
    const value = fields[name];
    if (field !== name) delete fields[name];
    fields[field] = BODY_NUMBERS.includes(field) ? asNumber(value) : asFlag(value);
  }
  return fields;
}
