// Reports the texts of a lesson that YAML reads differently than their author intended.
import type { Scalar } from 'yaml';
import { LESSON_FIELDS, STEP_FIELDS } from './lesson-fields.ts';
import {
  commentAfter,
  hasOpenCurlyQuote,
  isFolded,
  lostFirstWord,
  splitAtComma,
  swallowedKeys,
} from './yaml-pitfalls.ts';

type Place = Pick<Scalar, 'range'>;

export interface CheckedFile {
  source: string;
  warnAt(place: Place | undefined, message: string): void;
  refuse(place: Place, message: string): never;
}

export function checkCommas(items: readonly Scalar[], field: 'options' | 'hints', file: CheckedFile): void {
  const curly = items.find(hasOpenCurlyQuote);
  const split = splitAtComma(items, file.source);
  if (curly !== undefined) {
    const message = `an item of "${field}" opens a curly quote and does not close it, because a comma ends the item. Use straight quotes (")`;
    if (field === 'options') file.refuse(curly, message);
    file.warnAt(curly, message);
  } else if (split !== null)
    file.warnAt(
      items[0],
      `YAML splits "${split}" at the comma, so "${field}" has ${items.length} items. Put quotes around each item`,
    );
}

export function checkLostText(node: Scalar, field: string, file: CheckedFile): void {
  const isProse = !['do', 'solution', 'expect', 'show', 'rule'].includes(field);
  const warn = (message: string): void => file.warnAt(node, message);
  for (const { key, offset } of swallowedKeys(node, file.source, [...STEP_FIELDS, ...LESSON_FIELDS]))
    file.warnAt(
      { range: [offset, offset, offset] },
      `"${key}:" is part of the text of "${field}" and has no effect. If it is a key, indent it less; otherwise break the line elsewhere`,
    );
  const lost = isProse ? lostFirstWord(node) : null;
  if (lost !== null)
    file.refuse(node, `YAML drops "${lost}" from "${field}". Put quotes around text that starts with ! or &`);
  const comment = commentAfter(node, file.source);
  if (comment !== null && (isProse || /^#\S/.test(comment)))
    warn(`"${comment}" is a YAML comment and not part of "${field}". Put quotes around the text to keep it`);
  if (!isProse && isFolded(node, file.source))
    warn(`YAML joins the lines of "${field}" into one. Write "${field}: |" or a list to keep them separate`);
}
