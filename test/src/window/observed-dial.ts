// Reports the replies on the app's connections to the bounds of its outages.
import type { Dial } from '../../../engine/client/dial.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import type { OutageBounds } from './outage-bounds.ts';

/** Matches the reply to a committed write in the JSON protocol. */
const ACKNOWLEDGEMENT = /"status":"ok".*"term":\d+,"revision":\d+}$/;
const SESSION_OPENED = /^\{"status":"ok","session":/;

/** Wraps `dial`. A node replies to the requests of one connection in their order. */
export function observedDial(dial: Dial, bounds: () => OutageBounds, reportsSessions: boolean): Dial {
  return (address, listener) => {
    const requests: { line: string; at: number }[] = [];
    const connection = dial(address, {
      ...listener,
      received: (bytes) => {
        for (const reply of linesOf(new TextDecoder().decode(bytes))) {
          const request = requests.shift();
          if (ACKNOWLEDGEMENT.test(reply)) bounds().acknowledged(writerOf(request?.line ?? ''), request?.at);
          if (reportsSessions && SESSION_OPENED.test(reply)) bounds().sessionOpened();
        }
        listener.received(bytes);
      },
    });
    const write = connection.write.bind(connection);
    connection.write = (text) => {
      for (const line of linesOf(text)) requests.push({ line, at: wallClockMs() });
      write(text);
    };
    return connection;
  };
}

function writerOf(request: string) {
  if (request.includes('"key":"quorumlab:load:')) return 'load';
  return request.includes('"key":"typed"') ? 'console' : 'other';
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '');
}
