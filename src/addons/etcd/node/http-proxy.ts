// Passes HTTP on to etcd, but nothing that a web page sends: etcd would carry it out, and only keep the answer from the page.
import { createServer, type IncomingHttpHeaders, request as sendRequest } from 'node:http';
import { connect, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { serveHttp } from '../../../../engine/node/server/client-server.ts';
import { isLocalhostOrAddress } from '../../../../engine/node/server/http-endpoints.ts';
import type { ByteStream } from '../../../../engine/platform/byte-stream.ts';

/** How connections of gRPC begin. No web page can make a browser begin so. */
const HTTP2 = 'PRI * HTTP/2';

interface Etcd {
  host: string;
  port: number;
  /** It answers only to this one. */
  hostName: string;
}

/** Returns a function that takes over the stream of a client whose first line has come. */
export function createHttpProxy({ hostName, ...etcd }: Etcd): (stream: ByteStream) => void {
  // Without time limits, as etcd itself: a watch is one request.
  const server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (request, response) => {
    const { method, url: path } = request;
    if (isFromPage(request.headers)) {
      response.writeHead(403).end('requests from web pages are not allowed on this port\n');
      return;
    }
    const headers = { ...request.headers, host: hostName };
    const passedOn = sendRequest({ ...etcd, method, path, headers }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers);
      pipeline(answer, response, () => {});
    });
    passedOn.on('error', () => response.destroy());
    response.on('close', () => passedOn.destroy());
    request.pipe(passedOn);
  });
  const serve = serveHttp(server);
  return (stream) => {
    const client = stream as Socket;
    const first: Buffer = client.read() ?? Buffer.alloc(0);
    client.unshift(first);
    if (first.toString('latin1').trimStart().startsWith(HTTP2)) passOn(client, etcd);
    else serve(client);
  };
}

function isFromPage({ host, origin, 'sec-fetch-site': site = 'none' }: IncomingHttpHeaders): boolean {
  // `none`: a person has typed the address.
  return origin !== undefined || site !== 'none' || !isLocalhostOrAddress(host);
}

function passOn(client: Socket, where: { host: string; port: number }): void {
  const etcd = connect({ ...where, noDelay: true });
  etcd.on('error', () => client.destroy());
  client.on('error', () => etcd.destroy());
  client.on('close', () => etcd.destroy());
  client.pipe(etcd).pipe(client);
}
