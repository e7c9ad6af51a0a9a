/**
 * The replicated state of scripting: the script cache, and a meter of the scripts' recent work.
 * Work is counted in deterministic units called *steps*. A script may start only while the meter is
 * low enough. Its steps cannot be predicted, so they are added to the meter after the run. The
 * meter goes down at the start of each slot.
 */
import { type Cursor, MalformedError } from '../../encoding.ts';
import { workLimits, WorkMeter } from '../work.ts';

/** A change to these numbers needs a new application version. */
export const scriptLimits = {
  /** The work limit of one script, or of all scripts in a transaction together. */
  stepsMax: 400_000,
  /** The most steps that a run can take and still count as cheap. */
  cheapStepsMax: 10_000,
  /** Cheap runs delay other scripts only once their recent steps would exceed this total. */
  cheapBurstStepsMax: 1_000_000,
  sourceBytesMax: 1024 * 1024,
  /** The limits of each of the two script caches: one for SCRIPT LOAD and one for EVAL. */
  cachedCountMax: 4_096,
  cachedBytesMax: 4 * 1024 * 1024,
} as const;

/**
 * The highest meter reading at which a script may start. It depends on whether the script's
 * previous run was `costly` or `cheap`, or is `unknown` because the script has not run yet.
 *
 * Costly scripts can raise the meter to 700,000 at most (300,000 plus `stepsMax`), so the other two
 * kinds can still start.
 */
const startThresholds = { costly: 300_000, unknown: 750_000, cheap: 1_200_000 } as const;
const recordKinds = { meter: 16, script: 17 } as const;

export interface CachedScript {
  readonly source: string;
  /** The steps of the latest run, or 0 if the script has not run yet. */
  lastSteps: number;
}

class ScriptCache {
  /** The scripts by SHA-1 hash, oldest first. */
  readonly scripts = new Map<string, CachedScript>();
  #bytes = 0;

  hasRoomFor({ source }: CachedScript): boolean {
    const { cachedBytesMax, cachedCountMax } = scriptLimits;
    return this.scripts.size < cachedCountMax && this.#bytes + source.length <= cachedBytesMax;
  }

  add(sha: string, script: CachedScript): void {
    this.scripts.set(sha, script);
    this.#bytes += script.source.length;
  }

  remove(sha: string): void {
    this.#bytes -= this.scripts.get(sha)?.source.length ?? 0;
    this.scripts.delete(sha);
  }
}

export class ScriptState {
  /** The steps that the current command or transaction may still spend on scripts. */
  stepsLeft = 0;
  /** The size of the script replies since the last check of the `replyBytesMax` limit. */
  unchargedReplyBytes = 0;
  readonly #meter = new WorkMeter();
  #loadCache = new ScriptCache();
  #evalCache = new ScriptCache();

  find(sha: string): CachedScript | undefined {
    return this.#loadCache.scripts.get(sha) ?? this.#evalCache.scripts.get(sha);
  }

  /** Keeps the script until `flush`. Returns false if there is no room. */
  load(sha: string, source: string): boolean {
    if (this.#loadCache.scripts.has(sha)) return true;
    const script = this.find(sha) ?? { source, lastSteps: 0 };
    if (!this.#loadCache.hasRoomFor(script)) return false;
    this.#evalCache.remove(sha);
    this.#loadCache.add(sha, script);
    return true;
  }

  /** Caches a script that has run, and evicts the least recently run ones to make room. */
  recordRun(sha: string, script: CachedScript): void {
    const loaded = this.#loadCache.scripts.get(sha);
    if (loaded !== undefined) {
      loaded.lastSteps = script.lastSteps;
      return;
    }
    const cache = this.#evalCache;
    cache.remove(sha);
    for (const oldest of cache.scripts.keys()) {
      if (cache.hasRoomFor(script)) break;
      cache.remove(oldest);
    }
    cache.add(sha, script);
  }

  flush(): void {
    this.#loadCache = new ScriptCache();
    this.#evalCache = new ScriptCache();
  }

  canStart(sha: string): boolean {
    const lastSteps = this.find(sha)?.lastSteps ?? 0;
    const lastCost = lastSteps <= scriptLimits.cheapStepsMax ? 'cheap' : 'costly';
    return this.#meter.steps <= startThresholds[lastSteps === 0 ? 'unknown' : lastCost];
  }

  resetStepsLeft(): void {
    this.stepsLeft = scriptLimits.stepsMax;
  }

  charge(steps: number): void {
    const { cheapBurstStepsMax, cheapStepsMax } = scriptLimits;
    const meter = this.#meter;
    this.stepsLeft -= steps;
    if (steps > cheapStepsMax || meter.cheapSteps + steps > cheapBurstStepsMax)
      meter.steps += steps;
    else meter.cheapSteps += steps;
  }

  beginSlot(elapsedMs: number): void {
    const { cheapStepsPerMs, stepsPerMs, stepsPerSlot } = workLimits;
    this.#meter.drain(
      stepsPerSlot + elapsedMs * stepsPerMs,
      stepsPerSlot + elapsedMs * cheapStepsPerMs,
    );
  }

  /** Copies the state as snapshot records, each of which is a list of fields. */
  toRecords(): (number | string)[][] {
    const { cheapSteps, steps } = this.#meter;
    const records: (number | string)[][] = [];
    if (steps + cheapSteps > 0) records.push([recordKinds.meter, steps, cheapSteps]);
    for (const [index, { scripts }] of [this.#loadCache, this.#evalCache].entries()) {
      for (const [sha, { lastSteps, source }] of scripts)
        records.push([recordKinds.script, index, sha, source, lastSteps]);
    }
    return records;
  }

  /** Reads the rest of a snapshot record. Returns false if `kind` does not belong to scripting. */
  tryReadRecord(kind: number, cursor: Cursor): boolean {
    if (kind === recordKinds.meter) {
      this.#meter.steps = cursor.readVarint();
      this.#meter.cheapSteps = cursor.readVarint();
    } else if (kind === recordKinds.script) {
      const cache = [this.#loadCache, this.#evalCache][cursor.readVarint()];
      if (cache === undefined) throw new MalformedError('unknown kind of script in snapshot');
      cache.add(cursor.readString(), {
        source: cursor.readString(),
        lastSteps: cursor.readVarint(),
      });
    } else return false;
    return true;
  }
}
