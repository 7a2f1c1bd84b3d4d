// Who may import whom, as engine/ARCHITECTURE.md says it. Each folder of the engine and the panel has one rule
// that lists everything it may reach; whatever is not listed is forbidden.

const TYPE_ONLY = ['type-only'];

/** Where the paper's words live: its few constants (EntryKind) go wherever raft's types may go. */
const RAFT_VOCABULARY = '^engine/raft/types\\.ts$';

/** Own folder, plus `values` (any import) and `types` (only `import type`), plus npm packages by name. */
function allow(folder, { values = [], types = [], packages = [], core = false, why }) {
  const inside = `^${folder}/`;
  const npm = packages.map((name) => `(^|/)node_modules/(@types/)?${name}(/|$)`);
  const rules = [
    {
      name: `${folder.replaceAll('/', '-')}-layer`,
      comment: why,
      severity: 'error',
      from: { path: inside },
      to: { path: '^(engine|src|test|scripts)/', pathNot: [inside, ...values, ...types] },
    },
    {
      name: `${folder.replaceAll('/', '-')}-packages`,
      comment: `${folder} uses only the npm packages listed for it in .dependency-cruiser.cjs.`,
      severity: 'error',
      from: { path: inside },
      to: { dependencyTypes: ['npm', 'npm-dev', 'npm-optional', 'npm-peer'], pathNot: npm },
    },
  ];
  if (types.length > 0) {
    rules.push({
      name: `${folder.replaceAll('/', '-')}-types-only`,
      comment: `${why} From these folders only types: write \`import type\`.`,
      severity: 'error',
      from: { path: inside },
      to: { path: types, pathNot: [...values, RAFT_VOCABULARY], dependencyTypesNot: TYPE_ONLY },
    });
  }
  if (!core) {
    rules.push({
      name: `${folder.replaceAll('/', '-')}-no-node`,
      comment: `${folder} does no I/O and imports no Node.js module.`,
      severity: 'error',
      from: { path: inside },
      to: { dependencyTypes: ['core'] },
    });
  }
  return rules;
}

const folder = (name) => `^engine/${name}/`;
/** The public way to start a node inside this process; the rest of engine/node is its own. */
const startNode = '^engine/node/(node|host-codecs|process-clock)\\.ts$';

