import { EventEmitter } from 'node:events';
import { expect, test, vi } from 'vitest';
import { extendSearchPath } from '../../../src/main/search-path.ts';
import { fitToWorkArea, showWhenLoaded, windowSizes } from '../../../src/main/show-window.ts';
import { imitatePlatform } from '../../support/imitate-platform.ts';

test.each(['ready-to-show', 'did-finish-load', 'did-fail-load', 'render-process-gone'])(
  '%s alone shows and maximizes the window, once',
  (event) => {
    const webContents = new EventEmitter();
    const window = Object.assign(new EventEmitter(), {
      webContents,
      show: vi.fn(),
      maximize: vi.fn(),
      isDestroyed: () => false,
    });
    showWhenLoaded(window as never, { isMaximized: true });
    expect(window.maximize).not.toHaveBeenCalled();
    expect(window.show).not.toHaveBeenCalled();
    (event === 'ready-to-show' ? window : webContents).emit(event);
    expect(window.show).toHaveBeenCalledOnce();
    window.emit('ready-to-show');
    webContents.emit('did-finish-load');
    expect(window.show).toHaveBeenCalledOnce();
    expect(window.maximize).toHaveBeenCalledOnce();
  },
);

test('the window fits a scaled laptop display', () => {
  const usual = { width: 1440, height: 900, minWidth: 1100, minHeight: 700 };
  expect(windowSizes({ width: 1280, height: 672 })).toEqual({
    width: 1280,
    height: 672,
    minWidth: 1100,
    minHeight: 672,
  });
  expect(windowSizes({ width: 1920, height: 1200 })).toEqual(usual);
  expect(windowSizes({ width: 0, height: 0 })).toEqual(usual);
});

test.each([
  ['darwin', '/usr/local/bin:/usr/bin:/opt/homebrew/bin'],
  ['linux', '/usr/local/bin:/usr/bin'],
] as const)('the PATH on %s becomes %s', (platform, expected) => {
  imitatePlatform(platform);
  const env = { PATH: '/usr/local/bin:/usr/bin' };
  extendSearchPath(env);
  expect(env.PATH).toBe(expected);
});

test('saved bounds are kept if they fit, and otherwise moved and resized into the work area', () => {
  const area = { x: -1366, y: 24, width: 1366, height: 744 };
  const inside = { x: -1300, y: 30, width: 1200, height: 720 };
  expect(fitToWorkArea(inside, area)).toMatchObject(inside);
  expect(fitToWorkArea({ x: -10, y: 20, width: 2400, height: 1300 }, area)).toMatchObject(area);
  const small = { x: -10, y: -500, width: 5, height: 5 };
  expect(fitToWorkArea(small, area)).toMatchObject({ x: -1100, y: 24, width: 1100, height: 700 });
  expect(fitToWorkArea(inside, { x: 0, y: 0, width: 0, height: 0 })).toMatchObject({ width: 1440 });
});
