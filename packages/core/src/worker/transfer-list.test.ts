import { expect, test } from 'vitest';
import { transferListOf } from './transfer-list.ts';

const answer = (given: object) =>
  ({ kind: 'layer-response', channel: 16, response: given }) as const;

test('bytes of a layer’s word are moved to the other thread, not copied', () => {
  const bytes = Uint8Array.of(1, 2, 3);
  const word = answer({ kind: 'read', bytes });
  const there = structuredClone(word, { transfer: transferListOf(word) });
  expect(there).toEqual(answer({ kind: 'read', bytes: Uint8Array.of(1, 2, 3) }));
  expect(bytes.length).toBe(0);
  const order = {
    kind: 'layer-request',
    channel: 16,
    request: { bytes: Uint8Array.of(4) },
  } as const;
  expect(transferListOf(order)).toEqual([order.request.bytes.buffer]);
});

test('bytes beside others in the same memory are copied: those others stay', () => {
  const all = Uint8Array.of(1, 2, 3);
  const word = answer({ bytes: all.subarray(1) });
  expect(structuredClone(word, { transfer: transferListOf(word) }).response).toEqual({
    bytes: Uint8Array.of(2, 3),
  });
  expect(all).toEqual(Uint8Array.of(1, 2, 3));
});

test('a word without bytes moves nothing', () => {
  expect(transferListOf({ kind: 'wake' })).toEqual([]);
  expect(transferListOf(answer({ kind: 'replayed', bytes: 7 }))).toEqual([]);
  expect(transferListOf(answer({ bytes: new Uint8Array(0) }))).toEqual([]);
});
