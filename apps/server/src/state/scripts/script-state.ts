/**
 * The replicated state of scripting: the script cache, the list of compiled scripts, and a meter of
 * the scripts' recent work. Scripts that bypass the log have their own, which are not replicated.
 */
import { type Cursor, MalformedError } from '../../encoding.ts';
import { CompiledScripts } from '../../lua/compiled-scripts.ts';
import type { MemoryLimits } from '../memory-limits.ts';
import type { UndoLog } from '../undo-log.ts';
import { type ScriptAllowance, ScriptMeter } from './script-meter.ts';
import type { UnloggedRead } from './unlogged-read.ts';

export const recordKinds = { meter: 16, script: 17, hasEvicted: 18, compiled: 19 } as const;

/** Counts the source, its hash, and the entry of a Map. */
export const bytesOfScript = (source: string): number => source.length + 256;

class ScriptCache {
  /** The sources by SHA-1 hash, oldest first. */
  readonly sources = new Map<string, string>();
  hasEvicted = false;
  bytes = 0;

  add(sha: string, source: string): void {
    this.sources.set(sha, source);
    this.bytes += bytesOfScript(source);
  }

  remove(sha: string): void {
    const source = this.sources.get(sha);
    if (source !== undefined) this.bytes -= bytesOfScript(source);
    this.sources.delete(sha);
  }

  /** Makes the script the newest one, and evicts the oldest ones to make room for it. */
  renew(sha: string, source: string, bytesMax: number): void {
    this.remove(sha);
    this.add(sha, source);
    this.trim(bytesMax);
  }

  trim(bytesMax: number): void {
    if (this.bytes <= bytesMax) return;
    this.hasEvicted = true;
    for (const oldest of this.sources.keys()) {
      this.remove(oldest);
      if (this.bytes <= bytesMax) return;
    }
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
  readonly #limits: () => MemoryLimits;
  #loadCache = new ScriptCache();
  #evalCache = new ScriptCache();
  /** Differs between replicas, so a logged command must never depend on it. */
  #unloggedCache = new ScriptCache();
  /** Like the meter, these record work that was done, so a rollback or a flush leaves them. */
  readonly #compiled: CompiledScripts;
  readonly #unloggedCompiled: CompiledScripts;

  constructor(undoLog: UndoLog, limits: () => MemoryLimits) {
    this.#undoLog = undoLog;
    this.#limits = limits;
    const bytesMax = (): number => limits().compiledScriptBytesMax;
    this.#compiled = new CompiledScripts(bytesMax);
    this.#unloggedCompiled = new CompiledScripts(bytesMax);
  }

  /** The size of the replicated caches. */
  get bytes(): number {
    return this.#loadCache.bytes + this.#evalCache.bytes + this.#compiled.bytes;
  }

  /** Also evicts scripts if the memory limit has fallen. */
  beginSlot(elapsedMs: number): void {
    this.meter.beginSlot(elapsedMs);
    this.#evalCache.trim(this.#limits().scriptSourceBytesMax);
    this.#compiled.trim();
  }

  /** Evicts images, and then the scripts of EVAL, if that can free `bytes`. */
  tryFree(bytes: number): void {
    const keptBytes = this.#compiled.bytes + this.#evalCache.bytes - bytes;
    if (keptBytes < 0) return;
    this.#compiled.trim(Math.max(0, keptBytes - this.#evalCache.bytes));
    this.#evalCache.trim(keptBytes);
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
    const { scriptSourceBytesMax } = this.#limits();
    if (this.#loadCache.bytes + bytesOfScript(source) > scriptSourceBytesMax) return false;
    const evalCache = this.#evalCache;
    this.#add(this.#loadCache, sha, source);
    this.#undoLog.afterCommit(() => evalCache.remove(sha));
    return true;
  }

  /** Caches a script that has run, and evicts the least recently run ones to make room. */
  recordRun(sha: string, source: string): void {
    if (this.#loadCache.sources.has(sha)) return;
    const bytesMax = this.#limits().scriptSourceBytesMax;
    if (this.unloggedRead !== undefined) return this.#unloggedCache.renew(sha, source, bytesMax);
    const cache = this.#evalCache;
    if (!cache.sources.has(sha)) this.#add(cache, sha, source);
    this.#undoLog.afterCommit(() => cache.renew(sha, source, bytesMax));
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
    for (const [sha, { compileSteps, imageBytes, source }] of this.#compiled.scripts)
      records.push([recordKinds.compiled, sha, source, imageBytes, compileSteps]);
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
      const [sha, source] = [cursor.readString(), cursor.readString()];
      const [imageBytes, compileSteps] = [cursor.readVarint(), cursor.readVarint()];
      this.#compiled.renew(sha, { source, imageBytes, compileSteps });
    } else if (kind === recordKinds.hasEvicted) this.#evalCache.hasEvicted = true;
    else return false;
    return true;
  }

  #add(cache: ScriptCache, sha: string, source: string): void {
    cache.add(sha, source);
    this.#undoLog.record(() => cache.remove(sha));
  }
}
