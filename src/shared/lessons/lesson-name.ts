/** Returns the name of the lesson in a file, such as `week-3` for week-3.lesson.yaml. Work belongs to that name. */
export function lessonNameOf(fileName: string): string {
  return fileName.replace(/(\.lesson)?\.ya?ml$/i, '');
}
