import { expect, test } from 'vitest';
import {
  PLAYGROUND_DATA_TAG,
  parsePlaygroundData,
  playgroundPage,
} from '../../../src/shared/playground-page.ts';

const FILES = {
  'playground.json': '{"worker":"","recordings":{}}',
  'index.html': `<meta charset="utf-8"><script src="./a.js"></script><link rel="stylesheet" href="./a.css">
    <link rel="icon" href="./a.svg"><div id="root"></div>`,
};

test('the source of a handout does not show its conditions, and the page reads them', async () => {
  const lessons = [
    { name: 'open', text: 'expect: n1 leads' },
    { name: 'handout', text: 'goal: Wähle 一\nexpect: n2 leads', solutions: false },
  ];
  const page = await playgroundPage(async (name) => FILES[name] ?? '', { lessons });
  expect(page).not.toContain('n2 leads');
  const [json] = page.split(PLAYGROUND_DATA_TAG)[1].split('</script>');
  expect(parsePlaygroundData(json).lessons).toEqual(lessons);
});
