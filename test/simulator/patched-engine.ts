// The simulator with the engine below it as one file of plain JavaScript, with some words replaced: how planted bugs get in
// without a branch in production code. It runs twice as fast as within the test runner's own module system.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import type * as Plans from '../../engine/simulator/plan.ts';
import type * as Simulations from '../../engine/simulator/simulation.ts';
import type { SimulationOptions, SimulationResult } from '../../engine/simulator/simulation.ts';
import type { PlantedBug } from './planted-bugs.ts';

const ENGINE = resolve(import.meta.dirname, '../../engine');

export interface PatchedEngine {
  simulate(plan: Plans.SimulationPlan, options?: SimulationOptions): Promise<SimulationResult>;
  drawPlan: typeof Plans.drawPlan;
}

/** Promises that were kept go on before this resolves. */
function settle(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}

/** The sources that the bug changes, by their paths. */
function patch({ name, edits }: Pick<PlantedBug, 'name' | 'edits'>): Map<string, string> {
  const sources = new Map<string, string>();
  for (const { file, from, to } of edits) {
    const path = join(ENGINE, file);
    const source = sources.get(path) ?? readFileSync(path, 'utf8');
    const count = source.split(from).length - 1;
    if (count !== 1) throw new Error(`"${name}": ${count} times in engine/${file}: ${from}`);
    sources.set(
      path,
      source.replace(from, () => to),
    );
  }
  return sources;
}

/** Throws when a text is not there exactly once: the planted bug must follow the source. */
export async function importPatched(bug: Pick<PlantedBug, 'name' | 'edits'>): Promise<PatchedEngine> {
  const sources = patch(bug);
  // There the test runner leaves modules to Node.js, and Node.js finds zod, which would be half of each bundle.
  const outdir = mkdtempSync(join(ENGINE, '../node_modules/.quorumlab-planted-'));
  const planter: Plugin = {
    name: 'planted-bug',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = sources.get(path);
        return contents === undefined ? null : { contents, loader: 'ts' };
      });
    },
  };
  await build({
    entryPoints: [join(ENGINE, 'simulator/simulation.ts'), join(ENGINE, 'simulator/plan.ts')],
    ...{ outdir, bundle: true, splitting: true, format: 'esm', platform: 'node', target: 'node20' },
    ...{ outExtension: { '.js': '.mjs' }, logLevel: 'silent', external: ['zod'], plugins: [planter] },
  });
  const load = (file: string): Promise<unknown> => import(pathToFileURL(join(outdir, file)).href);
  const { simulate } = (await load('simulation.mjs')) as typeof Simulations;
  const { drawPlan } = (await load('plan.mjs')) as typeof Plans;
  rmSync(outdir, { recursive: true });
  return {
    simulate: async (plan, options) => {
      // Nothing else runs during a simulation, and the test runner wants to hear from its worker now and then.
      await new Promise((resolve) => void setImmediate(resolve));
      return await simulate(plan, settle, options);
    },
    drawPlan,
  };
}

let unpatched: Promise<PatchedEngine> | undefined;

/** The engine as it is. All tests of a worker share it, and so what has been compiled of it. */
export function importUnpatched(): Promise<PatchedEngine> {
  unpatched ??= importPatched({ name: 'nothing', edits: [] });
  return unpatched;
}
