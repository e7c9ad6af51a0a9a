/** Tests which errors of a socket count as a failure of TLS. */
import { expect, test } from 'vitest';
import { explainTlsError } from './dial.ts';

const errorWith = (code: string): Error => Object.assign(new Error(code), { code });

test.each([
  'CERT_HAS_EXPIRED',
  'CERT_SIGNATURE_FAILURE',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'INVALID_PURPOSE',
  'PATH_LENGTH_EXCEEDED',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNHANDLED_CRITICAL_EXTENSION',
])('%s, with which Deno can end a handshake, is a failure of TLS', (code) => {
  expect(explainTlsError(errorWith(code))).toMatchObject({ reason: 'tls' });
});

test.each(['ECONNRESET', 'EHOSTUNREACH', 'ETIMEDOUT'])('%s is not a failure of TLS', (code) => {
  const error = errorWith(code);
  expect(explainTlsError(error)).toBe(error);
});
