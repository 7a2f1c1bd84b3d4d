// The globals that the pure folders may use: Node.js, Electron and browsers have them, and their results depend on their
// arguments alone.

declare class TextEncoder {
  encode(input?: string): Uint8Array;
}

declare class TextDecoder {
  constructor(label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean });
  decode(input?: Uint8Array, options?: { stream?: boolean }): string;
}

/** ES2024: Node.js 20, Electron and browsers have it. */
interface String {
  /** False when a surrogate stands alone. */
  isWellFormed(): boolean;
}

/** Byte string to base64. */
declare function btoa(data: string): string;
/** Base64 to byte string; forgiving about padding and white space, throws on other characters. */
declare function atob(data: string): string;
