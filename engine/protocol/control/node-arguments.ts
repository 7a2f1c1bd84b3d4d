// The arguments of Node.js for a node's process.

/** On machines with fewer cores, several threads for each short garbage collection cost more than they save. */
const CORES_FOR_PARALLEL_SCAVENGES = 8;

/** Returns the Node.js flags for a node process on a machine with `cores` cores. */
export function nodeArguments(cores: number): string[] {
  // More room for short-lived objects: some 20 MB of memory for a fifth less work per write.
  // And no full collection before so many MB of older ones: Node.js otherwise does two a second under load, which take
  // a tenth of all work.
  const argv = ['--max-semi-space-size=32', '--initial-old-space-size=128'];
  if (cores < CORES_FOR_PARALLEL_SCAVENGES) argv.push('--no-parallel-scavenge');
  return argv;
}

/** Returns the flags that make V8 optimize a node's code sooner. Only V8 11.3 (Node.js 20) has and needs them. */
export function tieringArguments(v8Version: string): string[] {
  // By default, code that runs once per batch of writes stays unoptimized for tens of seconds of full load.
  return v8Version.startsWith('11.3.') ? ['--interrupt-budget=8000'] : [];
}
