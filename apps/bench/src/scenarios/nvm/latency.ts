/** Measures the latency of single appends to a log store. */
import { crc32 } from 'node:zlib';
import type { Factory } from '@rsl/core';
import type { LogRecord, LogStore } from '@rsl/core/protocol';
import { standaloneContext } from '../shared/standalone-context.ts';

/** Percentiles of the time from an append until it is durable, in nanoseconds. */
export interface AppendLatency {
  readonly p50: number;
  readonly p99: number;
}

const warmUpAppendsMax = 2_000;
const slotsPerTruncation = 100;
const retainedSlots = 10;

/** Appends one vote at a time, and truncates the log periodically so that it does not fill. */
export async function measureAppendLatency(
  logFactory: Factory<LogStore>,
  valueBytes: number,
  appendCount: number,
): Promise<AppendLatency> {
  const log = await logFactory.open(standaloneContext);
  await log.recover(() => {});
  const value = { bytes: new Uint8Array(valueBytes).fill(1), checksum: 0 };
  value.checksum = crc32(value.bytes);
  const timesNs: number[] = [];
  const warmUpAppends = Math.min(warmUpAppendsMax, appendCount / 4);
  for (let slot = 1; slot <= warmUpAppends + appendCount; slot += 1) {
    const ballot = { configuration: 1, round: 1, proposer: 1 };
    const records: LogRecord[] = [{ kind: 'vote', slot, vote: { ballot, value } }];
    const startMs = performance.now();
    await append(log, records);
    if (slot > warmUpAppends) timesNs.push((performance.now() - startMs) * 1e6);
    if (slot % slotsPerTruncation === 0) log.truncate(slot - retainedSlots);
  }
  await log.close();
  timesNs.sort((a, b) => a - b);
  const quantile = (q: number): number =>
    Math.round(timesNs[Math.floor(q * timesNs.length)] ?? NaN);
  return { p50: quantile(0.5), p99: quantile(0.99) };
}

const append = (log: LogStore, records: readonly LogRecord[]): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });
