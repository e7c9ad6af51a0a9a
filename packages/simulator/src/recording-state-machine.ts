/** Wraps the state machine under test and reports what it executes, saves and loads. */
import { crc32 as crc32OfText } from 'node:zlib';
import type {
  Alarm,
  Backlogs,
  Batch,
  BatchResults,
  CommandCodec,
  Releases,
  RslError,
  SessionId,
  SlotContext,
  SlotWatchdog,
  StateMachine,
} from '@rsl/core';
import { crc32, u32At } from '@rsl/bytes';
import { type ChangeFeed, type Invocation, machineCodec, type MachineInstance } from '@rsl/machine';
import { callNameOf, MachineCodec } from '@rsl/machine/internal';
import type { ExecutedBatch } from './checkers/agreement.ts';

/** A simulated command is prefixed with a unique ID, so that checkers can trace it. */
export const commandIdBytes = 4;
/** Reported as the ID of any command that is shorter than `commandIdBytes`. */
export const noCommandId = 0;

/** The commands without their IDs. A codec recognizes what it has encoded by its identity. */
const originals = new WeakMap<Uint8Array, Uint8Array>();

export function withCommandId(id: number, command: Uint8Array): Buffer {
  const bytes = Buffer.alloc(commandIdBytes + command.length);
  bytes.writeUInt32LE(id);
  bytes.set(command, commandIdBytes);
  originals.set(bytes, command);
  return bytes;
}

/** `connect` sends only named calls, so a remote client passes its command as the argument. */
export const remoteCallOf = (command: Buffer): Invocation => ({ name: 'run', args: command });

const emptyRemoteCall = machineCodec().encodeCommand(remoteCallOf(Buffer.alloc(0)));
/** The rest is MessagePack's header of a byte array: 0xc4, 0xc5 or 0xc6, and then its length. */
const remoteCallPrefix = emptyRemoteCall.slice(0, -2);

/** Returns the offset of a command's ID, which is `start` unless a remote client sent it. */
function idOffsetOf(bytes: Uint8Array, start: number, end: number): number {
  const headerAt = start + remoteCallPrefix.length;
  if (headerAt >= end || remoteCallPrefix.some((byte, i) => byte !== bytes[start + i]))
    return start;
  return headerAt + 1 + 2 ** ((bytes[headerAt] as number) - 0xc4);
}

/**
 * True for a *typed call*: a call or a multicall just as the library encodes it, in which the
 * argument of each call is its ID. It is a MessagePack array whose fourth and fifth bytes are not
 * zero. In an ID, which is below 2^24, the fourth byte is zero. In a random command of the default
 * workload, the fifth is.
 */
export function isTypedCall(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start < 5 || (bytes[start] as number) < 0x90) return false;
  return (
    bytes[start + 3] !== 0 && bytes[start + 4] !== 0 && idOffsetOf(bytes, start, end) === start
  );
}

const typedCodec = new MachineCodec();

/** Returns the ID of a command, or those of the calls in a multicall. */
function commandIdsOf(bytes: Uint8Array, start: number, end: number): number[] {
  if (isTypedCall(bytes, start, end))
    return typedCodec.decodeCommands(bytes.subarray(start, end)).map(({ args }) => args as number);
  const offset = idOffsetOf(bytes, start, end);
  return [end - offset >= commandIdBytes ? u32At(bytes, offset) : noCommandId];
}

function commandOffsetOf(bytes: Uint8Array, start: number, end: number): number {
  if (isTypedCall(bytes, start, end)) return start;
  return Math.min(idOffsetOf(bytes, start, end) + commandIdBytes, end);
}

/** Replaces the command within `bytes`, and keeps its ID. */
function mapCommand(bytes: Uint8Array, map: (command: Uint8Array) => Uint8Array): Uint8Array {
  const offset = idOffsetOf(bytes, 0, bytes.length);
  const command = originals.get(bytes) ?? bytes.subarray(offset + commandIdBytes);
  return withCommandId(u32At(bytes, offset), map(command));
}

/** A node whose release rejects a call may propose a call without a name in its place. */
function isRefusal(command: Uint8Array): boolean {
  try {
    return callNameOf(command) === '';
  } catch {
    return false;
  }
}

