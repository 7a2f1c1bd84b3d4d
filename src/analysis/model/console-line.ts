// The lines that the console prints.

/** `tone` decides how the line is drawn. */
export interface ConsoleLine {
  tone: 'value' | 'ok' | 'error' | 'note' | 'table';
  text: string;
}
