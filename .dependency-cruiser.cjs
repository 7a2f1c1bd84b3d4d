// The import rules of docs/internals/architecture.md. An area may import only what AREAS lists for it.

const { builtinModules } = require('node:module');

/** The pure part of the store. */
const REPLICA = [
  'engine/raft',
  'engine/protocol',
  'engine/platform',
  'engine/kv',
  'engine/storage',
  'engine/server',
  'engine/replica',
];
/** The pure code that interprets what nodes report. */
const ANALYSIS = ['src/analysis', 'src/checkers', 'src/playback'];
const PURE = [...REPLICA, 'engine/faults', ...ANALYSIS, 'src/sandbox/memory'];
/** These files, and everything that they import, also run in a browser. */
const PORTABLE = ['src/sandbox/memory/memory-host.ts', 'src/backend/memory-backend.ts', 'src/worker/main.ts'];
/** The test tools that follow the rules of the source. */
const HARNESS = ['test/harness/simulator', 'test/harness/chaos'];
/** The only files of the core that import add-ons. */
const ADDON_LISTS = ['src/cli/addons.ts', 'src/cluster/addons.ts', 'src/renderer/addons.ts'];
const ADDON_WINDOW = '^src/addons/[^/]+/window/';
const ADDON_ENGINE = '^src/addons/[^/]+/[^/]+-engine\\.ts$';
const CLUSTER = [...PURE, 'engine/client', 'engine/node', 'src/cluster'];
/** Applications use a node through its protocols and never build a replica. These parts read a data directory. */
const APPLICATION = ['engine/protocol', ...ANALYSIS, 'engine/client', 'src/cluster', 'engine/node/disk'];
/** The parts of the lab that run a user's programs know neither the backend nor the command line. */
const LAB_RUNNER = {
  uses: [
    'engine/protocol',
    ...ANALYSIS,
    'src/addons/lab/inference',
    'src/cluster/local',
    'engine/platform/random.ts',
    'engine/node/disk/remove-path.ts',
  ],
  node: true,
};

/**
 * `uses`: directories or files that the area may import. `types`: directories from which it may import only types.
 * `packages`: its npm packages. `node`: whether it may import Node.js modules.
 */
