import { EventEmitter } from 'node:events';
import { type Clock, defaultLimits, silentLogger } from '@rsl/core';
import { expect, test } from 'vitest';
import {
  Connection,
  peeringRanges,
  createConnectionContext,
  type SocketLike,
} from '../src/index.ts';

/** Takes what is written, and has nobody at its other end. */
class SlowWire extends EventEmitter implements SocketLike {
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

test('a peer that takes what is written lives, however long one write takes', () => {
  let nowMs = 0;
  const clock: Clock = {
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    everyMs: () => () => {},
    defer: (run) => run(),
  };
  const settings = {
    pingIntervalMs: peeringRanges.pingIntervalMs.default,
    deadAfterMs: peeringRanges.deadAfterMs.default,
  };
  const around = createConnectionContext(settings, clock, silentLogger);
  const wire = new SlowWire();
  let ended = '';
  const owner = {
    onHandshake() {},
    onFrame() {},
    onAlive() {},
    onClose: (_: unknown, why: string) => void (ended = why),
  };
  const createReader = () => ({ push: () => undefined });
  const connection = new Connection(
    wire,
    'a peer',
    { limits: defaultLimits, createReader },
    around,
    owner,
  );
  connection.startFrames(defaultLimits.frameBytesMax, () => {});
  connection.createQueue(1, () => {}).send([new Uint8Array(1 << 20)]);
  expect(wire.writableLength).toBeGreaterThan(1 << 20);
  const pass = (): void => {
    nowMs += 100;
    around.time.tick();
    connection.tick();
  };
  for (let i = 0; i < 100; i++) {
    wire.writableLength -= 5_000;
    pass();
  }
  expect(ended).toBe('');
  for (let i = 0; i < 31; i++) pass();
  expect(ended).toBe('silent for 3000 ms');
});
