/** Tests dead-peer detection during a slow write. */
import { EventEmitter } from 'node:events';
import { type Clock, defaultLimits, silentLogger } from '@rsl/core';
import { expect, test } from 'vitest';
import {
  Connection,
  internalPeeringOptions,
  peeringRanges,
  createConnectionContext,
  type SocketLike,
} from '../src/index.ts';

/** Buffers writes and never receives anything. */
class SlowSocket extends EventEmitter implements SocketLike {
  readonly remoteAddress = '10.0.0.1';
  writableLength = 0;

  write(bytes: Uint8Array): void {
    this.writableLength += bytes.length;
  }

  cork(): void {}
  uncork(): void {}
  pause(): void {}
  resume(): void {}
  end(): void {}
  destroy(): void {}
}

test('keeps a connection open while a slow write makes progress', () => {
  let nowMs = 0;
  const clock: Clock = {
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    everyMs: () => () => {},
    defer: (run) => run(),
  };
  const settings = {
    pingIntervalMs: internalPeeringOptions({}).pingIntervalMs,
    deadAfterMs: peeringRanges.deadAfterMs.default,
  };
  const context = createConnectionContext(settings, clock, silentLogger);
  const socket = new SlowSocket();
  let closeReason = '';
  const owner = {
    onHandshake() {},
    onFrame() {},
    onProbeAnswered() {},
    onClose: (_: unknown, reason: string) => void (closeReason = reason),
  };
  const createReader = () => ({ push: () => undefined });
  const connection = new Connection(
    socket,
    'a peer',
    { limits: defaultLimits, createReader },
    context,
    owner,
  );
  connection.startFraming(defaultLimits.frameBytesMax, { control() {} });
  connection.createQueue(1, () => {}).send([new Uint8Array(1 << 20)]);
  expect(socket.writableLength).toBeGreaterThan(1 << 20);
  const advance = (): void => {
    nowMs += 100;
    context.time.tick();
    connection.tick();
  };
  for (let i = 0; i < 100; i++) {
    socket.writableLength -= 5_000;
    advance();
  }
  expect(closeReason).toBe('');
  for (let i = 0; i < 31; i++) advance();
  expect(closeReason).toBe('silent for 3000 ms');
});
