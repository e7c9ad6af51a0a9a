/** Tests the flow control of a link to a process whose event loop is busy with many groups. */
import { EventEmitter } from 'node:events';
import { type Clock, defaultLimits, silentLogger } from '@rsl/core';
import { expect, test } from 'vitest';
import { Connection, createConnectionContext, type SocketLike, tickMs } from '../src/index.ts';

/** Keeps what was written until the other end reads it. */
class BufferingSocket extends EventEmitter implements SocketLike {
  readonly writableLength = 0;
  readonly unread: Uint8Array[] = [];
  readonly #defer: Clock['defer'];

  constructor(defer: Clock['defer']) {
    super();
    this.#defer = defer;
  }

  write(bytes: Uint8Array, done?: () => void): void {
    this.unread.push(Uint8Array.from(bytes));
    if (done !== undefined) this.#defer(done);
  }

  cork(): void {}
  uncork(): void {}
  pause(): void {}
  resume(): void {}
  end(): void {}
  destroy(): void {}
}

/** One process's end of a link. Each call of `runPass` is one pass of its event loop. */
function createProcess(nowMs: () => number) {
  const deferred: (() => void)[] = [];
  const defer = (run: () => void): void => void deferred.push(run);
  const clock: Clock = { nowMs, wallMs: nowMs, everyMs: () => () => {}, defer };
  const settings = { pingIntervalMs: 1_000, deadAfterMs: 3_000 };
  const context = createConnectionContext(settings, clock, silentLogger);
  const owner = { onHandshake() {}, onFrame() {}, onProbeAnswered() {}, onClose() {} };
  const protocol = { limits: defaultLimits, createReader: () => ({ push: () => undefined }) };
  const sockets = { votes: new BufferingSocket(defer), bulk: new BufferingSocket(defer) };
  const votes = new Connection(sockets.votes, 'a peer', protocol, context, owner);
  const bulk = new Connection(sockets.bulk, 'a peer', protocol, context, owner);
  bulk.useFlowControlLane(votes);
  for (const lane of [votes, bulk]) {
    lane.startFraming(defaultLimits.frameBytesMax, {
      control() {},
      flowControl: (type, value) => bulk.onFlowControl(type, value),
    });
  }
  const runPass = (peer: typeof sockets): void => {
    context.time.tick();
    for (const bytes of peer.bulk.unread.splice(0)) bulk.receive(bytes);
    for (const bytes of peer.votes.unread.splice(0)) votes.receive(bytes);
    while (deferred.length > 0) deferred.shift()?.();
  };
  return { bulk, counters: context.counters, runPass, sockets };
}

test.each([300, 500, 1_000, 4_096])(
  'a frame of 2 KiB from each of %i groups reaches a busy peer in at most 20 passes of its loop',
  (groupCount) => {
    let nowMs = 0;
    const [sender, receiver] = [createProcess(() => nowMs), createProcess(() => nowMs)];
    const send = (channel: number, bytes: number): void =>
      void sender.bulk.createQueue(channel, () => {}).send([new Uint8Array(bytes)]);
    const runUntilReceived = (frames: number, passMs: number): number => {
      let passes = 0;
      for (; receiver.counters.framesIn < frames; passes += 1) {
        for (let ms = 0; ms < passMs; ms += tickMs) {
          sender.runPass(receiver.sockets);
          nowMs += tickMs;
        }
        receiver.runPass(sender.sockets);
      }
      return passes;
    };
    // The sender measures the round trip while the receiver is still idle.
    send(1, 16 * 1024);
    runUntilReceived(1, tickMs);
    for (let channel = 2; channel <= groupCount + 1; channel += 1) send(channel, 2_048);
    expect(runUntilReceived(1 + groupCount, /* passMs */ 200)).toBeLessThanOrEqual(20);
  },
);