/** From the bottom up: a folder of the engine may use those above it in this list, where it says so, and no other. */
const ENGINE = {
  raft: { why: 'the core imports nothing.' },
  bytes: { why: 'bytes and text know nothing of what they mean.' },
  operations: { uses: ['bytes'], types: ['raft'], why: 'what clients ask of the keys, and its bytes.' },
  control: { types: ['raft'], packages: ['zod'], why: 'plain data between a node and its parent.' },
  host: { types: ['raft', 'control'], why: 'what a process or the simulator lends a node.' },
  kv: {
    uses: ['bytes', 'operations'],
    types: ['raft', 'control'],
    packages: ['sorted-btree'],
    why: 'the state machine knows entries, and nothing of where they come from.',
  },
  storage: {
    uses: ['bytes', 'operations', 'control', 'host'],
    types: ['raft'],
    why: 'the log and the snapshots stand on files that they are lent.',
  },
  messages: {
    uses: ['bytes', 'operations'],
    types: ['raft'],
    why: 'what nodes say to each other, as bytes.',
  },
  requests: {
    uses: ['bytes', 'operations', 'kv', 'raft'],
    types: ['host'],
    why: 'the queue of requests knows no protocol.',
  },
  'json-lines': {
    uses: ['bytes', 'operations', 'kv', 'requests'],
    types: ['raft', 'host', 'control'],
    why: 'a protocol knows the queue, and nothing of snapshots or members.',
  },
  redis: {
    uses: ['bytes', 'operations', 'kv', 'requests', 'control', 'raft'],
    types: ['host'],
    why: 'a protocol knows the queue, and nothing of snapshots or members.',
  },
  replica: {
    uses: [
      'raft',
      'bytes',
      'operations',
      'control',
      'host',
      'kv',
      'storage',
      'requests',
      'json-lines',
      'redis',
    ],
    why: 'one member of a cluster, on whatever it is lent.',
  },
  names: { core: true, why: 'the addresses of host names, for whoever connects.' },
  peers: {
    uses: ['messages', 'host', 'control', 'names'],
    types: ['raft'],
    core: true,
    why: 'connections between nodes, and what the catalogue of faults does to them.',
  },
  disk: { uses: ['storage'], core: true, why: 'the real file system.' },
  node: {
    uses: [
      'bytes',
      'control',
      'host',
      'kv',
      'raft',
      'storage',
      'requests',
      'replica',
      'names',
      'peers',
      'disk',
    ],
    packages: ['prom-client', 'zod'],
    core: true,
    why: 'a process lends a replica its clock, files and sockets.',
  },
  checker: { why: 'the checker judges histories, whoever has them.' },
  tape: {
    uses: ['bytes', 'control', 'checker'],
    types: ['raft', 'console'],
    why: 'what happened in a cluster, as lines, and the picture that follows from them.',
  },
  'local-cluster': {
    uses: ['control', 'disk', 'storage', 'tape'],
    types: ['raft'],
    packages: ['get-port', 'zod'],
    core: true,
    why: 'whoever runs a cluster on this machine runs it in one way, and is given only the launcher.',
  },
  etcd: {
    uses: ['bytes', 'control', 'json-lines', 'names', 'operations', 'requests', 'tape'],
    types: ['raft', 'host'],
    files: [
      '^engine/node/(client-server|control-channel|host-codecs|http-pages|process-clock|serve-parent)\\.ts$',
      '^engine/(peers/listen|replica/node-actions|local-cluster/process-guard)\\.ts$',
    ],
    packages: [],
    core: true,
    why: 'a member of etcd speaks and answers as one of our nodes does.',
  },
  client: {
    uses: ['bytes', 'operations', 'json-lines', 'names'],
    core: true,
    why: 'the client knows the engine only by its protocol.',
  },
  attach: {
    uses: ['client', 'control', 'etcd', 'names'],
    types: ['raft', 'json-lines'],
    core: true,
    why: 'a cluster of somebody else is seen through its own ports.',
  },
  sentinel: {
    uses: ['bytes', 'redis'],
    core: true,
    why: 'a sentinel is told of the cluster by who runs it.',
  },
  testing: {
    uses: ['client', 'control', 'local-cluster', 'sentinel'],
    core: true,
    why: 'tests of others get the clusters that everybody runs.',
  },
  console: {
    uses: ['bytes', 'control', 'operations'],
    types: ['raft', 'json-lines'],
    why: 'the language of console and command line, whoever carries it out.',
  },
  lessons: {
    uses: ['console', 'control', 'tape'],
    types: ['raft'],
    packages: ['yaml'],
    why: 'a lesson knows the console and the picture, and is given the cluster.',
  },
  simulator: {
    uses: [
      'raft',
      'bytes',
      'operations',
      'control',
      'host',
      'kv',
      'storage',
      'messages',
      'redis',
      'replica',
      'checker',
      'tape',
    ],
    why: 'the simulator runs the pure folders and nothing else.',
  },
  bench: {
    uses: ['client', 'control', 'bytes', 'operations', 'local-cluster', 'checker'],
    packages: ['get-port'],
    core: true,
    why: 'bench measures through the client.',
  },
  chaos: {
    uses: ['client', 'control', 'local-cluster', 'checker', 'bytes', 'tape'],
    files: ['^engine/simulator/(random|checkers/counters)\\.ts$'],
    core: true,
    why: 'chaos drives node processes from outside, and judges with the checkers.',
  },
  cli: {
    uses: [
      'attach',
      'client',
      'console',
      'control',
      'bytes',
      'operations',
      'json-lines',
      'local-cluster',
      'sentinel',
      'testing',
      'checker',
      'tape',
      'storage',
      'disk',
      'bench',
    ],
    types: ['raft'],
    // `serve` queries its peers before it starts a node.
    files: [startNode, '^engine/(etcd/etcd-process|names/lookup|peers/listen)\\.ts$'],
    packages: ['commander', 'cli-table3', 'picocolors', 'zod'],
    core: true,
    why: 'the command line talks through the client; storage is for `quorumlab wal` alone.',
  },
};

