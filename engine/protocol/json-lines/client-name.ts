// The name that a client gives its connections. Every such name is also valid in Redis's CLIENT SETNAME.

export const CLIENT_NAME_RULE = '1 to 64 printable ASCII characters without spaces';

export function isClientName(value: unknown): value is string {
  return typeof value === 'string' && /^[!-~]{1,64}$/.test(value);
}
