// Verifies a node's certificate as a peer with the same CA file would, by a mutual TLS handshake in memory.
import { Duplex } from 'node:stream';
import type { SecureContext, SecureContextOptions, TLSSocket } from 'node:tls';
import { libraryReason } from '../../client/tls/tls-failure.ts';

/**
 * Returns the TLS library's error codes for the certificate as a server's and as a client's, or the reason why the
 * handshake failed. The library reports only the last error for each role. Host names are not checked.
 */
export async function verifyBySelfHandshake(
  options: SecureContextOptions,
  secureContext: SecureContext,
): Promise<string[]> {
  const tls = process.getBuiltinModule('node:tls');
  const clientEnd: Duplex = streamTo(() => serverEnd);
  const serverEnd: Duplex = streamTo(() => clientEnd);
  try {
    // Neither side rejects the other, so that both results can be read.
    const sockets = await Promise.all([
      new Promise<TLSSocket>((resolve, reject) => {
        tls
          .createServer({ ...options, requestCert: true, rejectUnauthorized: false })
          .on('secureConnection', (socket) => resolve(socket.on('error', reject)))
          .on('tlsClientError', reject)
          .emit('connection', serverEnd);
      }),
      new Promise<TLSSocket>((resolve, reject) => {
        const socket = tls.connect({
          socket: clientEnd,
          secureContext,
          rejectUnauthorized: false,
          checkServerIdentity: () => undefined,
        });
        socket.on('secureConnect', () => resolve(socket)).on('error', reject);
      }),
    ]);
    return [
      ...new Set(sockets.flatMap((socket) => (socket.authorized ? [] : String(socket.authorizationError)))),
    ];
  } catch (error) {
    return [libraryReason(error as Error)];
  } finally {
    clientEnd.destroy();
    serverEnd.destroy();
  }
}

function streamTo(otherEnd: () => Duplex): Duplex {
  return new Duplex({
    read() {},
    write(chunk: Buffer, _encoding, done) {
      // A synchronous delivery would reenter the TLS library.
      void Promise.resolve().then(() => {
        otherEnd().push(chunk);
        done();
      });
    },
  });
}
