/** Implements `History`: yields the slots of a replay one by one, and waits for further ones. */
import fs from 'node:fs';
import timers from 'node:timers/promises';
import { InvalidOptionError, isRslError, RslError, type Slot } from '@rsl/core';
import { absent, type ChangeRecorder, createCallProxy } from '@rsl/machine/internal';
import type { Archive } from '@rsl/snapshot/archive';
import type { History, HistoryEntry, HistoryOptions, StatePath } from './api.ts';
import { explainMissingRelease, releasesOf } from './history-machine.ts';
import {
  checkEnd,
  expiredError,
  findCompleteTime,
  findOldestSlot,
  findSlotBefore,
  findStartSlot,
  type HistorySource,
  positionOf,
  slotOfPosition,
} from './history-source.ts';
import { RecordedReplay, type ReplayExtras } from './recorded-replay.ts';

const pollMs = 100;
/** The files of a copy arrive in any order, so a follower waits this long for a release. */
const releaseWaitMs = 60_000;

export class HistoryReader implements History {
  readonly queries = createCallProxy(async (call) => this.#current().recorder.query(call));
  readonly #source: HistorySource;
  readonly #options: HistoryOptions;
  readonly #extras: ReplayExtras;
  /** Undefined while the position is ahead of the archive. */
  #replay: RecordedReplay | undefined;
  /** The slot of the latest entry, or the one after which the history starts. */
  #slot: Slot = 0;
  #mustListRoot = false;
  /** The files of the releases when the machine was created. */
  #releaseNames = '';
  /** Corrects the replay's count if the replay has been replaced. */
  #unverifiedOffset = 0;
  #loop: AsyncGenerator<HistoryEntry, void> | undefined;
  #closing: Promise<void> | undefined;
  /** After an error, the state may be that of no slot. */
  #failure: { readonly error: unknown } | undefined;

  constructor(source: HistorySource, options: HistoryOptions, extras: ReplayExtras) {
    this.#source = source;
    this.#options = options;
    this.#extras = extras;
  }

  async start(): Promise<void> {
    const { after, follow } = this.#options;
    const { log } = this.#source;
    if (after === undefined || after === null) return this.#startWithRoot();
    this.#slot = slotOfPosition(after, log);
    const oldest = await findOldestSlot(this.#source);
    if (this.#slot < oldest) {
      const error = expiredError(`the position ${after}`, log, oldest);
      error.message += '; omit `after`, and start from a new copy of the state';
      throw error;
    }
    if (this.#slot <= log.decidedThrough) return (await this.#openReplay()).startRecording();
    if (follow === true) return;
    const problem = `${after} is ahead of ${log.location}, which ends at ${log.decidedThrough}`;
    throw new InvalidOptionError('after', `${problem}; use a later copy, or wait with \`follow\``);
  }

  async #startWithRoot(): Promise<void> {
    const { sinceMs, untilMs } = this.#options;
    const { log } = this.#source;
    this.#slot = Math.min(await findStartSlot(this.#source, this.#options), log.decidedThrough);
    const replay = await this.#openReplay();
    const { replayer } = replay;
    const hasEarlierSlots = replayer.slot > (log.membership?.initialState?.slot ?? 0);
    const firstMs = sinceMs ?? untilMs ?? Infinity;
    if (hasEarlierSlots && firstMs < replayer.timeMs) {
      const error = expiredError(new Date(firstMs).toISOString(), log, replayer.slot);
      error.message += `, at ${new Date(replayer.timeMs).toISOString()}`;
      throw error;
    }
    if (sinceMs !== undefined) {
      const last = await findSlotBefore(log, replayer, sinceMs - 1);
      await replayer.executeThrough(last ?? log.decidedThrough);
    }
    this.#slot = replayer.slot;
    this.#mustListRoot = true;
    replay.startRecording();
  }

  async #openReplay(): Promise<RecordedReplay> {
    this.#releaseNames = this.#listReleases();
    const opening = RecordedReplay.open(this.#source, this.#slot, this.#options, this.#extras);
    return (this.#replay = await opening);
  }

  #listReleases(): string {
    const folder = releasesOf(this.#options, this.#source);
    const names = folder !== undefined && fs.existsSync(folder) ? fs.readdirSync(folder) : [];
    return names.filter((name) => name.endsWith('.json')).join();
  }

  get #hasEnded(): boolean {
    return this.#closing !== undefined || this.#options.signal?.aborted === true;
  }

  [Symbol.asyncIterator](): AsyncGenerator<HistoryEntry, void> {
    this.#checkUsable();
    return (this.#loop ??= this.#entries());
  }

  async *#entries(): AsyncGenerator<HistoryEntry, void> {
    const { follow, untilMs } = this.#options;
    const { log } = this.#source;
    try {
      const completeMs = untilMs === undefined ? Infinity : await findCompleteTime(log);
      while (!this.#hasEnded) {
        if (this.#replay === undefined && this.#slot <= log.decidedThrough)
          (await this.#openReplay()).startRecording();
        const replay = this.#replay;
        if (replay !== undefined) {
          const first = this.#takeFirstEntry(replay);
          if (first !== undefined) yield first;
          const { replayer } = replay;
          const last =
            untilMs === undefined ? undefined : await findSlotBefore(log, replayer, untilMs);
          try {
            for await (const _ of this.#hasEnded
              ? []
              : replayer.steps(last ?? log.decidedThrough)) {
              const entry = this.#takeEntry(replay);
              if (entry !== undefined) yield entry;
              if (this.#hasEnded) return;
            }
          } catch (error) {
            await this.#awaitRelease(error, replay);
            continue;
          }
          if (last !== undefined) return;
          if (follow !== true) return checkEnd(log, Math.max(completeMs, replayer.timeMs), untilMs);
        }
        await this.#awaitSlots();
      }
    } catch (error) {
      this.#failure ??= { error };
      throw error;
    } finally {
      this.#loop = undefined;
    }
  }

  #takeFirstEntry(replay: RecordedReplay): HistoryEntry | undefined {
    if (!this.#mustListRoot || !replay.recorder.hasState) return undefined;
    replay.addSnapshotCall();
    return this.#takeEntry(replay);
  }

  /** A group has no state before its first release. The switch to that release lists the root. */
  #takeEntry(replay: RecordedReplay): HistoryEntry | undefined {
    const { slot, timeMs } = replay.replayer;
    const calls = replay.takeCalls();
    this.#slot = slot;
    if (this.#mustListRoot && !replay.recorder.hasState) return undefined;
    this.#mustListRoot = false;
    return { position: positionOf(this.#source.log, slot), slot, timeMs, calls };
  }

  async #awaitSlots(): Promise<void> {
    const archive = this.#source.log as Archive;
    for (const known = archive.decidedThrough; !this.#hasEnded; await timers.setTimeout(pollMs)) {
      await archive.refresh();
      if (archive.decidedThrough > known) return;
    }
  }

  /**
   * A machine knows only the releases that existed when it was created. After a deploy, a follower
   * therefore continues on a new one. Throws `error` if it has another cause.
   */
  async #awaitRelease(error: unknown, replay: RecordedReplay): Promise<void> {
    const { follow, releases } = this.#options;
    this.#failure = { error };
    explainMissingRelease(error, this.#options, this.#source);
    if (!isRslError(error, 'RSL_RELEASE_MISSING') || follow !== true || releases === undefined)
      throw error;
    for (let ms = 0; this.#listReleases() === this.#releaseNames; ms += pollMs) {
      if (this.#hasEnded) return;
      if (ms >= releaseWaitMs) throw error;
      await timers.setTimeout(pollMs);
    }
    // The failed slot is not counted, because it has not executed.
    const { unverifiedSlots } = this;
    this.#replay = undefined;
    await replay.close();
    const next = await this.#openReplay();
    next.startRecording();
    this.#unverifiedOffset = unverifiedSlots - next.replayer.unverifiedSlots;
    this.#failure = undefined;
  }

  get unverifiedSlots(): number {
    return this.#unverifiedOffset + (this.#replay?.replayer.unverifiedSlots ?? 0);
  }

  #checkUsable(): void {
    if (this.#closing !== undefined) throw new RslError('RSL_CLOSED', 'the history is closed');
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #current(): RecordedReplay {
    this.#checkUsable();
    if (this.#replay !== undefined) return this.#replay;
    const problem = `is ahead of ${this.#source.log.location}`;
    throw new InvalidOptionError('after', `${problem}; read the state after the first entry`);
  }

  /** Throws for a state on disk. */
  get changes(): ChangeRecorder {
    const { changes } = this.#current().recorder;
    if (changes !== undefined) return changes;
    throw new InvalidOptionError('path', 'a state on disk has no paths; use `history.queries`');
  }

  /** The slot and the time of the state. */
  get at(): { readonly slot: Slot; readonly timeMs: number } {
    return this.#current().replayer;
  }

  get(path: StatePath): unknown {
    const value = this.changes.copy(checkPath(path));
    return value === absent ? undefined : value;
  }

  has(path: StatePath): boolean {
    return this.changes.has(checkPath(path));
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    await this.#loop?.return();
    const replay = this.#replay;
    this.#unverifiedOffset = this.unverifiedSlots;
    this.#replay = undefined;
    await replay?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function checkPath(path: StatePath): StatePath {
  const keys: unknown = path;
  if (Array.isArray(keys) && keys.every((key) => Object(key) !== key)) return path;
  throw new InvalidOptionError('path', "expected an array of keys, such as ['tenants', 42]");
}
