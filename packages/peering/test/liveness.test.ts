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

/** `advance` lets 100 ms pass, and returns the reason if the connection has closed. */
function connect() {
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
  const advance = (): string => {
    nowMs += 100;
    context.time.tick();
    connection.tick();
    return closeReason;
  };
  return { advance, connection, socket };
}

test('keeps a connection open while a slow write makes progress', () => {
  const { advance, connection, socket } = connect();
  connection.createQueue(1, () => {}).send([new Uint8Array(1 << 20)]);
  expect(socket.writableLength).toBeGreaterThan(1 << 20);
  for (let i = 0; i < 100; i++) {
    socket.writableLength -= 5_000;
    expect(advance()).toBe('');
  }
  for (let i = 0; i < 30; i++) advance();
  expect(advance()).toBe('silent for 3000 ms');
});

test.each([0, 100, 10_000])('pauses of %i ms neither count as silence nor end it', (pauseMs) => {
  const { advance, connection } = connect();
  for (let silentMs = 100; silentMs < 3_000; silentMs += 100) {
    expect(advance()).toBe('');
    if (silentMs % 1_000 !== 0) continue;
    connection.pause();
    for (let ms = 0; ms < pauseMs; ms += 100) expect(advance()).toBe('');
    connection.resume();
  }
  expect(advance()).toBe('silent for 3000 ms');
});
