// The errors are those of Node.js 20 (OpenSSL) and Electron 33 (BoringSSL) with etcd 3.4.23 and 3.5.16.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { classifyFailure } from '../../../../../src/addons/etcd/node/connection-errors.ts';
import { writeCertificates } from '../../../../support/certificates.ts';

const directory = mkdtempSync(join(tmpdir(), 'quorumlab-tls-'));
const files = writeCertificates(directory);
afterAll(() => rmSync(directory, { recursive: true }));

const openSsl = (number: string, reason: string) =>
  `805CCC05157F0000:error:0A000${number}:SSL routines:ssl3_read_bytes:${reason}:../deps/openssl/openssl/ssl/record/rec_layer_s3.c:1605:`;
const boringSsl = (number: string, reason: string) =>
  `9655086941056:error:10000${number}:SSL routines:OPENSSL_internal:${reason}:../../third_party/boringssl/src/ssl/tls_record.cc:592:`;

describe.each([
  {
    library: 'OpenSSL',
    required: [
      'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED',
      openSsl('45C', 'tlsv13 alert certificate required'),
    ],
    bad: ['ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE', openSsl('412', 'sslv3 alert bad certificate')],
    badInTls12: ['EPROTO', `write EPROTO ${openSsl('412', 'sslv3 alert bad certificate')}`],
    unknownCa: ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', openSsl('418', 'tlsv1 alert unknown ca')],
    expired: ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED', openSsl('415', 'sslv3 alert certificate expired')],
    notTls: ['EPROTO', `write EPROTO ${openSsl('10B', 'wrong version number')}`],
  },
  {
    library: 'BoringSSL',
    required: [
      'ERR_SSL_TLSV1_ALERT_CERTIFICATE_REQUIRED',
      boringSsl('45c', 'TLSV1_ALERT_CERTIFICATE_REQUIRED'),
    ],
    bad: ['ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE', boringSsl('412', 'SSLV3_ALERT_BAD_CERTIFICATE')],
    badInTls12: ['EPROTO', `write EPROTO ${boringSsl('412', 'SSLV3_ALERT_BAD_CERTIFICATE')}`],
    unknownCa: ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', boringSsl('418', 'TLSV1_ALERT_UNKNOWN_CA')],
    expired: ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED', boringSsl('415', 'SSLV3_ALERT_CERTIFICATE_EXPIRED')],
    notTls: ['EPROTO', `write EPROTO ${boringSsl('0f7', 'WRONG_VERSION_NUMBER')}`],
  },
])('$library', (errors) => {
  test.each([
    ['required', null, 'a client certificate is required'],
    ['bad', null, 'a client certificate is required'],
    ['badInTls12', null, 'a client certificate is required'],
    ['bad', 'fromOtherCa', 'rejected the client certificate; use one that allows client authentication'],
    ['unknownCa', 'fromOtherCa', "signed by a CA in etcd's --trusted-ca-file"],
    ['bad', 'expired', 'rejected the client certificate, which expired on'],
    ['bad', 'future', 'which is not valid until'],
    ['expired', 'expired', 'which expired on'],
    ['expired', 'valid', "check the server's clock"],
    ['notTls', null, 'the server does not use TLS; use http://'],
  ] as const)('the error %s with the client certificate %s', (name, certificate, reason) => {
    const [code, message] = errors[name];
    const credentials =
      certificate === null
        ? {}
        : { certificate: readFileSync(files[certificate], 'utf8'), key: readFileSync(files.key, 'utf8') };
    expect(classifyFailure(Object.assign(new Error(message), { code }), credentials)).toMatchObject({
      reason: expect.stringContaining(reason),
      wasSent: false,
    });
  });
});

test('another TLS error is reported without its source location', () => {
  const error = Object.assign(new Error(boringSsl('42e', 'TLSV1_ALERT_PROTOCOL_VERSION')), {
    code: 'EPROTO',
  });
  expect(classifyFailure(error, {}).reason).toBe('TLS connection failed (TLSV1_ALERT_PROTOCOL_VERSION)');
});

test('a request on a connection that was reset may have been applied', () => {
  const error = Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
  expect(classifyFailure(error, {}).wasSent).toBe(true);
});
