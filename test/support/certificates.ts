// Issues X.509 certificates for tests, without the openssl command.
import { generateKeyPairSync, type KeyObject, sign, X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const DAY_MS = 86_400_000;

/** Encodes a DER value. A string is hexadecimal. */
function der(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const body = Buffer.concat(
    parts.map((part) => (typeof part === 'string' ? Buffer.from(part, 'hex') : part)),
  );
  const { length } = body;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), body]);
}

const sequence = (...parts: (Buffer | string)[]) => der(0x30, ...parts);
const extension = (id: string, value: Buffer) => sequence(der(0x06, id), der(0x04, value));
const organization = (name: string) =>
  sequence(der(0x31, sequence(der(0x06, '55040a'), der(0x0c, Buffer.from(name)))));
const time = (days: number) =>
  der(0x17, Buffer.from(new Date(Date.now() + days * DAY_MS).toISOString().replace(/^..|[-:T]|\.\d+/g, '')));

const ECDSA_WITH_SHA256 = sequence(der(0x06, '2a8648ce3d040302'));
const IS_CA = extension('551d13', sequence(der(0x01, 'ff')));
const FOR_LOOPBACK = extension('551d11', sequence(der(0x87, '7f000001')));
const FOR_LOCALHOST = extension(
  '551d11',
  sequence(der(0x87, '7f000001'), der(0x82, Buffer.from('localhost'))),
);
const FOR_IPV6_LOOPBACK = extension('551d11', sequence(der(0x87, '1'.padStart(32, '0'))));
const FOR_ANOTHER_HOST = extension('551d11', sequence(der(0x82, Buffer.from('etcd.example'))));
const ONLY_FOR_SERVERS = extension('551d25', sequence(der(0x06, '2b06010505070301')));
const ONLY_FOR_CLIENTS = extension('551d25', sequence(der(0x06, '2b06010505070302')));

interface Party {
  name: string;
  publicKey: KeyObject;
  privateKey: KeyObject;
}

const party = (name: string): Party => ({ name, ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) });

function issue(subject: Party, issuer: Party, extensions: Buffer[], [from, to] = [-1, 1]): string {
  const content = sequence(
    der(0xa0, der(0x02, '02')),
    der(0x02, '01'),
    ECDSA_WITH_SHA256,
    organization(issuer.name),
    sequence(time(from), time(to)),
    organization(subject.name),
    subject.publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions)),
  );
  const signature = der(0x03, '00', sign('sha256', content, issuer.privateKey));
  return new X509Certificate(sequence(content, ECDSA_WITH_SHA256, signature)).toString();
}

/** Writes PEM files and returns their paths. `key` belongs to every certificate except `ed25519` and those of the CAs. */
export function writeCertificates(directory: string) {
  const [ca, otherCa, holder] = [party('ca'), party('other ca'), party('etcd')];
  const pem = (key: KeyObject) => key.export({ type: 'pkcs8', format: 'pem' });
  const write = (name: string, content: string | Buffer) => {
    const path = join(directory, `${name}.pem`);
    writeFileSync(path, content);
    return path;
  };
  const ed25519 = { name: 'ed25519', ...generateKeyPairSync('ed25519') };
  const issuer = party('issuer');
  const leaf = issue(holder, issuer, [FOR_LOOPBACK], [-1, 30]);
  const intermediate = issue(issuer, ca, [IS_CA], [-1, 10]);
  return {
    ca: write('ca', issue(ca, ca, [IS_CA], [-1, 365])),
    expiredCa: write('expired-ca', issue(ca, ca, [IS_CA], [-2, -1])),
    intermediate: write('intermediate', intermediate),
    /** A leaf for 30 days, followed by its intermediate for 10 days. */
    chain: write('chain', leaf + intermediate),
    wrongIssuer: write('wrong-issuer', leaf + issue(party('previous'), ca, [IS_CA])),
    expiredIssuer: write('expired-issuer', leaf + issue(issuer, ca, [IS_CA], [-2, -1])),
    serverOnlyIssuer: write('server-only-issuer', leaf + issue(issuer, ca, [IS_CA, ONLY_FOR_SERVERS])),
    clientOnly: write('client-only', issue(holder, ca, [FOR_LOOPBACK, ONLY_FOR_CLIENTS])),
    otherCa: write('other-ca', issue(otherCa, otherCa, [IS_CA])),
    valid: write('valid', issue(holder, ca, [FOR_LOOPBACK])),
    /** Valid for 30 days instead of one, and also for the name localhost. */
    renewed: write('renewed', issue(holder, ca, [FOR_LOCALHOST], [-1, 30])),
    expired: write('expired', issue(holder, ca, [FOR_LOOPBACK], [-2, -1])),
    future: write('future', issue(holder, ca, [FOR_LOOPBACK], [1, 2])),
    ipv6: write('ipv6', issue(holder, ca, [FOR_IPV6_LOOPBACK])),
    otherHost: write('other-host', issue(holder, ca, [FOR_ANOTHER_HOST])),
    fromOtherCa: write('from-other-ca', issue(holder, otherCa, [FOR_LOOPBACK])),
    serverOnly: write('server-only', issue(holder, ca, [FOR_LOOPBACK, ONLY_FOR_SERVERS])),
    key: write('key', pem(holder.privateKey)),
    otherKey: write('other-key', pem(otherCa.privateKey)),
    /** The certificate of `otherTypeOfKey`. */
    ed25519: write('ed25519', issue(ed25519, ca, [FOR_LOOPBACK])),
    otherTypeOfKey: write('ed25519-key', pem(ed25519.privateKey)),
  };
}
