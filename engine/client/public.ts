// What `import … from 'quorumlab'` offers: the client library. Inside the project, files are imported directly.
// biome-ignore-all lint/performance/noBarrelFile: users of the package need one file to import from.

export { JsonDecimal } from '../protocol/bytes/json-decimal.ts';
export { JsonText } from '../protocol/bytes/json-text.ts';
export type { Outcome, ReplyItem } from '../protocol/json-lines/client.ts';
export type {
  ExpiryOptions,
  SetOptions,
  TransactionCondition,
  TransactionOperation,
  TransactionRequest,
} from '../protocol/json-lines/client-operation.ts';
export type { TransactionResult } from '../protocol/json-lines/client-result.ts';
export type { ClientKey, ClientValue, ReplyValue } from '../protocol/json-lines/client-value.ts';
export type { CallOptions, Receipt } from './call.ts';
export type { BackupPage, BulkItem, Client } from './client.ts';
export { createClient } from './client.ts';
export type { ClientErrorCode, WriteSession } from './client-error.ts';
export { ClientError } from './client-error.ts';
export type { MemberList, MemberPlace, Members } from './members.ts';
export type { ClientOptions, ReadOptions, ScanOptions, WriteOptions } from './options.ts';
export type { TlsOptions } from './tls/tls-options.ts';
export type { Watch, WatchEvent, WatchOptions } from './watch.ts';
