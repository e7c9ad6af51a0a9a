/**
 * Keeps an archive up to date. Once a second, it asks a member how far the group is, and copies the
 * new releases and slots. That member retains the missing slots for a while, but never waits.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isRslError, RslError, type Slot } from '@rsl/core';
import { releaseSwitchedToBy } from '@rsl/core/internal';
import type { ArchiveWriter, SlotRun } from '@rsl/snapshot/archive';
import { describeRetainedLog, DowntimeMargin } from './downtime-margin.ts';
import { isArchiveFull, type Reporter } from './reporter.ts';
import { SnapshotCopier } from './snapshot-copier.ts';
import { type LogStatus, type Source, SourceError } from './source.ts';
import type { Candidate, SourceFinder } from './source-finder.ts';

export interface ArchiverOptions {
  readonly writer: ArchiveWriter;
  readonly finder: SourceFinder;
  readonly reporter: Reporter;
  readonly keepMs: number;
  readonly signal: AbortSignal;
  /** Called with the time, in Unix ms, at which the archive was last known to be complete. */
  readonly onComplete: (atMs: number) => void;
}

const passIntervalMs = 1_000;
/** Longer, because each attempt makes the member read and send its slots again. */
const fullDiskIntervalMs = 5_000;
/** If its member takes longer to answer, the archiver asks all members. */
const statusMsMax = 2_000;
/** How often an archiver that copies from the leader looks for another member. */
const searchIntervalMs = 10_000;
/** A check reads the archive's copies, so it is repeated sooner only if the releases change. */
const releaseCheckIntervalMs = 30_000;
/** While it catches up, the archiver writes a file once it has read this much. */
const fileBytesMax = 16 * 1024 * 1024;
const fileSlotsMax = 65_536;

export class Archiver {
  readonly #options: ArchiverOptions;
  readonly #snapshots: SnapshotCopier;
  readonly #margin = new DowntimeMargin();
  readonly #stop = new AbortController();
  /** The releases of which the source has no intact copy. */
  readonly #missingReleases = new Set<string>();
  #checkedReleases: { readonly ids: string; readonly atMs: number } | undefined;
  #source: Source | undefined;
  /** A member that does not lead, which a search in the background has found. */
  #nextSource: Source | undefined;
  #searchedAtMs = -Infinity;
  #hasDescribedMargin = false;
  #maintenance: Promise<void> | undefined;

  constructor(options: ArchiverOptions) {
    this.#options = options;
    this.#snapshots = new SnapshotCopier(options.writer, options.reporter, this.#stop.signal);
  }

  /** Resolves once `signal` has aborted. Rejects only if trying again is of no use. */
  async run(): Promise<void> {
    const { keepMs, reporter, signal } = this.#options;
    const timer = setInterval(() => this.#maintain(), Math.min(60_000, keepMs / 10));
    const stop = (): void => {
      this.#stop.abort();
      for (const source of [this.#source, this.#nextSource]) source?.close();
    };
    signal.addEventListener('abort', stop);
    try {
      while (!signal.aborted) {
        const startMs = performance.now();
        let intervalMs = passIntervalMs;
        try {
          await this.#pass();
          reporter.clear('archive');
        } catch (error) {
          this.#onFailure(error);
          if (isArchiveFull(error)) intervalMs = fullDiskIntervalMs;
        }
        const delayMs = Math.max(0, startMs + intervalMs - performance.now());
        await sleep(delayMs, undefined, { signal }).catch(() => {});
      }
    } finally {
      clearInterval(timer);
      signal.removeEventListener('abort', stop);
      stop();
      await Promise.all([this.#snapshots.settle(), this.#maintenance]);
    }
  }

  #onFailure(error: unknown): void {
    if (this.#options.signal.aborted) return;
    if (error instanceof SourceError) this.#setSource(undefined);
    else if (!isArchiveFull(error)) throw error;
    this.#options.reporter.fail('archive', error);
  }

  #maintain(): void {
    const { keepMs, reporter, writer } = this.#options;
    const task = 'merge and delete old files';
    this.#maintenance ??= writer
      .maintain(keepMs, Date.now())
      .then(
        () => reporter.clear(task),
        (error: unknown) => reporter.fail(task, error),
      )
      .finally(() => (this.#maintenance = undefined));
  }

  async #pass(): Promise<void> {
    const { finder, onComplete, reporter, writer } = this.#options;
    const [startedAtMs, startMs] = [Date.now(), performance.now()];
    const from = await this.#askMember();
    const { retainedLog, through } = from.status;
    finder.learn(from.status);
    if (through < writer.lastSlot) throw rolledBackError(through, writer.lastSlot);
    if (!this.#hasDescribedMargin) reporter.say(describeRetainedLog(retainedLog));
    this.#hasDescribedMargin = true;
    // Copy the code first, so that a crash leaves no slot that cannot be replayed.
    await this.#copyReleases(from);
    if (!finder.hasSlot(from, writer.lastSlot + 1)) await this.#continueFromSnapshot(from);
    while (writer.lastSlot < through) await this.#copySlots(from.source, through);
    await writer.confirm(startedAtMs);
    onComplete(startedAtMs);
    const margin = this.#margin.poll(retainedLog, startMs);
    if (margin !== undefined) reporter.say(margin);
    this.#snapshots.poll(from);
    this.#avoidLeader(from);
  }

  /** Returns the status of the present source, or of a better one if that fails or lacks slots. */
  async #askMember(): Promise<Candidate> {
    const { finder, writer } = this.#options;
    if (this.#nextSource !== undefined) this.#setSource(this.#nextSource);
    this.#nextSource = undefined;
    const [source, slot] = [this.#source, writer.lastSlot + 1];
    const status = source && (await statusUnlessSlow(source, slot));
    if (source && status && finder.hasSlot({ source, status }, slot)) return { source, status };
    this.#stop.signal.throwIfAborted();
    const found = await finder.find(slot);
    this.#setSource(found.source);
    this.#stop.signal.throwIfAborted();
    await found.source.status({ retainFrom: slot });
    return found;
  }

  #setSource(source: Source | undefined): void {
    if (source !== undefined && source.id !== this.#source?.id)
      this.#options.reporter.say(`copying from member ${source.id} at ${source.target.address}`);
    this.#source?.close();
    this.#source = source;
    this.#missingReleases.clear();
  }

  /** Looks for another member in the background, because the leader has the least time to spare. */
  #avoidLeader({ source, status }: Candidate): void {
    const { finder, writer } = this.#options;
    if (status.leader !== source.id || status.members.length < 2) return;
    if (performance.now() - this.#searchedAtMs < searchIntervalMs) return;
    this.#searchedAtMs = Infinity;
    void finder
      .find(writer.lastSlot + 1)
      .then((found) => {
        const isLeader = found.status.leader === found.source.id;
        if (isLeader || this.#stop.signal.aborted) found.source.close();
        else this.#nextSource = found.source;
      })
      .catch(() => {}) // The next pass reports a problem that affects the present source too.
      .finally(() => (this.#searchedAtMs = performance.now()));
  }

  async #copyReleases({ source, status }: Candidate): Promise<void> {
    const { active, stored } = status.releases;
    const others = stored.filter((id) => id !== active && !this.#options.writer.hasExpired(id));
    // The active release goes last, because a replay starts with the newest file.
    const ids = [...others, ...(active ? [active] : [])];
    const checked = { ids: `${source.id}:${ids.join()}`, atMs: performance.now() };
    const last = this.#checkedReleases;
    if (last?.ids === checked.ids && checked.atMs - last.atMs < releaseCheckIntervalMs) return;
    await this.#addReleases(source, ids);
    this.#checkedReleases = checked;
  }

  async #addReleases(source: Source, ids: readonly string[]): Promise<void> {
    const { reporter, writer } = this.#options;
    for (const id of ids) {
      if (writer.hasRelease(id) || this.#missingReleases.has(id)) continue;
      const text = await source.readRelease(id);
      if (text !== undefined) {
        await writer.addRelease(id, text);
        reporter.say(`copied the release ${id}`);
        continue;
      }
      this.#missingReleases.add(id);
      reporter.warn(
        `member ${source.id} has no intact copy of the release ${id}, so a replay of its slots ` +
          'will need --machine. A member keeps copies if it has a dataDir and the machine a module',
      );
    }
  }

  /** Starts an empty archive, or continues one whose next slot no reachable member has. */
  async #continueFromSnapshot(from: Candidate): Promise<void> {
    const { reporter, writer } = this.#options;
    const next = writer.lastSlot + 1;
    await this.#snapshots.require(from, Math.max(next, from.status.firstSlot - 1));
    await writer.continueFromSnapshot();
    if (next === 1) return;
    reporter.warn(
      `RSL_LOG_TRUNCATED: no reachable member has slot ${next} any more, so the archive has a ` +
        `gap through slot ${writer.lastSlot}, and continues from a snapshot. To allow a longer ` +
        'downtime, raise retainSlots and retainBytes on the members',
    );
  }

  /** Writes one file, with slots up to about `through`. */
  async #copySlots(source: Source, through: Slot): Promise<void> {
    const { finder, writer } = this.#options;
    const runs: SlotRun[] = [];
    let [count, bytes] = [0, 0];
    const first = writer.lastSlot + 1;
    try {
      while (first + count <= through && bytes < fileBytesMax && count < fileSlotsMax) {
        const run = await source.readSlots(first + count);
        runs.push(run);
        count += run.slots.length;
        for (const { value } of run.slots) bytes += value.bytes.length;
      }
    } catch (error) {
      if (isRslError((error as Error).cause, 'RSL_LOG_CORRUPT'))
        finder.onUnreadable(source, first + count);
      // Keep what has arrived. The next call meets the error again, unless it has passed.
      if (count === 0) throw error;
    }
    const slots = runs.flatMap((run) => run.slots);
    // A rollback may switch to a release that has expired from the archive.
    await this.#addReleases(
      source,
      slots.flatMap(({ value }) => releaseSwitchedToBy(value) ?? []),
    );
    await writer.append({ ...(runs.at(-1) as SlotRun), slots });
    this.#margin.add(count, bytes);
  }
}

/** Resolves with undefined if the member fails or is slow, long before the call would time out. */
function statusUnlessSlow(source: Source, retainFrom: Slot): Promise<LogStatus | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), statusMsMax);
    void source
      .status({ retainFrom })
      .then(resolve, () => resolve(undefined))
      .finally(() => clearTimeout(timer));
  });
}

const rolledBackError = (through: Slot, lastSlot: Slot): RslError =>
  new RslError(
    'RSL_WRONG_STORE',
    `the archive has slot ${lastSlot}, but the group has only reached slot ${through}, so it has ` +
      'lost data. Keep this folder to restore from, and pass another --to',
  );
