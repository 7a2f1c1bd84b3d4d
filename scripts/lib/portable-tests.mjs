// The unit tests that need no POSIX signals, shell, file modes or symbolic links. Windows runs only these.
export const PORTABLE_TESTS = [
  'test/engine/analysis/',
  'test/engine/protocol/',
  'test/engine/raft/',
  'test/engine/replica/kv/',
  'test/engine/node/disk/folder-lock.test.ts',
  'test/engine/node/disk/retry-busy.test.ts',
  'test/src/main/',
  'test/src/renderer/',
  'test/src/shared/',
];
