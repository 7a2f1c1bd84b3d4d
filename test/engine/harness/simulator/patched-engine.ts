// The simulator with the engine below it as one bundle, with or without a planted bug.
import type * as Plans from '../../../../engine/harness/simulator/plan.ts';
import type * as Simulations from '../../../../engine/harness/simulator/simulation.ts';
import type { SimulationOptions, SimulationResult } from '../../../../engine/harness/simulator/simulation.ts';
import { importPatchedModules, type Patch } from '../../../support/patched-modules.ts';

export interface PatchedEngine {
  simulate(plan: Plans.SimulationPlan, options?: SimulationOptions): Promise<SimulationResult>;
  drawPlan: typeof Plans.drawPlan;
}

/** Promises that were kept go on before this resolves. */
function settle(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}

export async function importPatched(patch: Patch): Promise<PatchedEngine> {
  const modules = await importPatchedModules(
    ['harness/simulator/simulation.ts', 'harness/simulator/plan.ts'],
    patch,
  );
  const [{ simulate }, { drawPlan }] = modules as [typeof Simulations, typeof Plans];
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

/** The engine as it is. */
export function importUnpatched(): Promise<PatchedEngine> {
  unpatched ??= importPatched({ name: 'nothing', edits: [] });
  return unpatched;
}
