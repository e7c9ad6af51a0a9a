/**
 * Benchmarks many groups sharing one loopback link between two processes: the time until all are
 * connected, idle CPU usage, and small frames delivered per second.
 *
 *   node --conditions=@rsl/source --import ../../tools/repo/build/run-sources.mjs bench/groups.ts
 *
 * Prints one line of JSON. Arguments (defaults): groups (1000), frame bytes (64), seconds (3).
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { defaultLimits, type ProcessContext, silentLogger } from '@rsl/core';
import type { Endpoint } from '@rsl/core/protocol';
import { tcp } from '../src/index.ts';

const context: ProcessContext = {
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
const [groupsText = '1000', bytesText = '64', secondsText = '3'] = process.argv.slice(
  isChild ? 3 : 2,
);
const groups = Number(groupsText);
const frameBytes = Number(bytesText);
const seconds = Number(secondsText);
const names = Array.from({ length: groups }, (_, i) => `group ${i}`);
const identityOf = (id: number, group: string) => ({
  group,
  id,
  store: id.toString(16).padStart(16, '0'),
  instance: id,
});
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Returns the fraction of one core that this process uses during the next `ms`. */
async function measureCpuShare(ms: number): Promise<number> {
  const before = process.cpuUsage();
  const startedMs = performance.now();
  await sleep(ms);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / (performance.now() - startedMs);
}

/** The child process: counts frames, and reports once all that were sent have arrived. */
async function receive(): Promise<void> {
  const transport = await tcp('127.0.0.1:0').open(context);
  let frames = 0;
  for (const name of names) {
    transport
      .open(identityOf(2, name), {
        frame: () => {
          frames += 1;
        },
        peer: () => {},
        drain: () => {},
      })
      .setPeers([{ id: 1, addresses: {} }]);
  }
  process.on('message', (sent: number) => {
    const reportWhenDone = (): void => {
      if (frames < sent) {
        setImmediate(reportWhenDone);
        return;
      }
      process.send?.({ frames });
      void transport.close().then(() => process.disconnect());
    };
    reportWhenDone();
  });
  process.send?.(transport.address);
}

/** Connects all groups, measures an idle period, then sends as fast as the queues allow. */
async function send(): Promise<void> {
  const transport = await tcp('127.0.0.1:0').open(context);
  const receiver = fork(fileURLToPath(import.meta.url), ['child', ...process.argv.slice(2)], {
    execArgv: process.execArgv,
  });
  const [address] = (await once(receiver, 'message')) as [string];
  const parts = [new Uint8Array(frameBytes).fill(7)];
  let upCount = 0;
  let sending = false;
  let sent = 0;
  const pump = (endpoint: Endpoint): void => {
    // Send 100 frames per event loop turn, like a busy leader.
    for (let i = 0; sending && i < 100; i++) {
      if (!endpoint.send(2, 'votes', parts)) return;
      sent += 1;
    }
    if (sending) setImmediate(() => pump(endpoint));
  };
  const startedMs = performance.now();
  const endpoints = names.map((name) => {
    const endpoint = transport.open(identityOf(1, name), {
      frame: () => {},
      peer: () => void (upCount += 1),
      drain: () => pump(endpoint),
    });
    endpoint.setPeers([{ id: 2, addresses: { tcp: address } }]);
    return endpoint;
  });
  while (upCount < groups) await sleep(1);
  const upAfterMs = performance.now() - startedMs;
  await sleep(500);
  const idleCpu = await measureCpuShare(seconds * 1_000);

  const busyStartMs = performance.now();
  sending = true;
  for (const endpoint of endpoints) pump(endpoint);
  const busyCpu = await measureCpuShare(seconds * 1_000);
  sending = false;
  receiver.send(sent);
  const [{ frames }] = (await once(receiver, 'message')) as [{ frames: number }];
  const elapsedMs = performance.now() - busyStartMs;
  const counters = transport.counters();
  console.log(
    JSON.stringify({
      groups,
      frameBytes,
      upAfterMs: Math.round(upAfterMs),
      idleCpuPercent: Number((idleCpu * 100).toFixed(2)),
      sent,
      arrived: frames,
      framesPerSecond: Math.round((frames / elapsedMs) * 1_000),
      busyCpuPercent: Math.round(busyCpu * 100),
      writes: counters['writes'],
      links: counters['links'],
      node: process.version,
    }),
  );
  await transport.close();
}

await (isChild ? receive() : send());
