/**
 * The replicated state of scripting: the script cache, the list of compiled scripts, and a meter of
 * the scripts' recent work. Scripts that bypass the log have their own, which are not replicated.
 */
import { type Cursor, MalformedError } from '../../encoding.ts';
import { CompiledScripts } from '../../lua/compiled-scripts.ts';
import type { UndoLog } from '../undo-log.ts';
import { type ScriptAllowance, ScriptMeter } from './script-meter.ts';
import type { UnloggedRead } from './unlogged-read.ts';

/** A change to these numbers needs a new application version. */
export const scriptLimits = {
  sourceBytesMax: 1024 * 1024,
  /** The limits of each script cache: for SCRIPT LOAD, for EVAL, and for unlogged scripts. */
  cachedCountMax: 4_096,
  cachedBytesMax: 4 * 1024 * 1024,
} as const;

export const recordKinds = { meter: 16, script: 17, hasEvicted: 18, compiled: 19 } as const;

class ScriptCache {
  /** The sources by SHA-1 hash, oldest first. */
  readonly sources = new Map<string, string>();
  hasEvicted = false;
  #bytes = 0;

  hasRoomFor(source: string): boolean {
    const { cachedBytesMax, cachedCountMax } = scriptLimits;
    return this.sources.size < cachedCountMax && this.#bytes + source.length <= cachedBytesMax;
  }

  add(sha: string, source: string): void {
    this.sources.set(sha, source);
    this.#bytes += source.length;
  }

  remove(sha: string): void {
    this.#bytes -= this.sources.get(sha)?.length ?? 0;
    this.sources.delete(sha);
  }

  /** Makes the script the newest one, and evicts the oldest ones to make room for it. */
  renew(sha: string, source: string): void {
    this.remove(sha);
    for (const oldest of this.sources.keys()) {
      if (this.hasRoomFor(source)) break;
      this.remove(oldest);
      this.hasEvicted = true;
    }
    this.add(sha, source);
  }
}

/**
 * The caches change only while the undo log is recording. An undo could not put a script back in
 * its place in a cache's order, so scripts are removed and reordered only at the commit.
 */
export class ScriptState {
  readonly meter = new ScriptMeter();
  /** The room for the reply of the next script. A script subtracts the size of its reply. */
  replyBytesLeft = 0;
  /** Set while a read that bypasses the log is running. */
  unloggedRead: UnloggedRead | undefined;
  readonly #undoLog: UndoLog;
  #loadCache = new ScriptCache();
  #evalCache = new ScriptCache();
  /** Differs between replicas, so a logged command must never depend on it. */
  #unloggedCache = new ScriptCache();
  /** Like the meter, these record work that was done, so a rollback or a flush leaves them. */
  readonly #compiled = new CompiledScripts();
  readonly #unloggedCompiled = new CompiledScripts();

  constructor(undoLog: UndoLog) {
    this.#undoLog = undoLog;
  }

  get allowance(): ScriptAllowance {
    return this.unloggedRead ?? this.meter;
  }

  get compiled(): CompiledScripts {
    return this.unloggedRead === undefined ? this.#compiled : this.#unloggedCompiled;
  }

  /** True if a script has been evicted since the last `flush`. */
  get hasEvicted(): boolean {
    return this.#evalCache.hasEvicted;
  }

  /** Returns the source of a script that is cached for the current command. */
  find(sha: string): string | undefined {
    const source = this.#loadCache.sources.get(sha) ?? this.#evalCache.sources.get(sha);
    return source ?? (this.unloggedRead && this.findUnlogged(sha));
  }

  /** Returns the source of a script that has run as a read on this replica. */
  findUnlogged(sha: string): string | undefined {
    return this.#unloggedCache.sources.get(sha);
  }

  /** Keeps the script until `flush`. Returns false if there is no room. */
  load(sha: string, source: string): boolean {
    if (this.#loadCache.sources.has(sha)) return true;
    if (!this.#loadCache.hasRoomFor(source)) return false;
    const evalCache = this.#evalCache;
    this.#add(this.#loadCache, sha, source);
    this.#undoLog.afterCommit(() => evalCache.remove(sha));
    return true;
  }

  /** Caches a script that has run, and evicts the least recently run ones to make room. */
  recordRun(sha: string, source: string): void {
    if (this.#loadCache.sources.has(sha)) return;
    if (this.unloggedRead !== undefined) return this.#unloggedCache.renew(sha, source);
    const cache = this.#evalCache;
    if (!cache.sources.has(sha)) this.#add(cache, sha, source);
    this.#undoLog.afterCommit(() => cache.renew(sha, source));
  }

  flush(): void {
    const [loadCache, evalCache] = [this.#loadCache, this.#evalCache];
    const unloggedCache = this.#unloggedCache;
    this.#undoLog.record(() => {
      this.#loadCache = loadCache;
      this.#evalCache = evalCache;
      this.#unloggedCache = unloggedCache;
    });
    this.#loadCache = new ScriptCache();
    this.#evalCache = new ScriptCache();
    this.#unloggedCache = new ScriptCache();
  }

  /** Copies the state as snapshot records, each of which is a list of fields. */
  toRecords(): (number | string)[][] {
    const { burst, costly, reserve } = this.meter.levels;
    const records: (number | string)[][] = [];
    if (burst + reserve + costly > 0) records.push([recordKinds.meter, burst, reserve, costly]);
    if (this.hasEvicted) records.push([recordKinds.hasEvicted]);
    for (const [index, { sources }] of [this.#loadCache, this.#evalCache].entries()) {
      for (const [sha, source] of sources) records.push([recordKinds.script, index, sha, source]);
    }
    for (const [sha, { imageBytes }] of this.#compiled.scripts)
      records.push([recordKinds.compiled, sha, imageBytes]);
    return records;
  }

  /** Reads the rest of a snapshot record. Returns false if `kind` does not belong to scripting. */
  tryReadRecord(kind: number, cursor: Cursor): boolean {
    if (kind === recordKinds.meter) {
      const { levels } = this.meter;
      levels.burst = cursor.readVarint();
      levels.reserve = cursor.readVarint();
      levels.costly = cursor.readVarint();
    } else if (kind === recordKinds.script) {
      const cache = [this.#loadCache, this.#evalCache][cursor.readVarint()];
      if (cache === undefined) throw new MalformedError('unknown kind of script in snapshot');
      cache.add(cursor.readString(), cursor.readString());
    } else if (kind === recordKinds.compiled) {
      this.#compiled.renew(cursor.readString(), { imageBytes: cursor.readVarint() });
    } else if (kind === recordKinds.hasEvicted) this.#evalCache.hasEvicted = true;
    else return false;
    return true;
  }

  #add(cache: ScriptCache, sha: string, source: string): void {
    cache.add(sha, source);
    this.#undoLog.record(() => cache.remove(sha));
  }
}
