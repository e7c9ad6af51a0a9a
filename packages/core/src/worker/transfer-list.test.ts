/** Tests which buffers are transferred between threads and which are copied. */
import { expect, test } from 'vitest';
import { transferListOf } from './transfer-list.ts';

const responseOf = (response: object) => ({ kind: 'snapshot-response', response }) as const;

test('transfers the bytes of a message of the snapshots service', () => {
  const bytes = Uint8Array.of(1, 2, 3);
  const message = responseOf({ kind: 'read', bytes });
  const received = structuredClone(message, { transfer: transferListOf(message) });
  expect(received).toEqual(responseOf({ kind: 'read', bytes: Uint8Array.of(1, 2, 3) }));
  expect(bytes.length).toBe(0);
  const request = {
    kind: 'snapshot-request',
    request: { bytes: Uint8Array.of(4) },
  } as const;
  expect(transferListOf(request)).toEqual([request.request.bytes.buffer]);
});

test('copies bytes that share their buffer with other data', () => {
  const buffer = Uint8Array.of(1, 2, 3);
  const message = responseOf({ bytes: buffer.subarray(1) });
  expect(structuredClone(message, { transfer: transferListOf(message) }).response).toEqual({
    bytes: Uint8Array.of(2, 3),
  });
  expect(buffer).toEqual(Uint8Array.of(1, 2, 3));
});

test('transfers nothing for a message without bytes', () => {
  expect(transferListOf({ kind: 'wake' })).toEqual([]);
  expect(transferListOf(responseOf({ kind: 'replayed', bytes: 7 }))).toEqual([]);
  expect(transferListOf(responseOf({ bytes: new Uint8Array(0) }))).toEqual([]);
});
