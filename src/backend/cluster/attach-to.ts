// Attaches to a running cluster, and reads its certificate files with the shared text reader.

import type { AttachRequest } from '../../analysis/model/attach-request.ts';
import type { Attached } from '../../cluster/attach/attached.ts';
import { openAttached } from '../../cluster/attach/open-attached.ts';
import { readPemText, rethrowFileError } from './certificate-files.ts';

/** Like `openAttached`, but rejects with a UsageError if a certificate or key file is unusable. */
export function attachTo(target: AttachRequest): Promise<Attached> {
  return openAttached(target, readPemText).catch(rethrowFileError);
}
