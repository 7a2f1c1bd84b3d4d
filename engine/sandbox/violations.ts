// Reports the conditions that would stop a production node.
const reported = new Set<string>();
let listener = (message: string): void => {
  throw new Error(message);
};

/** Until this is called, the node is still starting and a violation stops it. */
export function reportViolationsTo(report: (message: string) => void): void {
  listener = report;
}

/** Reports each message once. */
export function reportViolation(message: string): void {
  if (reported.has(message)) return;
  reported.add(message);
  listener(`${message}. A production node would stop here`);
}
