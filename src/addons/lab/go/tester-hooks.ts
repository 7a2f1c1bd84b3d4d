// Inserts the calls that record applies, the results of Start and the tester's waits into the package of a Raft.
// Students edit these files, so code that is not recognized is left as it is, and its evidence is not observed.
import type { GoPackage } from './anchors.ts';

const RECORDER = 'quorumlabrpc';
/** An identifier that can be read, so not `_`. */
const NAME = String.raw`(?!_\W)\w+`;
const ANY = String.raw`(?:interface\s*\{\s*\}|any)`;

function method(receiver: string, name: string, parameters: string): string {
  return String.raw`^func\s*\(\s*(?<self>${NAME})\s+\*\s*${receiver}\s*\)\s*${name}\s*\(\s*${parameters}\s*,?\s*\)`;
}

/** The tester is `config` until 2024 and `Test` from 2025. */
function testerMethod(name: string, parameters: string): string {
  return String.raw`${method('(?:[Cc]onfig|Test)', name, parameters)}\s*(?:int|${ANY})\s*\{`;
}

/** The names of the groups, except for `self`, become fields of the event. */
const WAITS = {
  leader: testerMethod('checkOneLeader', ''),
  agreement: testerMethod(
    'one',
    String.raw`(?<command>${NAME})\s+${ANY},\s*(?<servers>${NAME})\s+int\b[^()]*?`,
  ),
  commit: testerMethod(
    'wait',
    String.raw`(?<index>${NAME})(?:\s+int)?,\s*(?<servers>${NAME})(?:\s+int)?,[^()]*?`,
  ),
};

const START = method('Raft', 'Start', String.raw`(?<command>${NAME})\s+${ANY}`);
const UNNAMED_RESULTS = String.raw`(?<=${START} *)\( *int, *int, *bool *\)(?= *\{)`;
const NAMED_RESULTS = String.raw`${START}\s*\(\s*(?<index>${NAME})(?:\s+int)?,\s*(?<term>${NAME})\s+int,\s*(?<isLeader>${NAME})\s+bool\s*,?\s*\)\s*\{`;
const MAKE = String.raw`^func\s+Make\s*\(\s*(?<peers>${NAME})\s+\[\]\*labrpc\.ClientEnd\b(?:[^()]*?,\s*(?<channel>${NAME})\s+chan\b)?[^()]*\)\s*[\w.*]+\s*\{`;
/** A statement before a labeled loop would take its label. */
const APPLY_LOOP = String.raw`(?<=^[ \t]*)for(?<!^\s*\w+:\s*for) +(?<message>${NAME}) *:= *range +applyCh *\{`;

/** `labrpc` is the import path of the package that contains the recorder. */
export function hookTester(raft: GoPackage, labrpc: string): void {
  // Only Make links a channel to its server, and reports the other hooks.
  if (!raft.has(MAKE)) return;
  const hooks: string[] = [];

  raft.replace(UNNAMED_RESULTS, () => '(quorumlabIndex int, quorumlabTerm int, quorumlabIsLeader bool)');
  if (raft.has(NAMED_RESULTS)) hooks.push('starts');
  raft.replace(
    NAMED_RESULTS,
    (text, { self, command, index, term, isLeader }) =>
      `${text} defer ${RECORDER}.QuorumlabStart(${self}, ${command}, &${index}, &${term}, &${isLeader});`,
  );

  if (Object.values(WAITS).every((pattern) => raft.has(pattern))) hooks.push('waits');
  for (const [goal, pattern] of Object.entries(WAITS))
    raft.replace(pattern, (text, { self, ...details }) => {
      const pairs = Object.entries(details).map(([name, variable]) => `, "${name}", ${variable}`);
      return `${text} defer ${RECORDER}.QuorumlabWait(${self}, "${goal}"${pairs.join('')})();`;
    });

  raft.replace(
    APPLY_LOOP,
    (text, { message }) =>
      `${RECORDER}.QuorumlabListen(applyCh); ${text} ${RECORDER}.QuorumlabApply(applyCh, ${message});`,
  );
  raft.replace(
    MAKE,
    (text, { peers, channel }) =>
      `${text} ${RECORDER}.QuorumlabMake(${peers}, ${channel ?? 'nil'}, ${JSON.stringify(JSON.stringify(hooks))});`,
  );
  raft.importWhereUsed(RECORDER, labrpc);
}