/** Forwards to `releases`, except for the functions in `overrides`. */
export const wrapReleases = (releases: Releases, overrides: Partial<Releases>): Releases => ({
  own: releases.own,
  available: releases.available,
  store: (retained) => releases.store(retained),
  check: (id) => releases.check(id),
  activate: (id) => releases.activate(id),
  switchTo: (id, context) => releases.switchTo(id, context),
  recheck: (command) => releases.recheck(command),
  describeSlotsAfter: (slot, through) => releases.describeSlotsAfter(slot, through),
  ...overrides,
  get slotChecksum() {
    return releases.slotChecksum;
  },
  get hashesStore() {
    return releases.hashesStore === true;
  },
});

export type OnExecuted = (executed: ExecutedBatch, commandIds: readonly number[]) => void;

export type OnSkipped = (slot: number, commandIds: readonly number[]) => void;

/** Identifies a saved or loaded state. */
export interface StateSummary {
  /** The last executed slot that held a batch. */
  readonly slot: number;
  /** A running checksum of the execution history. */
  readonly digest: number;
  /** CRC-32 of the bytes that the wrapped state machine saved or loaded. */
  readonly stateChecksum: number;
}

export type OnState = (event: 'saved' | 'loaded', state: StateSummary) => void;

interface RecordedMachine
  extends StateMachine,
    Partial<Pick<MachineInstance, 'changes' | 'codec'>> {
  /** Takes whole commands, with their IDs, and accepts multicalls. */
  readonly multicallCodec?: CommandCodec<Uint8Array, Uint8Array>;
}

export class RecordingStateMachine implements StateMachine {
  readonly #machine: StateMachine;
  readonly #onExecuted: OnExecuted;
  readonly #onState: OnState;
  readonly #batch = new UnprefixedBatch();
  /** The last executed slot that held a batch. */
  slot = 0;
  /** A running checksum of every batch executed and every session ended so far. */
  digest = 0;
  /** The group's application version as of `slot`. */
  groupVersion = 1;
  readonly version: number;
  readonly hasDueWork: boolean | undefined;
  /** The node's offer. Set it before the node starts. */
  memoryBytesMax: number | undefined;
  /** Set these two before the node starts, too. */
  watchdog: SlotWatchdog | undefined;
  onSkipped: OnSkipped = () => {};
  /** Defined only if the machine has releases. */
  declare readonly releases?: Releases;
  /** Defined only if the machine has releases, or accepts multicalls. */
  declare readonly codec?: CommandCodec<Uint8Array, Uint8Array>;
  readonly changes: ChangeFeed | undefined;
  readonly commandVersion?: NonNullable<StateMachine['commandVersion']>;
  declare readonly open?: NonNullable<StateMachine['open']>;
  declare readonly close?: NonNullable<StateMachine['close']>;
  /** For a machine with `open`: where this run or an earlier one stood after each slot. */
  readonly #positions: Map<number, Pick<RecordingStateMachine, 'digest' | 'groupVersion' | 'slot'>>;
  #timeResetSlot = 0;
  #activeRelease: string | undefined;

