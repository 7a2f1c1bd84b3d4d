// The unit tests that need no POSIX signals, shell, file modes or symbolic links. Windows runs only these.
export const PORTABLE_TESTS = [
  'test/engine/protocol/',
  'test/engine/raft/',
  'test/engine/kv/',
  'test/engine/node/disk/folder-lock.test.ts',
  'test/engine/node/disk/remove-path.test.ts',
  'test/engine/node/disk/retry-busy.test.ts',
  'test/scripts/paths.test.ts',
  'test/src/analysis/',
  'test/src/checkers/',
  'test/src/drawings/',
  'test/src/playback/',
  'test/src/addons/lab/inference/',
  'test/src/main/',
  'test/src/renderer/',
  'test/src/shared/',
];
