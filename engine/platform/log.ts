/** Where a node writes messages for people. A pino logger is one. */
export interface Logger {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

export const SILENT_LOG: Logger = { info: () => {}, warn: () => {} };
