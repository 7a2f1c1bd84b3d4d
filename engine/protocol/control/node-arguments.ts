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
