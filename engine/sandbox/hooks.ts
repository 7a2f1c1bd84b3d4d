// The functions that the patches call. The build makes each export a global name of the sandbox bundle.
export { openSandboxDisk } from './sandbox-disk.ts';
export { isRuleOn } from './switches.ts';
export { reportViolation, reportViolationsTo } from './violations.ts';
