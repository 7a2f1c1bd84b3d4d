/** Node IDs and message types are map keys that differ from run to run. */
const MAP_KEY = /^[0-9A-Z]/;

/** Lists the fields of a JSON value as paths, such as `.nodes[].id`. */
export function fieldPaths(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldPaths(item, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    const fieldPath = `${path}.${MAP_KEY.test(name) ? '<key>' : name}`;
    return [fieldPath, ...fieldPaths(field, fieldPath)];
  });
}
