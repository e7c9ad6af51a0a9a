/** The replicated state of pub/sub, and the listener that receives published messages. */
import { type Cursor, MalformedError } from '../../encoding.ts';
import type { UndoLog } from '../undo-log.ts';
import { channelFlags, eventClassFlags } from './event-flags.ts';
import {
  isTopicId,
  SubscriptionCounts,
  type TopicKind,
  topicKinds,
} from './subscription-counts.ts';

/** Called during execution, in log order. A method must return quickly and must not throw. */
export interface PubSubListener {
  readonly hasSubscribers: boolean;
  onMessage(kind: TopicKind, channel: string, payload: string): void;
  /**
   * Called once a server's update to its subscriber counts has been applied. `token` identifies
   * that server's registration, and `sequence` is the number of the update.
   */
  onCountsUpdated(token: string, sequence: number): void;
  /** A snapshot has replaced the state, so the messages of some slots were never reported. */
  onSnapshotLoaded(): void;
}

/** The type codes of pub/sub records in a snapshot. Records for keys use other codes. */
export const recordKinds = { eventFlags: 14, registration: 15 } as const;

export class PubSubState {
  /** This replica's local listener. It has no effect on the replicated state. */
  listener: PubSubListener | undefined;
  /** The setting `notify-keyspace-events`, as a bit set. */
  eventFlags = 0;
  readonly counts = new SubscriptionCounts();
  readonly #undoLog: UndoLog;

  constructor(undoLog: UndoLog) {
    this.#undoLog = undoLog;
  }

  /** Delivers a message to local subscribers, once any script or transaction has committed. */
  publish(kind: TopicKind, channel: string, payload: string): void {
    if (!this.#undoLog.isRecording) return this.listener?.onMessage(kind, channel, payload);
    const deliver = this.publish.bind(this, kind, channel, payload);
    this.#undoLog.afterCommit(deliver, channel.length + payload.length);
  }

  notify(eventClass: keyof typeof eventClassFlags, event: string, key: string): void {
    const { eventFlags } = this;
    if (eventFlags === 0 || (eventFlags & eventClassFlags[eventClass]) === 0) return;
    if ((eventFlags & channelFlags.keyspace) !== 0) {
      this.publish(topicKinds.channel, `__keyspace@0__:${key}`, event);
    }
    if ((eventFlags & channelFlags.keyevent) !== 0) {
      this.publish(topicKinds.channel, `__keyevent@0__:${event}`, key);
    }
  }

  /** Copies the state as snapshot records, each of which is a list of fields. */
  toRecords(): (number | string)[][] {
    const records: (number | string)[][] = [];
    if (this.eventFlags !== 0) records.push([recordKinds.eventFlags, this.eventFlags]);
    for (const [member, { token, sequence, expireAtMs, counts }] of this.counts.registrations) {
      const record = [recordKinds.registration, member, token, sequence, expireAtMs, counts.size];
      for (const [topicId, count] of counts) record.push(topicId, count);
      records.push(record);
    }
    return records;
  }

  /** Reads the rest of a snapshot record. Returns false if `kind` does not belong to pub/sub. */
  tryReadRecord(kind: number, cursor: Cursor): boolean {
    if (kind === recordKinds.eventFlags) this.eventFlags = cursor.readVarint();
    else if (kind === recordKinds.registration) this.#readRegistration(cursor);
    else return false;
    return true;
  }

  #readRegistration(cursor: Cursor): void {
    const registration = this.counts.open(cursor.readVarint(), cursor.readString());
    registration.sequence = cursor.readVarint();
    registration.expireAtMs = cursor.readVarint();
    for (let remaining = cursor.readVarint(); remaining > 0; remaining--) {
      const topicId = cursor.readString();
      if (!isTopicId(topicId)) throw new MalformedError('unknown kind of subscription in snapshot');
      this.counts.setCount(registration, topicId, cursor.readVarint());
    }
  }
}
