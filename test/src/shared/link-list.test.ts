// The links of a class, as teachers collect them, each with its label.
import { expect, test } from 'vitest';
import { encodeWork } from '../../../src/shared/lessons/work-format.ts';
import { parseFragment } from '../../../src/shared/link-format.ts';
import { listLinks } from '../../../src/shared/link-list.ts';

const work = (id) => encodeWork({ version: 'v', lesson: 'quiz', id, current: [], revisions: [] });
const [ann, bob] = [1, 2].map(
  (id) => `https://example.org/raft/page.html#lesson=quiz&step=3&work=${work(id)}`,
);
const wrapped = (text, separator, width = 37) =>
  text.replace(new RegExp(`.{${width}}`, 'g'), `$&${separator}`);

function read(text) {
  return listLinks(text).map(({ label, text: link }) => {
    try {
      return [label, [work(1), work(2)].indexOf(parseFragment(link).work) + 1];
    } catch {
      return [label, 'damaged'];
    }
  });
}

test.each([
  ['CSV', `name,link\r\nAnn Lee,${ann}\r\nZoë,${bob}\r\n`],
  ['quoted CSV with a later column', `"Ann Lee";"${ann}";"late"\n"Zoë";"${bob}";""`],
  ['a table', `| Ann Lee | ${ann} |\n| Zoë | ${bob} |`],
  ['lines of their own', `Ann Lee:\n${ann}\n\nZoë:\n${bob}`],
  ['one line', `Ann Lee ${ann} Zoë ${bob}`],
  ['a wrapped mail', `Ann Lee: ${wrapped(ann, '\n')}\nZoë: ${wrapped(bob, '\n', 5)}`],
  ['a quoted mail', `> Ann Lee: <${wrapped(ann, '\r\n> ')}>\r\n> Zoë: <${wrapped(bob, '\r\n> ')}>`],
  ['Markdown', `- [Ann Lee](${ann})\n- Zoë: [${bob}](${bob})`],
  [
    'HTML',
    `<li>Ann Lee <a href="${ann.replaceAll('&', '&amp;')}">${ann.slice(0, 60)}…</a></li><li>Zoë ${bob}`,
  ],
  ['bare fragments', `Ann Lee\tpage.html#${ann.split('#')[1]}\nZoë\t${work(2)}`],
])('%s', (_, text) => {
  const [first, second] = read(text.replace(`\t${work(2)}`, `\t#lesson=quiz&work=${work(2)}`));
  expect([first, second, listLinks(text).length]).toEqual([['Ann Lee', 1], ['Zoë', 2], 2]);
});

test.each(['Ann Lee (s123)', 'Ann Lee <a.lee@example.org>'])('the label "%s" is kept whole', (label) => {
  expect(read(`${label}: ${ann}`)).toEqual([[label, 1]]);
});

test('a repeated link is listed again', () => {
  expect(read(`Ann,${ann}\nEve,${ann}\n${ann}`)).toEqual([
    ['Ann', 1],
    ['Eve', 1],
    ['', 1],
  ]);
});

test('a link that is cut anywhere leaves the next label and link intact', () => {
  for (let end = ann.indexOf('&work') + 2; end < ann.length; end++)
    expect(read(`Ann,${ann.slice(0, end)}\nBob,${bob}`), ann.slice(0, end)).toEqual([
      ['Ann', 'damaged'],
      ['Bob', 2],
    ]);
});

test('a link without work leaves the next label intact', () => {
  expect(read(`Ann,page.html#lesson=quiz\nBob,${bob}`)).toEqual([
    ['Ann', 0],
    ['Bob', 2],
  ]);
});
