// The header row of a table of figures.

/** The first `textColumns` columns are left-aligned. */
export function TableHead({
  columns,
  textColumns = 1,
}: {
  columns: readonly string[];
  textColumns?: number;
}) {
  return (
    <thead>
      <tr className="text-small text-faint">
        {columns.map((column, at) => (
          <th key={column} scope="col" className={`font-normal ${at < textColumns ? 'text-left' : ''}`}>
            {column}
          </th>
        ))}
      </tr>
    </thead>
  );
}
