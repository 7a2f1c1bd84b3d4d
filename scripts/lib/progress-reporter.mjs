// A Vitest reporter that prints a dot for each passing file and an x for each failed test, then the failures and totals.
import { DotReporter } from 'vitest/node';

export default class ProgressReporter extends DotReporter {
  /** @override */
  onTestCaseReady() {}
  /** @override */
  onTestModuleCollected() {}
  /** @override @param {import('vitest/node').TestCase} test */
  onTestCaseResult(test) {
    if (test.result().state === 'failed') super.onTestCaseResult(test);
  }
  /** @override @param {import('vitest/node').TestModule} file */
  onTestModuleEnd(file) {
    super.onTestModuleEnd(file);
    if (file.ok()) process.stdout.write('·');
  }
}