  /**
   * `previous` is the recorder of the process's previous run. If `machine` persists its own state,
   * the digest continues from the slot at which it opens.
   */
  constructor(
    machine: RecordedMachine,
    onExecuted: OnExecuted,
    onState: OnState = () => {},
    previous?: RecordingStateMachine,
  ) {
    this.#machine = machine;
    this.#onExecuted = onExecuted;
    this.#onState = onState;
    this.#positions = previous === undefined ? new Map() : previous.#positions;
    this.version = machine.version ?? 1;
    this.hasDueWork = machine.hasDueWork;
    if (machine.releases !== undefined) {
      this.releases = this.#observe(machine.releases);
      const validate = (bytes: Uint8Array) => machine.codec?.validateCommand?.(bytes) ?? bytes;
      this.codec = {
        encodeCommand: (bytes) => bytes,
        decodeResult: (bytes) => bytes,
        validateCommand: (bytes) => mapCommand(bytes, validate),
      };
    } else if (machine.multicallCodec !== undefined) this.codec = machine.multicallCodec;
    if (machine.close !== undefined) this.close = () => machine.close?.();
    this.changes = machine.changes;
    const open = machine.open?.bind(machine);
    if (open !== undefined) {
      this.open = async () => {
        const position = await open();
        const openedSlot = typeof position === 'number' ? position : position.slot;
        Object.assign(this, this.#positions.get(openedSlot));
        return position;
      };
    }
    if (machine.commandVersion === undefined) return;
    this.commandVersion = (bytes, start, end) =>
      machine.commandVersion?.(bytes, commandOffsetOf(bytes, start, end), end);
  }

  #observe(releases: Releases): Releases {
    return wrapReleases(releases, {
      activate: (id) => releases.activate((this.#activeRelease = id)),
      switchTo: (id, context) => {
        const failure = releases.switchTo(id, context);
        if (failure === undefined) this.#activeRelease = id;
        return failure;
      },
      recheck: (bytes) => mapCommand(bytes, (command) => releases.recheck(command)),
    });
  }

  execute(batch: Batch, results: BatchResults): void {
    const { memoryBytesMax, slot, timeMs, version } = batch;
    const checksum = crc32(batch.bytes);
    this.slot = slot;
    this.groupVersion = version;
    const isTimeReset = this.#timeResetSlot === slot;
    const facts = `${slot} ${timeMs} ${version} ${memoryBytesMax} ${checksum}`;
    this.digest = crc32OfText(facts, this.digest);
    const commandIds: number[] = [];
    for (let i = 0; i < batch.count; i += 1)
      commandIds.push(...commandIdsOf(batch.bytes, batch.start(i), batch.end(i)));
    const unprefixed = this.#batch;
    unprefixed.inner = batch;
    const refusedIds = (this.releases === undefined ? [] : commandIds).filter((_, i) =>
      isRefusal(batch.bytes.subarray(unprefixed.start(i), unprefixed.end(i))),
    );
    const executed = { slot, timeMs, isTimeReset, version, checksum, digest: this.digest };
    this.#onExecuted({ ...executed, release: this.#activeRelease, refusedIds }, commandIds);
    this.#machine.execute(unprefixed, results);
  }

  sessionEnded(session: SessionId, context: SlotContext): void {
    const { slot, timeMs } = context;
    this.digest = crc32OfText(`${session} ends in ${slot} at ${timeMs}`, this.digest);
    this.#machine.sessionEnded?.(session, context);
  }

  endSlot(context: SlotContext): void {
    this.#rememberPosition();
    this.#machine.endSlot?.(context);
  }

  #rememberPosition(): void {
    const { digest, groupVersion, slot } = this;
    if (this.open !== undefined) this.#positions.set(slot, { digest, groupVersion, slot });
  }

  timeReset(previousTimeMs: number, context: SlotContext): void {
    this.#timeResetSlot = context.slot;
    this.#machine.timeReset?.(previousTimeMs, context);
  }

  query(query: Uint8Array): Uint8Array {
    if (this.#machine.query === undefined) throw new Error('the state machine has no query method');
    return this.#machine.query(query);
  }

  isUrgent(bytes: Uint8Array): boolean {
    const command = bytes.subarray(commandOffsetOf(bytes, 0, bytes.length));
    return this.#machine.isUrgent?.(command) ?? false;
  }

  wakeAtMs(): number | undefined {
    return this.#machine.wakeAtMs?.();
  }

  slotSkipped(
    endedSessions: readonly SessionId[],
    context: SlotContext,
    commands?: readonly Uint8Array[],
  ): void {
    const commandIds = (commands ?? []).flatMap((bytes) => commandIdsOf(bytes, 0, bytes.length));
    this.onSkipped(context.slot, commandIds);
    this.#machine.slotSkipped?.(endedSessions, context, commands);
  }

  backlogs(): Backlogs {
    return this.#machine.backlogs?.() ?? { effects: [], timers: [] };
  }

  get alarms(): readonly Alarm[] {
    return this.#machine.alarms ?? noAlarms;
  }

  sessionRefusal(): RslError | undefined {
    return this.#machine.sessionRefusal?.();
  }

  /** Prefixes the state with `slot` and `digest`, so that `load` can restore them. */
  save(version: number): Iterable<Uint8Array> | AsyncIterable<Uint8Array> {
    const header = Buffer.alloc(headerBytes);
    header.writeDoubleLE(this.slot);
    header.writeUInt32LE(this.digest, 8);
    const { digest, slot } = this;
    const onChecksum = (stateChecksum: number): void =>
      this.#onState('saved', { slot, digest, stateChecksum });
    const saved = this.#machine.save(version);
    if (Symbol.asyncIterator in saved) return withHeaderAsync(header, saved, onChecksum);
    return withHeader(header, saved, onChecksum);
  }

  async load(chunks: AsyncIterable<Uint8Array>, version: number): Promise<void> {
    const iterator = chunks[Symbol.asyncIterator]();
    let head = Buffer.alloc(0);
    while (head.length < headerBytes) {
      const next = await iterator.next();
      if (next.done === true) throw new Error('the snapshot is too short for a slot and digest');
      head = Buffer.concat([head, next.value]);
    }
    const rest = { [Symbol.asyncIterator]: () => iterator };
    let stateChecksum = 0;
    const onChecksum = (checksum: number): void => {
      stateChecksum = checksum;
    };
    await this.#machine.load(
      withChecksum(prepend(head.subarray(headerBytes), rest), onChecksum),
      version,
    );
    this.groupVersion = version;
    this.slot = head.readDoubleLE();
    this.digest = head.readUInt32LE(8);
    this.#rememberPosition();
    this.#onState('loaded', { slot: this.slot, digest: this.digest, stateChecksum });
  }
}

const noAlarms: readonly Alarm[] = [];
const headerBytes = 12; // The slot (8 bytes) and the digest (4 bytes).

/** Yields the chunks, then reports their checksum. */
async function* withChecksum(
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  onChecksum: (checksum: number) => void,
): AsyncGenerator<Uint8Array> {
  let sum = 0;
  for await (const chunk of chunks) {
    sum = crc32(chunk, sum);
    yield chunk;
  }
  onChecksum(sum);
}

/**
 * Yields `header`, then the chunks, and reports the chunks' checksum. Pulls the first chunk before
 * yielding `header`, because a `save` generator captures its state only when it is first pulled.
 */
function* withHeader(
  header: Uint8Array,
  chunks: Iterable<Uint8Array>,
  onChecksum: (checksum: number) => void,
): Generator<Uint8Array> {
  const pendingHeader = [header];
  let sum = 0;
  for (const chunk of chunks) {
    yield* pendingHeader.splice(0); // Empty after the first iteration.
    sum = crc32(chunk, sum);
    yield chunk;
  }
  yield* pendingHeader;
  onChecksum(sum);
}

async function* withHeaderAsync(
  header: Uint8Array,
  chunks: AsyncIterable<Uint8Array>,
  onChecksum: (checksum: number) => void,
): AsyncGenerator<Uint8Array> {
  const pendingHeader = [header];
  for await (const chunk of withChecksum(chunks, onChecksum))
    yield* [...pendingHeader.splice(0), chunk];
  yield* pendingHeader;
}

async function* prepend(
  first: Uint8Array,
  rest: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  if (first.length > 0) yield first;
  yield* rest;
}

/** A view of a batch that hides the command ID prefixes. */
class UnprefixedBatch implements Batch {
  inner: Batch | undefined;

  get slot(): number {
    return this.#current().slot;
  }

  get timeMs(): number {
    return this.#current().timeMs;
  }

  get version(): number {
    return this.#current().version;
  }

  get memoryBytesMax(): number {
    return this.#current().memoryBytesMax;
  }

  get history(): string | undefined {
    return this.#current().history;
  }

  get quotas(): Batch['quotas'] {
    return this.#current().quotas;
  }

  get live(): boolean {
    return this.#current().live;
  }

  readonly requestSnapshot = (): void => this.#current().requestSnapshot();
  readonly reportProgress = (): void => this.#current().reportProgress?.();

  get count(): number {
    return this.#current().count;
  }

  get bytes(): Uint8Array {
    return this.#current().bytes;
  }

  start(i: number): number {
    return commandOffsetOf(this.bytes, this.#current().start(i), this.end(i));
  }

  end(i: number): number {
    return this.#current().end(i);
  }

  session(i: number): SessionId | undefined {
    return this.#current().session(i);
  }

  #current(): Batch {
    if (this.inner === undefined) throw new Error('no batch is being executed');
    return this.inner;
  }
}
