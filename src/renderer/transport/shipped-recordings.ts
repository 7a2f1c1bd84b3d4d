// The built-in recordings. They are files of the window itself, made by `npm run recordings`.
import { playgroundData } from './playground-data.ts';

export interface Shipped {
  name: string;
  title: string;
}

export const SHIPPED: readonly Shipped[] = [
  { name: 'failover', title: 'Leader failure under load' },
  { name: 'beside-etcd', title: 'Failover in Quorumlab and in etcd' },
  { name: 'cut-off', title: 'A partitioned leader rejoins' },
];

/** The menu opens a built-in recording under its title, and `recording html` and `recording open` under its name. */
export function isShippedName(text: string): boolean {
  return SHIPPED.some(({ name, title }) => text === name || text === title);
}

/** Rejects when it cannot be read. */
export async function fetchShipped({ name }: Shipped): Promise<File> {
  const file = `${name}.tape.jsonl.gz`;
  const embedded = playgroundData()?.recordings[file];
  const response = await fetch(
    embedded ? `data:application/gzip;base64,${embedded}` : `./recordings/${file}`,
  );
  if (!response.ok) throw new Error(`Could not load the recording (HTTP ${response.status}).`);
  return new File([await response.blob()], file);
}
