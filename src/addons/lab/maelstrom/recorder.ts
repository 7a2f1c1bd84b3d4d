// Timestamps observations, translates them into recording lines and writes the recording.

import type { TapeHeader, TapeLine } from '../../../analysis/model/recording-line.ts';
import { wallClockMs } from '../../../cluster/local/wall-clock.ts';
import type { FieldOverride } from '../inference/field-overrides.ts';
import type { Observation } from '../inference/observation.ts';
import { type Interpretation, LiveTranslator } from '../inference/translate.ts';
import { BoundedFile } from './bounded-file.ts';
import type { Report, Untimed } from './types.ts';

interface RecorderOptions {
  path: string;
  header: TapeHeader;
  bytesMax: number;
  overrides: readonly FieldOverride[] | undefined;
  report: Report;
  onLine(line: TapeLine): void;
}

export class Recorder {
  readonly #file: BoundedFile;
  readonly #translator: LiveTranslator;
  readonly #onLine: (line: TapeLine) => void;
  readonly #startedAt: number;
  #isClosed = false;

  constructor({ path, header, bytesMax, overrides, report, onLine }: RecorderOptions) {
    this.#translator = new LiveTranslator(overrides);
    this.#onLine = onLine;
    this.#startedAt = header.startedAt;
    this.#file = new BoundedFile(path, bytesMax, (error) =>
      report(
        'recordingEnded',
        error === null
          ? `The recording reached its limit of ${Math.ceil(bytesMax / 2 ** 20)} MiB and ends there. Use a shorter run or a lower --rate, or look for nodes that exchange messages in a loop.`
          : `Cannot write ${path}: ${error.message}. The recording ends there. Free some disk space and run the command again.`,
      ),
    );
    this.#write(header);
  }

  get interpretation(): Interpretation {
    return this.#translator.interpretation;
  }

  /** Returns the lines that the observation produced. */
  readonly observe = (observation: Untimed): readonly TapeLine[] => {
    if (this.#isClosed) return [];
    const t = Math.round((wallClockMs() - this.#startedAt) * 1000) / 1000;
    const lines = this.#translator.translate({ ...observation, t } as Observation);
    for (const line of lines) this.#write(line);
    for (const line of lines) this.#onLine(line);
    return lines;
  };

  close(): void {
    this.#isClosed = true;
    this.#file.close();
  }

  #write(line: object): void {
    this.#file.append(Buffer.from(`${JSON.stringify(line)}\n`));
  }
}
