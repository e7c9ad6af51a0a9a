/** Tests what it costs to give up the calls of multicalls that wait in a client's queue. */
import { defaultLimits, silentLogger } from '@rsl/core';
import { decodeSubBatch, SessionSender } from '@rsl/core/internal';
import { clock } from '@rsl/fixtures/core/cluster.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MachineCodec } from '../codec/machine-codec.ts';
import { packTokens } from '../values/tokens.ts';
import { multicallHeader } from '../codec/multicall-format.ts';
import { PendingMulticall } from './pending-multicall.ts';
import { ValueListWriter } from '../codec/value-lists.ts';

const numbers = Array.from({ length: 256 }, (_, n) => n);

function setUp() {
  const codec = new MachineCodec();
  const options = { group: 'test', codec, limits: defaultLimits, clock, logger: silentLogger };
  const sender = new SessionSender(options, { throwIfClosed() {}, onQueued() {} });
  const rewrites = vi.spyOn(PendingMulticall.prototype, 'removeGivenUp');
  onTestFinished(() => rewrites.mockRestore());
  /** Queues a multicall with one call for each of `numbers`, and returns their controllers. */
  const queueMulticall = (): AbortController[] => {
    const multicall = new PendingMulticall(codec, sender.api, (error) => error);
    const writer = new ValueListWriter(multicallHeader, /* bytesMax */ Infinity);
    const controllers = numbers.map((n) => {
      const controller = new AbortController();
      writer.add(['add', n]);
      multicall.add(/* deadlineMs */ Infinity, controller.signal).catch(() => {});
      return controller;
    });
    multicall.propose(writer.end());
    return controllers;
  };
  /** Sends the next multicall, and returns the arguments of its calls. */
  const sendNext = (): unknown[] => {
    const { bytes, offsets } = decodeSubBatch(
      sender.takeSubBatch(1, Infinity, 0, /* isClosing */ true) as Uint8Array,
    );
    return codec.decodeCommands(bytes.subarray(offsets[0], offsets[1])).map(({ args }) => args);
  };
  return { pending: sender.pending, queueMulticall, rewrites, sendNext };
}

test('does not rewrite the waiting multicalls each time that another one is sent', () => {
  const { queueMulticall, rewrites, sendNext } = setUp();
  const multicalls = numbers.slice(0, 10).map(queueMulticall);
  for (const n of multicalls.keys()) {
    for (const controllers of multicalls) controllers[n]?.abort();
    expect(sendNext()).toEqual(numbers.slice(n + 1));
  }
  expect(rewrites).toHaveBeenCalledTimes(multicalls.length);
});

test('frees the bytes of aborted calls while nothing can be sent, with few rewrites', () => {
  const { pending, queueMulticall, rewrites, sendNext } = setUp();
  for (const [n, controller] of queueMulticall().entries()) if (n !== 100) controller.abort();
  expect(pending.bytes).toBe(packTokens([multicallHeader, 1, 2, 'add', 100]).length);
  expect(rewrites).toHaveBeenCalledTimes(Math.log2(numbers.length));
  expect(sendNext()).toEqual([100]);
});
