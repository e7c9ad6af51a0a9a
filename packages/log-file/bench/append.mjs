/**
 * Measures the latency of a single durable append, and the throughput of concurrent appends with
 * group commit. Run `node bench/append.mjs [directory]` after `pnpm build`.
 */
import fs from 'node:fs';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { defaultLimits, silentLogger } from '@rsl/core';
import { fileLog } from '@rsl/log-file';

const root = process.argv[2] ?? fs.mkdtempSync(path.join(process.cwd(), 'log-bench-'));
const context = {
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

function createVote(slot, bytes) {
  const ballot = { configuration: 1, round: 1, proposer: 1 };
  return { kind: 'vote', slot, vote: { ballot, value: { bytes, checksum: crc32(bytes) } } };
}

async function measure(sync, bytes, concurrency, count) {
  const directory = fs.mkdtempSync(path.join(root, 'run-'));
  const log = await fileLog(directory, { sync }).open(context);
  await log.recover(() => {});
  const value = new Uint8Array(bytes).fill(1);
  // Wait for the spare segment to be preallocated; a replica pays for that only once per 64 MiB.
  await new Promise((resolve) => setTimeout(resolve, 400));
  const latencies = new Float64Array(count);
  let slot = 0;
  let completed = 0;
  const startedMs = performance.now();
  await new Promise((resolve) => {
    const appendNext = () => {
      if (slot === count) return;
      const index = slot++;
      const appendedMs = performance.now();
      log.append([createVote(index + 1, value)], () => {
        latencies[index] = performance.now() - appendedMs;
        completed += 1;
        if (completed === count) resolve();
        else appendNext();
      });
    };
    for (let i = 0; i < concurrency; i++) appendNext();
  });
  const seconds = (performance.now() - startedMs) / 1000;
  latencies.sort();
  const percentileUs = (quantile) => Math.round(latencies[Math.floor(count * quantile)] * 1000);
  const rate = Math.round(count / seconds);
  const megabytes = Math.round((count * bytes) / seconds / 1e6);
  console.log(
    `${sync.padEnd(7)} ${String(bytes).padStart(8)} B  ` +
      `${String(concurrency).padStart(4)} in flight  ` +
      `${String(rate).padStart(8)}/s  ${String(megabytes).padStart(5)} MB/s  ` +
      `p50 ${percentileUs(0.5)} µs  p99 ${percentileUs(0.99)} µs`,
  );
  if (concurrency > 1 && bytes === 100) await measureReads(log, count);
  await log.close();
  fs.rmSync(directory, { recursive: true });
}

async function measureReads(log, count) {
  const startedMs = performance.now();
  for (let next = 1; next <= count; ) {
    next += (await log.read(next, count, 1024 * 1024)).length;
  }
  const seconds = (performance.now() - startedMs) / 1000;
  console.log(`        read back in 1 MiB chunks: ${Math.round(count / seconds)}/s`);
}

try {
  for (const sync of ['thread', 'inline', 'none']) {
    await measure(sync, 64, 1, 5_000);
    await measure(sync, 65_536, 1, 2_000);
    await measure(sync, 1_048_576, 1, 200);
    await measure(sync, 100, 1_000, 200_000);
    await measure(sync, 65_536, 16, 4_000);
  }
} finally {
  if (process.argv[2] === undefined) fs.rmSync(root, { recursive: true });
}
