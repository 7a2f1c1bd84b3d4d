import { expect, test } from 'vitest';
import { takeToken } from '../../../../src/renderer/transport/websocket-bridge.ts';

test('with blocked site data, the token leaves the address and lasts until a reload', () => {
  const location = { href: 'http://127.0.0.1:7080/?token=secret#part' };
  const page = {
    location,
    history: { replaceState: (_state, _title, url) => Object.assign(location, { href: url.href }) },
    get sessionStorage() {
      throw new DOMException('Access is denied.', 'SecurityError');
    },
  };
  expect(takeToken(page)).toBe('secret');
  expect(location.href).toBe('http://127.0.0.1:7080/#part');
  expect(takeToken(page)).toBeNull();
});
