// What the next launch needs to report a data loss: an undismissed loss, and the entry that its first leader must have.
import { z } from 'zod';

const schema = z.object({
  clusterId: z.string(),
  committed: z.object({ index: z.number(), term: z.number().optional() }).nullable(),
  dataLoss: z
    .object({
      at: z.number(),
      writes: z.object({ lost: z.number(), acknowledged: z.number() }).nullable(),
      finding: z.string().nullable(),
    })
    .optional(),
});

export type StoredLoss = z.infer<typeof schema>;

/** Returns null if the text is absent or damaged. */
export function parseStoredLoss(text: string | null): StoredLoss | null {
  try {
    return schema.parse(JSON.parse(text ?? ''));
  } catch {
    return null;
  }
}
