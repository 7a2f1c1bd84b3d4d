// Writes the recording of a rehearsal, as a tape and as an HTML page. Of several runs it keeps the last that failed, or else the last.

import { writePrivateFile } from '../../cluster/local/private-file.ts';
import { writeTextPage } from '../recordings/tape-page.ts';

export interface RehearsalFilesOptions {
  recording?: string | undefined;
  report?: string | undefined;
  /** The folder of the built window. */
  rendererDir: string;
}

export class RehearsalFiles {
  readonly #options: RehearsalFilesOptions;
  #hasFailure = false;

  constructor(options: RehearsalFilesOptions) {
    this.#options = options;
  }

  /** Whether a run that ended so would be written. */
  wants(held: boolean): boolean {
    const { recording, report } = this.#options;
    return (recording !== undefined || report !== undefined) && !(held && this.#hasFailure);
  }

  async write(text: string, held: boolean): Promise<void> {
    if (!this.wants(held)) return;
    const { recording, report, rendererDir } = this.#options;
    this.#hasFailure ||= !held;
    if (recording !== undefined) await writePrivateFile(recording, text);
    if (report === undefined) return;
    await writeTextPage([text], { file: 'rehearsal.tape.jsonl', rendererDir, output: report });
  }
}
