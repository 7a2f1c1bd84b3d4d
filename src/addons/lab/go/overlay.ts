// Builds the overlay with which Go compiles the recorder into the harness. The user's files are only read.
/// <reference path="./go-source.d.ts" />
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { GoPackage } from './anchors.ts';
import type { Harness } from './harness.ts';
import { LabError } from './lab-error.ts';
import describeSource from './recorder/labgob/describe.go?raw';
import savesSource from './recorder/labgob/saves.go?raw';
import stallsSource from './recorder/labgob/stalls.go?raw';
import traceSource from './recorder/labgob/trace.go?raw';
import callsSource from './recorder/labrpc/calls.go?raw';
import networkSource from './recorder/labrpc/network.go?raw';
import testerSource from './recorder/labrpc/tester.go?raw';
import persisterSource from './recorder/persister/persister.go?raw';
import { hookTester } from './tester-hooks.ts';

type OverlayFile = [path: string, source: string];

const IMPORT_PLACEHOLDER = '"course/labgob"';
const NETWORK_METHODS = [
  'Cleanup',
  'Connect',
  'Enable',
  'AddServer',
  'DeleteServer',
  'Reliable',
  'LongReordering',
];

function readPackage(directory: string): GoPackage {
  const paths = readdirSync(directory)
    .filter((name) => /^[^._].*(?<!_test)\.go$/.test(name))
    .map((name) => join(directory, name));
  return new GoPackage(directory, new Map(paths.map((path) => [path, readFileSync(path, 'utf8')])));
}

/** Returns the files that replace or add to those of the harness. Throws a LabError. */
export function overlayFiles(harness: Harness): OverlayFile[] {
  const labrpc = readPackage(harness.labrpc);
  labrpc.rename('ClientEnd', 'Call');
  labrpc.rename('Service', 'dispatch');
  labrpc.rename(null, 'MakeService');
  labrpc.rename(null, 'MakeNetwork');
  for (const method of NETWORK_METHODS) labrpc.rename('Network', method);
  labrpc.requireField('ClientEnd', 'endname');
  labrpc.requireField('Service', 'methods');
  labrpc.addField('Service', 'string');

  const labgob = readPackage(harness.labgob);
  labgob.rename(null, 'NewEncoder');
  labgob.rename('LabEncoder', 'Encode');
  labgob.addField('LabEncoder', '*quorumlabTap');

  const importPath = `"${labrpc.importPath('labgob')}"`;
  const added = (directory: string, name: string, source: string): OverlayFile => [
    join(directory, `quorumlab-${name}.go`),
    source.replace(IMPORT_PLACEHOLDER, () => importPath),
  ];
  const persisters = readPersisters(harness.persisters);
  // Until 2024, the Raft and the Persister are in one package.
  const packages = new Map(persisters);
  for (const directory of harness.rafts) {
    const raft = packages.get(directory) ?? readPackage(directory);
    packages.set(directory, raft);
    hookTester(raft, labrpc.importPath('labgob').replace(/labgob$/, 'labrpc'));
  }
  const persisterFiles = persisters.map(([directory, persister]) =>
    added(directory, 'persister', persisterSource.replace('package persister', `package ${persister.name}`)),
  );
  return [
    ...labrpc.changes,
    added(harness.labrpc, 'calls', callsSource),
    added(harness.labrpc, 'network', networkSource),
    added(harness.labrpc, 'tester', testerSource),
    ...labgob.changes,
    added(harness.labgob, 'trace', traceSource),
    added(harness.labgob, 'stalls', stallsSource),
    added(harness.labgob, 'describe', describeSource),
    added(harness.labgob, 'saves', savesSource),
    ...[...packages.values()].flatMap(({ changes }) => changes),
    ...persisterFiles,
  ];
}

/** A tree can contain other files named persister.go, so one recognized package is enough. */
function readPersisters(directories: readonly string[]): [directory: string, persister: GoPackage][] {
  const packages: [string, GoPackage][] = [];
  let failure: LabError | null = null;
  for (const directory of directories) {
    try {
      const persister = readPackage(directory);
      persister.addField('Persister', 'quorumlabDisk');
      persister.rename('Persister', 'ReadRaftState');
      persister.deferInMethods('Persister', 'Save', 'quorumlabSaved');
      packages.push([directory, persister]);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      failure ??= error;
    }
  }
  if (failure !== null && packages.length === 0) throw failure;
  return packages;
}

/** Writes the files into `directory` and returns the value for Go's `-overlay` flag. */
export function writeOverlay(files: readonly OverlayFile[], directory: string): string {
  const replacements = files.map(([path, source], index) => {
    const replacement = join(directory, `${index}-${basename(path)}`);
    // The directive makes compiler errors name the user's file instead of the temporary copy.
    writeFileSync(replacement, `//line ${path}:1:1\n${source.replace(/^\uFEFF/, '')}`);
    return [path, replacement];
  });
  const overlay = join(directory, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replacements) }));
  return overlay;
}
