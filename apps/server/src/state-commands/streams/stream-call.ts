/**
 * Runs the stream commands whose cost depends on the data. Streams are immutable, so the estimate
 * of such a command is a *dry run*: the command itself, with its changes discarded and its reply
 * only measured. Costs are in *steps*, the server's deterministic units of work.
 */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import type { Args } from '../../args.ts';
import { type LazyString, nullReplySink, type ReplySink } from '../../resp/reply-sink.ts';
import { wrongType } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { ValueFinder } from '../../state/waiter-registry.ts';
import { memoryModel } from '../../state/memory-model.ts';
import { Stream } from '../../state/streams/stream.ts';
import {
  type StreamEntry,
  stringCountOfEntry,
  stringsOfEntry,
} from '../../state/streams/stream-entry.ts';
import { formatId, type StreamId } from '../../state/streams/stream-id.ts';
import { framingBytes, Work } from '../../state/work.ts';
import { tryChargeSteps } from '../collections/plan.ts';
import { CommandError, type StateCommand } from '../command.ts';
import { ignoreCommandErrors } from '../keys/estimates.ts';
import { checkRoomForKeys } from '../values.ts';

/** The cost of each operation on one item, in the dry run and the real run together. */
export const streamStepsTo = {
  /** Visit an entry, a pending entry, a consumer or a group, and reply with its ID. */
  visit: 6,
  lookUp: 8,
  /** Add or remove a pending entry, as one of many that are mostly adjacent. */
  changePending: 8,
  /** Replace a block, a consumer or a group. */
  replace: 20,
  /** Start and stop waiting for a stream, as XREAD does with BLOCK. */
  waitFor: 50,
} as const;

/** The longest ID or 64-bit integer in a reply, with its framing. */
const idReplyBytes = 48;
const integerReplyBytes = 23;

/** Returns the stream at `key`, or undefined if the key is missing. Throws for another type. */
export function findStream(keyspace: ValueFinder, key: string): Stream | undefined {
  const value = keyspace.find(key)?.value;
  if (value === undefined || value instanceof Stream) return value;
  throw new CommandError(wrongType);
}

/** Stores `stream` under `key`, which must be missing or hold a stream. */
export function storeStream(
  keyspace: Keyspace,
  key: string,
  stream: Stream,
  changed: 'entries' | 'metadata',
): void {
  const current = keyspace.find(key);
  if (current === undefined) {
    checkRoomForKeys(keyspace, 1);
    keyspace.put(key, stream);
    return;
  }
  const entry = keyspace.makeWritable(current);
  entry.setStream(stream);
  // As in Redis, WATCH ignores changes to a stream's groups and counters.
  if (changed === 'entries') keyspace.markChanged(entry);
  else keyspace.markChangedUnwatched(entry);
}

/** One run of a command. The command must use the keyspace only through this object. */
export class StreamCall {
  readonly args: Args;
  readonly reply: ReplySink;
  protected readonly keyspace: Keyspace;

  constructor(keyspace: Keyspace, args: Args, reply: ReplySink) {
    this.keyspace = keyspace;
    this.args = args;
    this.reply = reply;
  }

  /** The keyspace's clock. A read that uses `timeMs` must have the kind `timed-read`. */
  get clock(): Pick<Keyspace, 'timeMs' | 'timeOffsetMs' | 'scripts'> {
    return this.keyspace;
  }

  /** Call this before each loop over items. It ends a dry run that exceeds its budget. */
  charge(_steps: number): void {}

  find(key: string): Stream | undefined {
    return findStream(this.keyspace, key);
  }

  /** A command must not fail after it has stored a stream. */
  store(key: string, stream: Stream, changed: 'entries' | 'metadata' = 'metadata'): void {
    storeStream(this.keyspace, key, stream, changed);
  }

  /** Call this if a change to a group may end the wait of its blocked consumers. */
  wakeConsumers(key: string): void {
    this.keyspace.waiters.onKeyChanged(key);
  }

  notify(event: string, key: string): void {
    this.keyspace.notify('stream', event, key);
  }

  writeId(id: StreamId): void {
    if (this.reply !== nullReplySink) this.reply.bulk(formatId(id));
  }

  writeEntry(entry: StreamEntry): void {
    const { reply } = this;
    if (reply === nullReplySink) return;
    const strings = stringsOfEntry(entry);
    reply.array(2);
    reply.bulk(formatId(entry));
    reply.array(strings.length);
    for (const text of strings) reply.bulk(text);
  }

  writeEntries(entries: readonly StreamEntry[]): void {
    this.reply.array(entries.length);
    for (const entry of entries) this.writeEntry(entry);
  }
}

/** The estimate of the dry run in progress. Execution is synchronous and not reentrant. */
let work = new Work();

function measure(bytes: number): void {
  work.itemSteps++;
  work.replyBytes += bytes;
}

const measureHeader = (): void => measure(framingBytes);
const measureText = ({ length }: LazyString): void => measure(framingBytes + length);
const measuringSink: ReplySink = {
  ...nullReplySink,
  simple: measureText,
  bulk: measureText,
  integerString: measureText,
  integer: () => measure(integerReplyBytes),
  null: measureHeader,
  nullArray: measureHeader,
  array: measureHeader,
  map: measureHeader,
};

/** Ends a dry run. The estimate then exceeds its budget, so the command will be refused. */
const overBudget = new Error('the dry run has exceeded its budget');

class DryRun extends StreamCall {
  /** What the command has stored. It may name a key twice. */
  #stored: Map<IndexKey, Stream> | undefined;
  growthBytes = 0;

  override charge(steps: number): void {
    if (!tryChargeSteps(work, steps)) throw overBudget;
  }

  override find(key: string): Stream | undefined {
    return this.#stored?.get(indexKeyOf(key)) ?? super.find(key);
  }

  override store(key: string, stream: Stream): void {
    const newKeyBytes = memoryModel.keyBytes + memoryModel.collectionBytes + key.length;
    this.growthBytes += stream.bytes - (this.find(key)?.bytes ?? -newKeyBytes);
    (this.#stored ??= new Map()).set(indexKeyOf(key), stream);
  }

  override wakeConsumers(): void {}

  override notify(): void {}

  override writeId(): void {
    work.replyBytes += idReplyBytes;
  }

  override writeEntry(entry: StreamEntry): void {
    const count = stringCountOfEntry(entry);
    work.itemSteps += count;
    work.replyBytes += entry.length + idReplyBytes + count * framingBytes;
  }
}

/**
 * Builds a command's `estimate` and `execute` from `run`. `growth` is the field of the estimate
 * that receives the memory that the command adds.
 */
export const handlersFromRun = (
  run: (call: StreamCall) => void,
  growth: 'growthBytes' | 'drainingGrowthBytes' = 'drainingGrowthBytes',
): Pick<StateCommand, 'estimate' | 'execute'> => ({
  estimate: ignoreCommandErrors((keyspace, args, estimate) => {
    work = estimate;
    const dryRun = new DryRun(keyspace, args, measuringSink);
    try {
      run(dryRun);
    } catch (error) {
      if (error === overBudget) return;
      if (error instanceof CommandError) estimate.addString(error.message);
      throw error;
    }
    estimate[growth] += Math.max(0, dryRun.growthBytes);
  }),
  execute: (keyspace, args, reply) => run(new StreamCall(keyspace, args, reply)),
});
