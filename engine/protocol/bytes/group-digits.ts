/** Formats a number as `12,345`. Integers avoid Intl, whose first use loads locale data and delays the launch. */
export function groupDigits(value: number): string {
  return Number.isSafeInteger(value)
    ? String(value).replace(/\B(?=(\d{3})+$)/g, ',')
    : value.toLocaleString('en-US');
}
