// Runs seeds on a patched engine in either harness, and reports violations in one form.
import { SafetyViolation, safetyRun } from '../../../../engine/raft/safety-run.ts';
import { importPatched, importPatchedCore, type Patch } from '../patched-engine.ts';
import type { CoreDetection, Detection, SimulatorDetection } from './mutation.ts';

export interface Report {
  checker: string;
  message: string;
}

/** Returns the first violation in the run of a seed, or null if there is none. */
export type RunSeed = (seed: number) => Promise<Report | null>;

export function loadHarness(patch: Patch, detection: Detection): Promise<RunSeed> {
  return detection.harness === 'core' ? loadCore(patch, detection) : loadSimulator(patch, detection);
}

export function isExpected(report: Report | null, { checker, message }: Detection): boolean {
  return report?.checker === checker && (message?.test(report.message) ?? checker !== 'assertion');
}

async function loadSimulator(patch: Patch, detection: SimulatorDetection): Promise<RunSeed> {
  const { theme, nodes, withoutCheckers } = detection;
  const { simulate, drawPlan } = await importPatched(patch);
  return async (seed) => (await simulate(drawPlan(seed, { theme, nodes }), { withoutCheckers })).violation;
}

async function loadCore(patch: Patch, { withChanges, withLeases }: CoreDetection): Promise<RunSeed> {
  const RaftClass = await importPatchedCore(patch);
  return async (seed) => {
    // A run blocks the event loop, and the test runner expects regular messages from its worker.
    await new Promise((done) => void setImmediate(done));
    try {
      safetyRun({ RaftClass, seed, withChanges, withLeases });
      return null;
    } catch (error) {
      return {
        checker: error instanceof SafetyViolation ? error.checker : 'assertion',
        message: String(error),
      };
    }
  };
}
