// One round of the sandbox benchmark: `node --expose-gc sandbox-cost.mjs BUNDLE LINK`. Prints the results as JSON.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const [bundle = '', link] = process.argv.slice(2);
const { createMemoryBackend, legacyKind } = await import(pathToFileURL(bundle).href);
const host = await createMemoryBackend({ nodes: 5, sandbox: legacyKind?.(true) ?? true });
await host.started;

function retainedMib() {
  globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return (heapUsed + external) / 2 ** 20;
}

/** @param {() => Promise<unknown>} work */
async function measure(work) {
  const [startedAt, cpu] = [performance.now(), process.cpuUsage()];
  let [tickAt, blockedMs] = [startedAt, 0];
  const tick = () => {
    blockedMs = Math.max(blockedMs, performance.now() - tickAt);
    tickAt = performance.now();
  };
  const timer = setInterval(tick, 1);
  await work();
  clearInterval(timer);
  tick();
  const { user, system } = process.cpuUsage(cpu);
  return { ms: tickAt - startedAt, cpuMs: (user + system) / 1000, blockedMs };
}

/** @param {string} line */
async function execute(line) {
  assert.ok((await host.call('console:execute', { line })).ok, `"${line}" failed`);
}

const emptyMib = retainedMib();
const load = await measure(() => host.call('sandbox:load', { link }));
await sleep(0);
const addedMib = retainedMib() - emptyMib;
const { count } = (await host.call('cluster:view')).step.moves;
let sent = '';
host.onBatch((/** @type {unknown} */ batch) => {
  sent = JSON.stringify(batch);
});
const undo = await measure(() => execute('undo'));
assert.equal(JSON.parse(sent).items.at(-1).view.step.moves.count, count - 1);
const next = await measure(() => execute('drop all'));
await host.close();
process.stdout.write(
  JSON.stringify({
    'Open the link, ms': load.ms,
    'Open the link, ms of CPU': load.cpuMs,
    'Memory added by the link, MiB': addedMib,
    'Undo until its view is sent, ms': undo.ms,
    'Undo and the next move, ms': undo.ms + next.ms,
    'Longest event-loop delay, ms': Math.max(load.blockedMs, undo.blockedMs, next.blockedMs),
  }),
);
