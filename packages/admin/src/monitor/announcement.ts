/**
 * The document that each member sends to its peers, through `Replica.setMetadata`. Peers may run
 * other versions, so unknown fields are ignored, and a document that fails validation is dropped.
 */
import * as v from 'valibot';
import type { Measurements, MemberReport, TimelineEvent } from '../overview.ts';

export interface Announcement {
  /**
   * The sender's uptime when it wrote this document. If no document with a higher uptime follows,
   * peers conclude that the sender's thread is blocked.
   */
  readonly uptimeMs: number;
  readonly report: MemberReport;
  readonly measurements: Measurements;
  /** The sender's latest snapshot and alarm events, which peers cannot observe directly. */
  readonly events: readonly AnnouncedEvent[];
  /** Each member's lag, by ID. Only the leader reports it, since it sees all members' progress. */
  readonly lagSlots: Readonly<Record<number, number>>;
}

/** An event timestamped with the sender's uptime, so that clock skew cannot reorder events. */
export interface AnnouncedEvent extends Omit<TimelineEvent, 'atMs'> {
  /** A sequence number. It starts again at 1 when the sender restarts. */
  readonly number: number;
  readonly uptimeMs: number;
}

/** These bounds keep an announcement within the 16 KiB that `setMetadata` accepts. */
export const announcedEventsMax = 6;
export const announcedAlarmsMax = 6;
const messageCharactersMax = 300;

/**
 * Truncates `message` and replaces everything but printable ASCII with `?`. The result is safe to
 * print on a terminal, and JSON escaping at most doubles its size.
 */
export function sanitizeMessage(message: string): string {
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
  alarms: list(v.object({ kind: text, message: text }), announcedAlarmsMax),
});

const event = v.object({
  number: amount,
  uptimeMs: time,
  kind: v.picklist(['snapshot', 'alarm']),
  severity: v.picklist(['info', 'warning']),
  message: text,
});

const announcement = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    uptimeMs: time,
    report,
    measurements: v.object({
      commandsPerSecond: amount,
      batchCommands: v.optional(amount),
      decideMs: percentiles,
      fsyncMs: percentiles,
    }),
    events: list(event, announcedEventsMax),
    lagSlots: v.record(v.string(), amount),
  }),
);

export function parseAnnouncement(metadata: string | undefined): Announcement | undefined {
  const result = v.safeParse(announcement, metadata, { abortEarly: true });
  return result.success ? result.output : undefined;
}
