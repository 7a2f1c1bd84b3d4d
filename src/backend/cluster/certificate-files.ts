// Reads a client's certificate files with the shared text reader.

import { createReadStream } from 'node:fs';
import { text } from 'node:stream/consumers';
import { readTlsFiles, TlsFileError, type TlsFiles } from '../../../engine/client/tls/tls-files.ts';
import { TEXT_FORMATS } from '../../shared/text/formats.ts';
import { EncodingError } from '../../shared/text/read-text.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { readText } from '../read-lines.ts';

/** Returns the contents. Rejects with a UsageError if a file is unusable. */
export function readCertificateFiles(paths: TlsFiles): Promise<TlsFiles> {
  return readTlsFiles(paths, readPemText).catch(rethrowFileError);
}

/** Throws the error again, a TlsFileError as a UsageError. */
export function rethrowFileError(error: Error): never {
  throw error instanceof TlsFileError ? new UsageError(error.message) : error;
}

export function readPemText(path: string): Promise<string> {
  return readText(createReadStream(path), 'document').catch((error: Error) => {
    if (!(error instanceof EncodingError)) throw error;
    // PEM blocks are ASCII, and the comments between them may use any encoding.
    return text(createReadStream(path, { end: TEXT_FORMATS.document.bytesMax }));
  });
}