const AREAS = {
  'engine/raft': {},
  'engine/protocol': { types: ['engine/raft'], packages: ['zod'] },
  'engine/platform': { uses: ['engine/protocol'], types: ['engine/raft'] },
  'engine/kv': { uses: ['engine/protocol', 'engine/raft'], packages: ['sorted-btree'] },
  'engine/storage': { uses: ['engine/protocol', 'engine/raft', 'engine/platform', 'engine/kv'] },
  'engine/server': { uses: ['engine/protocol', 'engine/raft', 'engine/platform', 'engine/kv'] },
  'engine/replica': { uses: REPLICA },
  'engine/faults': { uses: REPLICA },
  'engine/client': { uses: ['engine/protocol'], node: true },
  'engine/node': {
    uses: [...REPLICA, 'engine/faults', 'engine/client/dns-lookup.ts', 'engine/client/tls'],
    packages: ['prom-client', 'zod'],
    node: true,
  },
  'src/analysis': { uses: ['engine/protocol', 'engine/raft/needs-snapshot.ts'], types: ['engine/raft'] },
  'src/checkers': { uses: ['engine/protocol', 'src/analysis'], types: ['engine/raft'] },
  'src/drawings': { uses: ['engine/protocol', 'src/analysis', 'src/checkers'], types: ['engine/raft'] },
  'src/playback': { uses: ['engine/protocol', 'src/analysis', 'src/checkers'], types: ['engine/raft'] },
  'src/sandbox': { uses: [...REPLICA, 'engine/faults'], packages: ['acorn', 'tinyqueue'] },
  'src/sandbox/memory': { uses: [...REPLICA, 'engine/faults'], packages: ['tinyqueue'] },
  'src/cluster': {
    uses: [...CLUSTER, 'src/sandbox', 'src/shared/usage-error.ts'],
    packages: ['get-port', 'lru-cache', 'zod'],
    node: true,
  },
  'src/shared': {
    uses: ['engine/protocol', ...ANALYSIS, 'src/sandbox/rule-language', 'src/sandbox/search/types.ts'],
    types: ['engine/raft'],
    packages: ['yaml', 'zod'],
  },
  'src/preload': { uses: ['src/shared'], packages: ['electron'] },
  'src/renderer': {
    // The window shows the text of safety-rules.ts.
    uses: [
      'src/shared',
      'engine/protocol',
      ...ANALYSIS,
      'src/drawings',
      'engine/raft/safety-rules.ts',
      'src/sandbox/rule-language',
      'src/sandbox/rules.ts',
    ],
    types: ['engine/raft'],
    packages: [
      'cmdk',
      'lucide-react',
      'modern-screenshot',
      'radix-ui',
      'react',
      'react-dom',
      'react-is',
      'react-resizable-panels',
      'recharts',
      'sonner',
      'tailwindcss',
      'zod',
      'zustand',
    ],
  },
  'src/backend': {
    uses: [
      'src/shared',
      ...APPLICATION,
      'src/sandbox/given-logs',
      'src/sandbox/log-emulation.ts',
      'src/sandbox/rule-language',
      'src/sandbox/search',
      'engine/platform/random.ts',
    ],
    types: ['engine/raft'],
    packages: ['env-paths', 'get-port', 'ws', 'zod'],
    node: true,
  },
  'src/testing': {
    uses: ['src/backend', 'src/shared', ...APPLICATION, 'engine/faults/sweep'],
    types: ['engine/raft'],
    packages: ['@playwright/test'],
    node: true,
  },
  'src/worker': { uses: ['src/backend', 'src/shared', 'engine/protocol'] },
  'src/cli': {
    uses: [
      'src/backend',
      'src/shared',
      ...APPLICATION,
      'engine/node',
      'engine/storage',
      'engine/raft/quorum.ts',
      'engine/server/json-lines/auth.ts',
      'engine/server/requests/client-protocol.ts',
      'src/drawings',
      'src/testing',
      'src/sandbox/rule-language',
    ],
    types: ['engine/raft'],
    packages: ['cli-table3', 'commander', 'csv-parse', 'edn-data', 'picocolors', 'zod'],
    node: true,
  },
  'src/main': {
    uses: ['src/backend', 'src/shared', ...APPLICATION],
    packages: ['electron', 'zod'],
    node: true,
  },
  'src/addons/benchmarks': {
    uses: [...CLUSTER, 'src/backend/durability', 'src/cli/common', 'src/shared'],
    packages: ['commander', 'get-port', 'picocolors'],
    node: true,
  },
  'src/addons/etcd': {
    uses: [...CLUSTER, 'src/renderer'],
    packages: ['get-port', 'lru-cache', 'react', 'zod'],
    node: true,
  },
  'src/addons/lab': {
    uses: [
      ...APPLICATION,
      'engine/platform/random.ts',
      'src/backend',
      'src/cli/common',
      'src/cli/recordings',
      'src/renderer',
      'src/shared',
    ],
    types: ['engine/raft'],
    packages: ['commander', 'picocolors', 'react'],
    node: true,
  },
  'src/addons/lab/go': LAB_RUNNER,
  'src/addons/lab/maelstrom': LAB_RUNNER,
  'src/addons/lab/inference': { uses: ['engine/protocol', ...ANALYSIS], types: ['engine/raft'] },
  'test/harness/simulator': { uses: PURE },
  'test/harness/chaos': { uses: [...CLUSTER, 'test/harness/simulator'], node: true },
};

/** The parts of an area, lowest first. A part may import only parts in earlier groups. */
const ORDERS = {
  'engine/protocol': [['bytes'], ['control'], ['operations'], ['peer', 'json-lines', 'redis']],
  'engine/server': [['requests'], ['json-lines', 'redis']],
  'engine/replica': [['driver'], ['steps'], ['replica.ts'], ['runtime']],
  'src/analysis': [['model'], ['timeline'], ['reducer'], ['recording']],
  'src/drawings': [['logs'], ['election'], ['write', 'overview'], ['diagram']],
  'src/checkers': [['recording'], ['diagnosis']],
  'engine/node': [
    ['process', 'tls'],
    ['peers'],
    ['disk', 'server'],
    ['node.ts'],
    ['control'],
    ['main.ts'],
    ['entry.ts'],
  ],
  'src/cluster': [['engines.ts'], ['local', 'sentinel', 'failover'], ['attach']],
  'src/backend': [
    ['backend.ts', 'app-paths.ts', 'program-files.ts', 'read-lines.ts', 'state-marker.ts'],
    ['faults', 'disk', 'durability'],
    ['cluster', 'web'],
    ['clients', 'console'],
    ['recorder'],
    ['steps'],
    ['lessons'],
    ['local'],
    ['cluster-backend.ts'],
    ['memory-backend.ts'],
    ['what-if'],
    ['local-backend.ts', 'attached-backend.ts'],
    ['switchable-backend.ts'],
    ['browser-backend.ts'],
  ],
  'src/addons/lab': [['inference'], ['go', 'maelstrom'], ['backend'], ['cli', 'window']],
  'src/addons/etcd': [['find-etcd.ts'], ['node'], ['attach'], ['etcd-engine.ts', 'window']],
  'src/cli': [
    ['common'],
    ['keys', 'cluster', 'storage', 'recordings'],
    ['panel', 'command-groups.ts'],
    ['client-loaders.ts'],
    ['addons.ts', 'program.ts'],
    ['command-loaders.ts', 'client-main.ts'],
    ['main.ts'],
  ],
  'src/renderer': [
    ['model', 'browser', 'transport', 'addons.ts'],
    ['store'],
    ['actions'],
    ['hooks'],
    ['components'],
    ['features'],
    ['workspace'],
    ['app.tsx'],
    ['main.tsx'],
  ],
};

