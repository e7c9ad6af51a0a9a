/**
 * Builds a member's report about itself, and parses those of its peers. Peers may run other
 * versions, so unknown fields are ignored, and a report that fails validation is dropped.
 */
import type { Replica } from '@rsl/core';
import { jsRuntime } from '@rsl/core/protocol';
import type { Snapshots } from '@rsl/snapshot';
import type { TlsStatus } from '@rsl/transport-tcp';
import * as v from 'valibot';
import { packageVersions } from './installed-packages.ts';
import type { MemberReport } from './overview.ts';

/** The parts of a node that its report describes. */
export interface MonitorTarget {
  readonly replica: Replica<unknown, unknown>;
  readonly snapshots?: Snapshots | undefined;
  readonly tlsStatus?: (() => TlsStatus | undefined) | undefined;
}

/** These bounds keep a report within the 16 KiB that a replica carries. */
const alarmsMax = 6;
const messageCharactersMax = 1_000;

/**
 * Truncates `message` and replaces everything but printable ASCII with `?`. The result is safe to
 * print on a terminal, and JSON escaping at most doubles its size.
 */
function sanitizeMessage(message: string): string {
  const text = message.replaceAll(/[^ -~]/g, '?');
  return text.length > messageCharactersMax
    ? `${text.slice(0, messageCharactersMax - 3)}...`
    : text;
}

export const replicaStates = [
  'waiting',
  'non-voter',
  'follower',
  'candidate',
  'leader',
  'stopped',
] as const;

const amount = v.pipe(v.number(), v.finite(), v.minValue(0));
/** A time that `Date` can represent. */
const time = v.pipe(amount, v.maxValue(8.64e15));
const text = v.pipe(v.string(), v.transform(sanitizeMessage));
const percentiles = v.optional(v.object({ p50: amount, p90: amount, p99: amount }));
const list = <Item extends v.GenericSchema>(item: Item, lengthMax: number) =>
  v.pipe(v.array(item), v.maxLength(lengthMax));

const snapshotOperation = v.object({
  kind: v.picklist(['saving', 'copying', 'loading']),
  slot: amount,
  bytes: amount,
  bytesTotal: v.optional(amount),
});

const report = v.object({
  state: v.picklist(replicaStates),
  version: v.optional(text),
  versions: v.optional(v.object({ runtime: text, packages: v.record(text, text) })),
  startedAtMs: time,
  slots: v.object({
    first: amount,
    executedThrough: amount,
    decidedThrough: amount,
    proposedThrough: amount,
    inFlightMax: amount,
  }),
  disk: v.object({ usedBytes: amount, freeBytes: amount }),
  certificateExpiresAtMs: v.optional(time),
  newestSnapshot: v.optional(v.object({ slot: amount, bytes: amount })),
  snapshotOperations: list(snapshotOperation, /* lengthMax */ 3),
  alarms: list(v.object({ kind: text, message: text }), alarmsMax),
  measurements: v.optional(
    v.object({
      commandsPerSecond: amount,
      batchCommands: v.optional(amount),
      decideMs: percentiles,
      fsyncMs: percentiles,
    }),
  ),
});

const reportText = v.pipe(v.string(), v.parseJson(), report);

export function parseReport(json: string): MemberReport | undefined {
  const result = v.safeParse(reportText, json, { abortEarly: true });
  return result.success ? result.output : undefined;
}

export function createReport(target: MonitorTarget): Omit<MemberReport, 'startedAtMs'> {
  const { replica, snapshots } = target;
  const status = replica.status();
  const { alarms, log } = status;
  const tls = target.tlsStatus?.();
  const expiries = [tls?.expiresAt, tls?.caExpiresAt].flatMap((date) => date?.getTime() ?? []);
  const newest = snapshots?.list[0];
  // The description starts with the runtime's name and version.
  const runtime = jsRuntime.describe().split(' ', 2).join(' ');
  return {
    state: status.state,
    versions: { runtime, packages: packageVersions },
    slots: {
      first: status.firstSlot,
      executedThrough: status.executedThrough,
      // "Dispatched" means decided and handed to the state machine.
      decidedThrough: status.dispatchedThrough,
      proposedThrough: status.proposedThrough,
      inFlightMax: replica.limits.slotsInFlightMax,
    },
    // A log in memory has infinite space, which JSON cannot represent.
    disk: { usedBytes: log.bytesUsed, freeBytes: Math.min(log.bytesFree, Number.MAX_SAFE_INTEGER) },
    certificateExpiresAtMs: expiries.length === 0 ? undefined : Math.min(...expiries),
    newestSnapshot: newest && { slot: newest.slot, bytes: newest.bytes },
    snapshotOperations: snapshots?.operations ?? [],
    alarms: alarms
      .slice(0, alarmsMax)
      .map(({ kind, message }) => ({ kind, message: sanitizeMessage(message) })),
  };
}
