// A fault of a client's link as it is requested and recorded.
import type { ClientFault } from '../../../engine/protocol/control/client-fault.ts';

/** Selects a request. It holds nothing of the struck request, so it may be recorded. */
export interface RequestSelection {
  /** The name of the client. The default is any client but the app. */
  client?: string | undefined;
  /** `client` names another program and was not typed, so a saved recording has it only on request. */
  isClientPrivate?: true | undefined;
  key?: string | undefined;
  prefix?: string | undefined;
  /** The position of the request among the selected ones. Default: 1. */
  nth?: number | undefined;
}

export interface ClientFaultRequest extends RequestSelection {
  fault: ClientFault;
}
