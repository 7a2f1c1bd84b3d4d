// An answer to a question of a lesson.

/** The number of an option, from 1. A question with several right answers has a list of them. */
export type Choice = number | readonly number[];

/** Returns the numbers of the chosen options in ascending order. */
export function optionsOf(choice: Choice | null | undefined): number[] {
  return [...new Set([choice ?? []].flat())].sort((a, b) => a - b);
}

/** Returns whether exactly the right options were chosen. */
export function isCorrectChoice(chosen: Choice | null, correct: Choice | undefined): boolean {
  return chosen !== null && optionsOf(chosen).join() === optionsOf(correct).join();
}

export function choiceText(choice: Choice, options: readonly string[]): string {
  return optionsOf(choice)
    .map((number) => options[number - 1])
    .join('; ');
}
