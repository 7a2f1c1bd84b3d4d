// Validates the commands that the window's controls send. Key commands and queries arrive only as console lines.

import * as z from 'zod';
import type { ConsoleCommand } from './command.ts';
import type { Variant } from './commands/definition.ts';
import { FIELD_SCHEMAS } from './commands/field-schemas.ts';
import { VARIANTS } from './commands.ts';

function schemaOf({ type, schema, checks = [] }: Variant<unknown>): z.ZodObject {
  return checks.reduce(
    (checked, { holds, message }) => checked.refine(holds, message),
    z.strictObject({ type: z.literal(type), ...schema?.(FIELD_SCHEMAS) }),
  );
}

/** Built at its first use, because the launch does not need it. */
export const commandSchema = z.lazy((): z.ZodType => {
  const changes = [...VARIANTS.values()].filter(({ traits }) => !traits.readsOnly);
  return z.discriminatedUnion('type', changes.map(schemaOf) as [z.ZodObject]);
}) as z.ZodType<ConsoleCommand>;
