// The argument of the node program's task --corrupt-record.
import * as z from 'zod';

const requestSchema = z.strictObject({
  folder: z.string().min(1),
  index: z.number().int().min(1).optional(),
  seed: z.number().int(),
  /** Also selects among the entries that recovery does not need, as stored sandbox lines expect. */
  anyEntry: z.boolean().optional(),
});

/** Without `index`, `seed` selects the entry. */
export type CorruptionRequest = z.infer<typeof requestSchema>;

/** `covered`: a snapshot replaces the damaged batch. `torn`: a legacy sandbox will discard it as a torn write. */
export type DamageOutlook = 'covered' | 'torn';

export const NO_LOG_TO_CORRUPT = 'the node has no log until it is restarted';

export function parseCorruptionRequest(json: string): CorruptionRequest {
  return requestSchema.parse(JSON.parse(json));
}