const engine = Object.entries(ENGINE).flatMap(([name, { uses = [], types = [], files = [], ...rest }]) =>
  allow(`engine/${name}`, { values: [...uses.map(folder), ...files], types: types.map(folder), ...rest }),
);
const [raft, bytes, control, client, jsonLines, localCluster, disk, language, tape, lessons, cli, attach] = [
  ...[
    'raft',
    'bytes',
    'control',
    'client',
    'json-lines',
    'local-cluster',
    'disk',
    'console',
    'tape',
    'lessons',
    'cli',
    'attach',
  ],
].map(folder);

const panel = [
  allow('src/shared', {
    values: [control, tape],
    types: [raft, bytes, language],
    packages: ['zod'],
    why: 'the contract knows the engine by its types.',
  }),
  allow('src/main', {
    values: [
      ...['^src/shared/', client, control, localCluster, disk, language, tape, lessons, cli, bytes, attach],
      '^engine/json-lines/scan-cursor\\.ts$',
      '^engine/etcd/(etcd-process|refusals)\\.ts$',
      '^engine/simulator/random\\.ts$',
    ],
    types: [raft, jsonLines],
    packages: [
      'commander',
      'electron',
      'ws',
      'zod',
      'pino',
      'get-port',
      'env-paths',
      'pidusage',
      'hdr-histogram-js',
    ],
    core: true,
    why: 'main knows the engine by its client and by the clusters that it runs; it never builds a Raft.',
  }),
  allow('src/preload', {
    values: ['^src/shared/'],
    packages: ['electron'],
    why: 'preload is a bridge without logic.',
  }),
  allow('src/renderer', {
    values: ['^src/shared/', control, language, tape, bytes],
    types: [raft],
    packages: [
      'react',
      'react-dom',
      'react-is',
      'zustand',
      'recharts',
      'radix-ui',
      'lucide-react',
      'cmdk',
      'sonner',
      'react-resizable-panels',
      '@tanstack/react-virtual',
      'tailwindcss',
      'zod',
    ],
    why: 'renderer stands on the contract, which carries keys and values as bytes.',
  }),
].flat();

module.exports = {
  forbidden: [
    ...engine,
    ...panel,
    {
      name: 'no-circular',
      comment: 'Two modules that import each other are one module, if only for their types.',
      severity: 'error',
      from: { path: '^(engine|src)/' },
      to: { circular: true },
    },
    {
      name: 'nothing-imports-test',
      severity: 'error',
      from: { pathNot: '^test/' },
      to: { path: '^test/' },
    },
    {
      name: 'electron-only-at-the-desktop-edge',
      comment: 'cluster/ and the browser host run without Electron: importing it there starts a download.',
      severity: 'error',
      from: { path: ['^engine/', '^src/shared/', '^src/renderer/', '^src/main/(cluster/|serve)'] },
      to: { path: '(^|/)node_modules/electron(/|$)' },
    },
    {
      name: 'browser-host-never-reaches-electron',
      comment: 'Nothing that src/main/serve.ts or src/main/cluster reaches may load Electron.',
      severity: 'error',
      from: { path: ['^src/main/serve\\.ts$', '^src/main/cluster/', '^engine/'] },
      to: { path: '(^|/)node_modules/electron(/|$)', reachable: true },
    },
    {
      name: 'not-resolvable',
      comment: 'An import that leads nowhere: a typing mistake, or a package missing from package.json.',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
    {
      name: 'not-to-undeclared-package',
      severity: 'error',
      from: {},
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown'] },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '^(out|test-results)/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.base.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'require', 'node', 'default', 'types'],
      mainFields: ['module', 'main', 'types', 'typings'],
      extensions: ['.ts', '.tsx', '.d.ts', '.mjs', '.js', '.cjs', '.json', '.css'],
    },
  },
};
