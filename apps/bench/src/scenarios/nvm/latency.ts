import { crc32 } from 'node:zlib';
import { defaultLimits, silentLogger } from '@rsl/core';
import type { LogRecord, LogStore, Port, PortContext } from '@rsl/core/protocol';

/** Nanoseconds. */
export interface AppendLatency {
  readonly p50: number;
  readonly p99: number;
}

const warmUp = 2_000;

const context: PortContext = {
  group: 'measured',
  self: 1,
  limits: defaultLimits,
  clock: {
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    everyMs(periodMs, tick) {
      const timer = setInterval(tick, periodMs);
      return () => clearInterval(timer);
    },
    defer: (run) => void setImmediate(run),
  },
  random: { nextInt: (limit) => Math.floor(Math.random() * limit) },
  logger: silentLogger,
};

/** From `append` to its `done`, one vote at a time. What is durable is given back now and then. */
export async function measureAppendLatency(
  port: Port<LogStore>,
  bytes: number,
  commits: number,
): Promise<AppendLatency> {
  const log = await port.open(context);
  await log.recover(() => {});
  const value = { bytes: new Uint8Array(bytes).fill(1), checksum: 0 };
  value.checksum = crc32(value.bytes);
  const took: number[] = [];
  const before = Math.min(warmUp, commits / 4);
  for (let slot = 1; slot <= before + commits; slot += 1) {
    const ballot = { configuration: 1, round: 1, proposer: 1 };
    const records: LogRecord[] = [{ kind: 'vote', slot, vote: { ballot, value } }];
    const startMs = performance.now();
    await appended(log, records);
    if (slot > before) took.push((performance.now() - startMs) * 1e6);
    if (slot % 100 === 0) log.truncate(slot - 10);
  }
  await log.close();
  took.sort((a, b) => a - b);
  const at = (part: number): number => Math.round(took[Math.floor(part * took.length)] ?? NaN);
  return { p50: at(0.5), p99: at(0.99) };
}

const appended = (log: LogStore, records: readonly LogRecord[]): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });
