/**
 * Keeps a logger that runs on only some replicas from changing a transaction. The checksum knows an
 * object by the path of its first read, and each first read counts toward the call's limit. A view
 * that a logger has reached is therefore *provisional*, and gets both when the handler reaches it.
 *
 * Only the stack tells who reads, and that takes microseconds. So it is asked only for the items of
 * a *scanned* view: one whose `toJSON` was looked up, or whose keys a `for…in` loop has listed.
 */
import { framesBelow } from '../guards/call-sites.ts';
import type { Guard } from '../guards/determinism.ts';
import type { View } from './view.ts';

/** Covers the traps of a view, and the built-in functions that have called them. */
const framesMax = 6;
/** `@rsl/releases` gives this name to the script of a copy. */
const copyScript = /rsl-release-\w+\.js$/;
/** The library's own reads pass through these. */
const libraryReaders = /^(readInto|reduce|reduceRight)$/;
/** One of these passes a read on to the view of a row; see deferred-views.ts. */
const rowTraps = /^(readRowField|forwardToRowView)$/;

/** True for `JSON.stringify`, and for other code outside the copy and the library. */
function isLoggerReading(view: View): boolean {
  const sites = framesBelow(Reflect.get(view, 'get') as Guard, framesMax + 1);
  const readers = sites.filter((site) => !rowTraps.test(site.getFunctionName() ?? ''));
  for (const site of readers.slice(0, framesMax)) {
    const [name, file] = [site.getFunctionName() ?? '', site.getFileName()];
    if (libraryReaders.test(name)) return false;
    if (!file && name === 'stringify') return true;
    if (file && name !== 'getOwnPropertyDescriptor') return !copyScript.test(file);
  }
  return false;
}

/** Exists from the first scan of a transaction to its end. */
export class LoggerReads {
  readonly provisional = new Set<View>();
  /** The memory of the provisional views. */
  bytes = 0;
  /** The value is true until the scan has listed the keys, which it does only once. */
  readonly #scanned = new Map<View, boolean>();

  onScan(view: View, awaitsKeys: boolean): void {
    this.#scanned.set(view, awaitsKeys);
  }

  onKeysListed(view: View): void {
    if (this.#scanned.get(view) === true) this.#scanned.set(view, false);
    else this.#scanned.delete(view);
  }

  /** Returns whether the item of `parent` that is being reached is for a logger. */
  pollReader(parent: View): boolean {
    if (this.provisional.has(parent)) return true;
    if (!this.#scanned.has(parent)) return false;
    if (isLoggerReading(parent)) return true;
    this.#scanned.delete(parent);
    return false;
  }
}