const at = (path) => `^${path.replaceAll('.', '\\.')}(/|$)`;
const npm = (name) => `(^|/)node_modules/(@types/)?${name}(/|$)`;
const forbid = (name, from, to, except) => ({
  name,
  severity: 'error',
  from: { path: from, ...(except && { pathNot: except }) },
  to,
});

function areaRules([area, { uses = [], types = [], packages = [], node = false }]) {
  const from = at(area);
  const rules = [
    forbid(`${area}: imports`, from, {
      path: '^(engine|src|test|scripts)/',
      // ADDON_RULES restrict the core's imports of add-ons.
      pathNot: [area, ...uses, ...types, ...(area.startsWith('src/addons/') ? [] : ['src/addons'])].map(at),
    }),
    forbid(`${area}: npm packages`, from, {
      dependencyTypes: ['npm', 'npm-dev', 'npm-optional', 'npm-peer'],
      pathNot: packages.map(npm),
    }),
  ];
  if (!node) rules.push(forbid(`${area}: no Node.js modules`, from, { dependencyTypes: ['core'] }));
  if (types.length > 0) {
    // raft/types.ts also holds the constants that belong to its types, such as EntryKind.
    const to = {
      path: types.map(at),
      pathNot: ['engine/raft/types.ts', ...uses].map(at),
      dependencyTypesNot: ['type-only'],
    };
    rules.push(forbid(`${area}: only types of ${types.join(', ')}`, from, to));
  }
  return rules;
}

function orderRules([area, groups]) {
  return groups.flatMap((group, level) =>
    group.flatMap((part) => {
      const above = groups
        .slice(level)
        .flat()
        .filter((other) => other !== part);
      if (above.length === 0) return [];
      return forbid(`${area}: order`, at(`${area}/${part}`), {
        path: above.map((other) => at(`${area}/${other}`)),
      });
    }),
  );
}

const ADDON_RULES = [
  forbid(
    'the core imports add-ons only in its lists',
    ['^(engine|src|scripts)/', ...HARNESS.map(at)],
    { path: at('src/addons') },
    ['src/addons', ...ADDON_LISTS].map(at),
  ),
  // The list of engines imports only each engine's description.
  forbid('add-ons load at their first use', [...ADDON_LISTS.map(at), ADDON_ENGINE], {
    path: at('src/addons'),
    pathNot: ADDON_ENGINE,
    dependencyTypesNot: ['dynamic-import'],
  }),
  forbid(
    "only an add-on's window imports the window",
    at('src/addons'),
    { path: at('src/renderer') },
    ADDON_WINDOW,
  ),
  forbid("an add-on's window imports only what the window can", ADDON_WINDOW, {
    path: '^(engine|src)/',
    pathNot: [ADDON_WINDOW, ...['src/renderer', ...AREAS['src/renderer'].uses].map(at)],
  }),
];

module.exports = {
  forbidden: [
    ...Object.entries(AREAS).flatMap(areaRules),
    ...Object.entries(ORDERS).flatMap(orderRules),
    ...ADDON_RULES,
    forbid('portable code reaches no Node.js module', PORTABLE.map(at), {
      path: `^(node:)?(${builtinModules.join('|')})$`,
      reachable: true,
    }),
    // This also keeps the sandbox's rules out of a real node.
    forbid('the store imports no code from outside engine/', at('engine'), {
      dependencyTypes: ['local'],
      pathNot: ['engine', 'package.json'].map(at),
    }),
    forbid('the meaning of old lines is frozen', '^src/shared/legacy/(words|grammar|json-request)-v1', {
      path: at('src/shared/console'),
    }),
    forbid('no cycles, even of types', ['^(engine|src)/', ...HARNESS.map(at)], { circular: true }),
    forbid('no feature imports another', '^src/renderer/features/([^/]+)/', {
      path: '^src/renderer/features/',
      pathNot: '^src/renderer/features/$1/',
    }),
    forbid('the product imports no test code', '^(engine|src)/', { path: '^test/' }),
    forbid('scripts import no test code but the harness', '^scripts/', {
      path: '^test/',
      pathNot: HARNESS.map(at),
    }),
    // The end-to-end tests import the package by its name, which resolves only after a build.
    forbid('every import resolves', '', { couldNotResolve: true, pathNot: '^quorumlab(/|$)' }),
    // dependency-cruiser also marks a declared package as npm-no-pkg if peerDependenciesMeta lists it.
    forbid('every package is declared', '', {
      dependencyTypes: ['npm-no-pkg', 'npm-unknown'],
      dependencyTypesNot: ['npm-peer'],
    }),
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
