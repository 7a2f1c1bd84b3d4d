// Generates the temporary certificates of the TLS benchmark with the openssl command.
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The paths of the PEM files that all processes of a store share. */
export interface Certificates {
  ca: string;
  cert: string;
  key: string;
}

const CONFIGURATION = `[req]
distinguished_name = name
[name]
[authority]
basicConstraints = critical, CA:TRUE
keyUsage = critical, keyCertSign
[server]
subjectAltName = IP:127.0.0.1
extendedKeyUsage = serverAuth, clientAuth
`;
const REQUEST = 'req -config openssl.cnf -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256';
const COMMANDS = [
  `${REQUEST} -x509 -days 1 -extensions authority -subj /CN=authority -keyout ca.key -out ca.crt`,
  `${REQUEST} -subj /CN=server -keyout server.key -out server.csr`,
  'x509 -req -in server.csr -CA ca.crt -CAkey ca.key -set_serial 1 -days 1 -extfile openssl.cnf -extensions server -out server.crt',
];

/** Writes an authority and a certificate for 127.0.0.1 to `directory`. Rejects if openssl is missing or fails. */
export async function generateCertificates(directory: string): Promise<Certificates> {
  await writeFile(join(directory, 'openssl.cnf'), CONFIGURATION);
  for (const command of COMMANDS) {
    await promisify(execFile)('openssl', command.split(' '), { cwd: directory }).catch(
      (error: NodeJS.ErrnoException) => {
        throw error.code === 'ENOENT' ? new Error('openssl was not found. Install it and retry') : error;
      },
    );
  }
  return {
    ca: join(directory, 'ca.crt'),
    cert: join(directory, 'server.crt'),
    key: join(directory, 'server.key'),
  };
}
