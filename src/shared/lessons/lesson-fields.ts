// The keys of a lesson file.
export const LESSON_FIELDS = [
  'title',
  'about',
  'format',
  'nodes',
  'pace',
  'timeouts',
  'labels',
  'loses',
  'sandbox',
  'isolated',
  'earlier-checksums',
  'solutions',
  'conditions',
  'steps',
];
export const QUESTION_FIELDS = ['options', 'multiple', 'answer', 'because'];
export const CHALLENGE_FIELDS = ['rule', 'allow', 'hints', 'solution'];
export const STEP_FIELDS = [
  'show',
  'introduce',
  'say',
  'ask',
  ...QUESTION_FIELDS,
  'do',
  'period',
  'hidden',
  'background',
  'pending',
  'goal',
  ...CHALLENGE_FIELDS,
  'expect',
  'happened',
  'history',
];
