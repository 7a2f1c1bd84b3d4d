/** Returns undefined if the text is not JSON. The type of the result is not checked. */
export function parseJson<Value = unknown>(text: string): Value | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
