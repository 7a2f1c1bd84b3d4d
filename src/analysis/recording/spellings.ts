// The spellings that other Raft implementations use for the roles, fields and message types of a recording.
import type { Role } from '../../../engine/raft/types.ts';

export const ROLES = ['leader', 'follower', 'candidate', 'preCandidate'] as const satisfies Role[];

const CACHED_MAX = 1000;
const NAME_CHARACTERS_MAX = 100;

/** Passes a name to `find` in lowercase and without separators. Names repeat on every line, so results are cached. */
function bySpelling<Found>(find: (folded: string) => Found | undefined): (name: string) => Found | undefined {
  const cache = new Map<string, Found | null>();
  return (name) => {
    if (name.length > NAME_CHARACTERS_MAX) return undefined;
    let found = cache.get(name);
    if (found === undefined) {
      found = find(name.toLowerCase().replaceAll(/[\s_-]/g, '')) ?? null;
      if (cache.size < CACHED_MAX) cache.set(name, found);
    }
    return found ?? undefined;
  };
}

function oneOf(
  names: readonly string[],
  aliases: Record<string, string> = {},
): ReturnType<typeof bySpelling<string>> {
  const all = new Map([
    ...names.map((name) => [name.toLowerCase(), name] as const),
    ...Object.entries(aliases),
  ]);
  return bySpelling((folded) => all.get(folded));
}

/** Removes a qualifier such as `Raft.`, `Role::` or `/raft.Raft/`. */
function unqualified(folded: string): string {
  return folded.replace(/^.*[.:/]/, '');
}

export const roleNamed = bySpelling((folded): Role | undefined => {
  const name = unqualified(folded).replace(/^(?:raft)?(?:state|role)?|(?:state|role)$/g, '');
  if (/^(?:learner|nonvoter|observer)$/.test(name)) return 'follower';
  return ROLES.find((role) => role.toLowerCase() === name);
});

export const headerFieldNamed = oneOf(['nodes', 'startedAt', 'continues']);

export const fieldNamed = oneOf(
  't n role term vote commit applied first last log state voters life send recv reply lost to type body violation dropped process f key value'.split(
    ' ',
  ),
  {
    node: 'n',
    nodeid: 'n',
    currentterm: 'term',
    votedfor: 'vote',
    commitindex: 'commit',
    lastapplied: 'applied',
    appliedindex: 'applied',
    firstindex: 'first',
    lastindex: 'last',
  },
);

export const BODY_NUMBERS = [
  'term',
  'lastLogIndex',
  'lastLogTerm',
  'prevLogIndex',
  'prevLogTerm',
  'leaderCommit',
  'lastIncludedIndex',
  'lastIncludedTerm',
];
const BODY_FLAGS = ['voteGranted', 'preVote', 'success'];
export const bodyFieldNamed = oneOf([...BODY_NUMBERS, ...BODY_FLAGS], {
  granted: 'voteGranted',
  isprevote: 'preVote',
  currentterm: 'term',
  candidateterm: 'term',
});

const REQUESTS = new Map([
  ['requestvote', 'RequestVote'],
  ['vote', 'RequestVote'],
  ['prevote', 'PreVote'],
  ['requestprevote', 'PreVote'],
  ['appendentries', 'AppendEntries'],
  ['installsnapshot', 'InstallSnapshot'],
]);
const MESSAGE_TYPE = /^(?:msg)?(.*?)(?:args|request|req|rpc|(response|resp|res|reply|result|ok))?$/;

export const messageTypeNamed = bySpelling((folded) => {
  const [, name = '', response] = MESSAGE_TYPE.exec(unqualified(folded)) ?? [];
  const request = REQUESTS.get(name);
  return request && (response === undefined ? request : `${request}Response`);
});

/** Whether this is how some language prints "no node". */
export function meansNobody(name: string): boolean {
  return /^(?:|-1|0|none|null|nil|<nil>|undefined|nobody)$/i.test(name);
}

/** Whole numbers are accepted as node names. */
export function asName(value: unknown): unknown {
  return Number.isSafeInteger(value) ? String(value) : value;
}
