/** Returns a Node.js option that sets the clock of a process to the start of 2020. */
export function clockInThePast(): string {
  const offsetMs = Date.UTC(2020, 0, 1) - Date.now();
  const code = `const { now } = Date; Date.now = () => now() + ${offsetMs};
    Object.defineProperty(performance, 'timeOrigin', { value: performance.timeOrigin + ${offsetMs} });`;
  return `--import=data:text/javascript,${encodeURIComponent(code)}`;
}
