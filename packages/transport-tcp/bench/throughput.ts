/**
 * Measures small frames delivered per second between two processes over loopback.
 *
 *   node --conditions=@rsl/source --import ../../tools/repo/build/run-sources.mjs \
 *     bench/throughput.ts
 *
 * Prints one line of JSON. Arguments (defaults): frame bytes (64), seconds (3), dialer (sender).
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { defaultLimits, type OpenContext, silentLogger } from '@rsl/core';
import { tcp } from '../src/index.ts';

const context: OpenContext = {
  group: 'bench',
  self: 1,
  limits: defaultLimits,
  clock: {
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    everyMs(periodMs, tick) {
      const timer = setInterval(() => tick(), periodMs);
      return () => clearInterval(timer);
    },
    defer: (run) => void setImmediate(() => run()),
  },
  random: { nextInt: (limit) => Math.floor(Math.random() * limit) },
  logger: silentLogger,
};

const isChild = process.argv[2] === 'child';
const [bytesText = '64', secondsText = '3', dialer = 'sender', senderAddress = ''] =
  process.argv.slice(isChild ? 3 : 2);
const frameBytes = Number(bytesText);
const seconds = Number(secondsText);

/** The child process: counts frames from the first one until the sender disconnects. */
async function receive(): Promise<void> {
  const transport = await tcp('127.0.0.1:0').open(context);
  let frames = 0;
  let firstMs = 0;
  const local = { group: 'bench', id: 2, store: '0000000000000002', instance: 2 };
  const endpoint = transport.open(local, {
    frame: () => {
      if (frames === 0) firstMs = performance.now();
      frames += 1;
    },
    peer: (_, up) => {
      if (up) return;
      const cpu = process.cpuUsage();
      const ms = performance.now() - firstMs;
      process.send?.({ frames, ms, cpuMs: (cpu.user + cpu.system) / 1_000 });
      void transport.close().then(() => process.disconnect());
    },
    drain: () => {},
  });
  endpoint.setPeers([{ id: 1, addresses: dialer === 'receiver' ? { tcp: senderAddress } : {} }]);
  process.send?.(transport.address);
}

/** Fills the send queue, and refills it on every drain. */
async function send(): Promise<void> {
  const transport = await tcp('127.0.0.1:0').open(context);
  const args = ['child', bytesText, secondsText, dialer, transport.address];
  const receiver = fork(fileURLToPath(import.meta.url), args, { execArgv: process.execArgv });
  const frame = new Uint8Array(frameBytes).fill(7);
  const parts = [frame];
  const untilMs = performance.now() + seconds * 1_000;
  const pump = (): void => {
    while (performance.now() < untilMs) {
      for (let i = 0; i < 1_000; i++) if (!endpoint.send(2, 'votes', parts)) return;
    }
    endpoint.close();
  };
  const local = { group: 'bench', id: 1, store: '0000000000000001', instance: 1 };
  const endpoint = transport.open(local, {
    frame: () => {},
    peer: (_, up) => up && pump(),
    drain: pump,
  });
  endpoint.setPeers([{ id: 2, addresses: {} }]);
  const [address] = (await once(receiver, 'message')) as [string];
  if (dialer === 'sender') endpoint.setPeers([{ id: 2, addresses: { tcp: address } }]);
  const [{ frames, ms, cpuMs }] = (await once(receiver, 'message')) as [ReceiverReport];
  const cpu = process.cpuUsage();
  console.log(
    JSON.stringify({
      frameBytes,
      dialer,
      frames,
      framesPerSecond: Math.round((frames / ms) * 1_000),
      mibPerSecond: Math.round((frames * frameBytes) / ms / 1.048576 / 1_000),
      senderCpuSeconds: Number(((cpu.user + cpu.system) / 1e6).toFixed(1)),
      receiverCpuSeconds: Number((cpuMs / 1e3).toFixed(1)),
      node: process.version,
    }),
  );
  await transport.close();
}

interface ReceiverReport {
  readonly frames: number;
  readonly ms: number;
  readonly cpuMs: number;
}

await (isChild ? receive() : send());
