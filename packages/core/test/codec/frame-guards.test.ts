/** Tests that malformed frames and values are rejected, even if their checksum is valid. */
import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { verifyValue } from '../../src/codec/checksum.ts';
import { FrameWriter, readFrame } from '../../src/codec/frame.ts';
import { messageKinds, readMessage, writeMessage } from '../../src/codec/message-codec.ts';
import { ballot, phase2a } from '../paxos/fixture.ts';

const envelope = { group: 'aaaaaaaaaaaaaaaa', configuration: 1, fingerprint: 7 };

function encodeFrame(): Uint8Array {
  const message = phase2a(ballot(1, 2), 1, 'value');
  const writer = new FrameWriter();
  writer.begin(...messageKinds[message.kind], envelope);
  writeMessage(message, writer);
  return new Uint8Array(Buffer.concat(writer.end()));
}

/** Returns a modified frame with `extraBytes` appended and the head checksum recomputed. */
function modifiedFrame(
  modify: (bytes: Uint8Array, view: DataView) => void,
  extraBytes = 0,
): Uint8Array {
  const bytes = new Uint8Array([...encodeFrame(), ...new Uint8Array(extraBytes)]);
  const view = new DataView(bytes.buffer);
  modify(bytes, view);
  const head = bytes.subarray(0, view.getUint32(24, true));
  view.setUint32(4, crc32(head.subarray(8), crc32(head.subarray(0, 4))), true);
  return bytes;
}

const invalidFrame = expect.objectContaining({ code: 'RSL_FRAME_INVALID' }) as Error;

test('accepts an unmodified frame', () => {
  expect(readMessage(readFrame(modifiedFrame(() => {})))).toMatchObject({ kind: '2a', slot: 1 });
});

test('rejects a frame with an unknown version', () => {
  const newerVersion = modifiedFrame((bytes) => (bytes[1] = 2));
  expect(() => readFrame(newerVersion)).toThrowError(invalidFrame);
});

test('rejects a frame that is longer than its length field', () => {
  const longer = modifiedFrame(() => {}, 1);
  expect(() => readFrame(longer)).toThrowError(invalidFrame);
});

test('rejects trailing bytes after the last value', () => {
  // The frame length includes the extra byte, but no value does.
  const padded = modifiedFrame((bytes, view) => view.setUint32(28, bytes.length, true), 1);
  expect(() => readMessage(readFrame(padded))).toThrowError(invalidFrame);
});

test('rejects a value that is not a batch, a stop or a no-op', () => {
  for (const kindByte of [0, 4, 255]) {
    const bytes = Uint8Array.of(kindByte, 1, 2, 3);
    expect(() => verifyValue(bytes, crc32(bytes))).toThrowError(invalidFrame);
  }
  expect(() => verifyValue(new Uint8Array(0), 0)).toThrowError(invalidFrame);
});

test('rejects a value that does not match its checksum', () => {
  const bytes = Uint8Array.of(1, 2, 3);
  expect(verifyValue(bytes, crc32(bytes)).bytes).toBe(bytes);
  expect(() => verifyValue(bytes, crc32(bytes) ^ 1)).toThrowError(invalidFrame);
});
