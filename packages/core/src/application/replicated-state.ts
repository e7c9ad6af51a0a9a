/**
 * Saves and loads images. An *image* is the content of a snapshot. It holds:
 * - the state machine's state, the client sessions and the group's settings;
 * - the running checksums of all executed slots, which replicas compare to detect divergence;
 * - the highest timestamp (`timeMs`) and the highest ballot of any executed batch.
 *
 * IDs such as (P9) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import { frameError, isRslError, loadFailedError } from '../errors/errors.ts';
import { compareBallots } from '../paxos/ballot.ts';
import type { SessionLookup } from '../api/relay-types.ts';
import { parseSessionId, type SessionId } from '../sessions/session-key.ts';
import type { Slot } from '../paxos/slot.ts';
import type { ReplicatedState } from '../ports/optional-parts.ts';
import type { Heap } from '../ports/heap.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { StateMachineRunner } from './state-machine-runner.ts';
import { encodeImageHeader, type ImageHeader, ImageReader } from './image.ts';
import { ImageStream } from './image-stream.ts';

export class LocalReplicatedState implements ReplicatedState {
  readonly #runner: StateMachineRunner;
  readonly #machine: Pick<StateMachine, 'load' | 'releases' | 'save'>;
  /** The images whose state machine iterators have yet to end. */
  readonly #openImages = new Set<ImageStream>();
  #isLoading = false;
  /** The heap that the replica watches, if any. */
  readonly #heap: Heap | undefined;

  constructor(
    runner: StateMachineRunner,
    machine: Pick<StateMachine, 'load' | 'releases' | 'save'>,
    heap?: Heap,
  ) {
    this.#heap = heap;
    this.#runner = runner;
    this.#machine = machine;
  }

  /** While true, the state machine is invalid and must not serve reads or execute commands. */
  get isLoading(): boolean {
    return this.#isLoading || this.#runner.isAwaitingSnapshot;
  }

  get executedThrough(): Slot {
    return this.#runner.executedThrough;
  }

  get timeMs(): number {
    return this.#runner.timeMs;
  }

  get leaderTimeMs(): number {
    return this.#runner.sessions.leaderTimeMs;
  }

  get switchSlot(): Slot | undefined {
    return this.#runner.settings.release?.slot || undefined; // Slot 0 stands for a restore.
  }

  get migration(): ReplicatedState['migration'] {
    const migration = this.#runner.settings.release?.migration;
    return migration?.slot === 0 ? undefined : migration;
  }

  get replayCostMs(): number {
    return this.#runner.replayCostMs;
  }

  lookUpSession(id: SessionId): SessionLookup {
    const session = this.#runner.sessions.find(id);
    if (session !== undefined) return { owner: session.owner };
    const openedAt = parseSessionId(id)?.slot ?? 0;
    // A missing session has ended, unless this replica has yet to execute the slot that opened it.
    return this.isLoading || openedAt > this.executedThrough ? 'unknown' : 'ended';
  }

  get canSave(): boolean {
    const { isSnapshotRequested, journal } = this.#runner;
    return this.canBackUp && (!journal.hasUnprovenSlots || isSnapshotRequested);
  }

  get canBackUp(): boolean {
    const { executedThrough, isSnapshotRequested, isVerifyingReplay, journal } = this.#runner;
    // A later slot may yet show that the replay is wrong, and a snapshot would preserve the error.
    // A requested snapshot is the exception, because every replica must save that very slot.
    const hasReplayed = isVerifyingReplay && executedThrough > 0;
    const isUnverified = hasReplayed && executedThrough < journal.recordedThrough;
    if (isUnverified && !isSnapshotRequested) return false;
    return !this.isLoading && !this.#runner.isMachineAheadOfExecution;
  }

  get storedState(): ReplicatedState['storedState'] {
    if (this.executedThrough > 0) return undefined;
    const { status } = this.#runner.stored;
    return status === 'empty' || status === 'untrusted' ? status : undefined;
  }

  get untrustedSlot(): Slot | undefined {
    const { stored } = this.#runner;
    return stored.status === 'untrusted' && stored.hasExecuted ? stored.position.slot : undefined;
  }

  get isSnapshotRequested(): boolean {
    return this.#runner.isSnapshotRequested;
  }

  /**
   * True if other replicas would save the same bytes. An image includes the command results that
   * sessions cache, so this is false while this replica lacks one of those results.
   */
  get isComparable(): boolean {
    return this.#runner.sessions.hasAllResults;
  }

  save(purpose: 'snapshot' | 'comparison' = 'snapshot'): ImageStream {
    requires(() => this.canBackUp, 'image-1: all parts of an image reflect the same slot (P9)');
    const { executedThrough: slot, timeMs, highestBatchBallot, sessions, settings } = this.#runner;
    // Checksums that a restart has reset would make this image differ from those of the peers.
    const omitsChecksums = purpose === 'comparison' || !this.#runner.hasCommonChecksums;
    const checksums = omitsChecksums ? undefined : this.#runner.checksums.latest;
    const header = { slot, timeMs, highestBatchBallot, sessions, settings, checksums };
    const encoded = encodeImageHeader(header);
    const chunks = this.#machine.save(settings.applicationVersion, this.#heap);
    const image = new ImageStream(encoded, chunks, () => void this.#openImages.delete(image));
    this.#openImages.add(image);
    return image;
  }

  /** Waits until the state machine has released every image. Call once no save can start. */
  async releaseImages(): Promise<void> {
    await Promise.allSettled([...this.#openImages].map((image) => image.return()));
  }

  async load(slot: Slot, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    requires(() => !this.#isLoading, 'image-2: one image is loaded at a time');
    this.#isLoading = true;
    const image = new ImageReader(chunks);
    try {
      const header = await image.readHeader();
      this.#checkHeader(slot, header);
      this.#runner.stored.checkReplaceableBy(slot);
      // A state machine that persists its own state may already be at or past `slot`.
      if (slot === 0 || !this.#runner.hasApplied(slot)) await this.#loadMachine(header, image);
      // Slot 0 is loaded only at startup, when the rest of the state is still at that slot.
      if (slot > 0) this.#runner.install(slot, header);
    } finally {
      this.#isLoading = false;
      await image.close();
    }
  }

  cancelSnapshotWait(): void {
    this.#runner.cancelSnapshotWait();
  }

  replaceDeletedReleases(): void {
    this.#machine.releases?.replaceDeleted?.();
  }

  /** Validates the header before any state is changed. */
  #checkHeader(slot: Slot, header: ImageHeader): void {
    const { slot: actual, highestBatchBallot, sessions, settings } = header;
    const runner = this.#runner;
    if (actual !== slot) throw frameError(`expected an image of slot ${slot}, got ${actual}`);
    if (slot <= runner.executedThrough && this.storedState === undefined) {
      throw frameError(`cannot load an image of slot ${slot}, which has already executed`);
    }
    // Neither the ballot nor leader time (the clock for session timeouts) may go backward.
    if (
      sessions.leaderTimeMs < runner.sessions.leaderTimeMs ||
      compareBallots(highestBatchBallot, runner.highestBatchBallot) < 0
    ) {
      throw frameError(
        `the image of slot ${slot} has an older leader time or ballot than the current state`,
      );
    }
    runner.checkSettings(settings);
  }

  async #loadMachine({ slot, settings }: ImageHeader, image: ImageReader): Promise<void> {
    try {
      await this.#machine.load(image.readBody(), settings.applicationVersion);
    } catch (error) {
      throw isRslError(error, 'RSL_INCOMPATIBLE') ? error : loadFailedError(slot, error);
    }
    this.#runner.stored.onReplaced();
  }
}
