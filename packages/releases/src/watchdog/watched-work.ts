/**
 * The memory through which a thread shows the watchdog's thread what it is running: a slot, a query
 * or a schema. Only the watched thread writes it, except for the phases `writing` and `marked`.
 */
import { readMarker, setHostMarker, writeMarker } from './slot-marker.ts';

/**
 * The lowest two bits of the cell `state`. The other bits count the runs. While the watchdog is
 * `writing` the marker, the run cannot end. So no marker appears after its slot has ended.
 */
export const phases = { idle: 0, running: 1, writing: 2, marked: 3 } as const;
export const phaseMask = 3;

/** The indexes in `WatchedWork.cells`. */
export const cells = {
  state: 0,
  /** Set while the watchdog waits for the next run, and must be woken. */
  isAsleep: 1,
  /** Where the running handler's name starts in `names`. Each name ends with a 0. */
  nameOffset: 2,
  /** 0 while the run may take any time. */
  timeoutMs: 3,
  /** The marker's `attempts`, or 0 if the run leaves no marker. */
  attempts: 4,
  isReplay: 5,
  directoriesBytes: 6,
  /** Changes whenever a handler starts. */
  handlerCount: 7,
} as const;

/**
 * Names the global symbol of `inspector.url`, which works only on the main thread. To import it in
 * the middle of a handler would run the application's hooks, and could change the result.
 */
export const inspectorUrlKey = 'rsl.inspectorUrl';

const directoriesBytesMax = 65_536;
/** Any further handlers stay unnamed. */
const namesBytesMax = 65_536;

export interface Directories {
  readonly dataDir: string;
  /** Defined for a group of a host. */
  readonly hostDir?: string | undefined;
}

export interface WatchedWork {
  readonly cells: Int32Array;
  /** Its only element is 0 in a query or a schema. */
  readonly slot: Float64Array;
  /** The node's `Directories`, as JSON. */
  readonly directories: Uint8Array;
  /** The first name is empty. */
  readonly names: Uint8Array;
}

export const allocateWatchedWork = (): WatchedWork => ({
  cells: new Int32Array(new SharedArrayBuffer(4 * Object.keys(cells).length)),
  slot: new Float64Array(new SharedArrayBuffer(8)),
  directories: new Uint8Array(new SharedArrayBuffer(directoriesBytesMax)),
  names: new Uint8Array(new SharedArrayBuffer(namesBytesMax)),
});

export const withPhase = (state: number, phase: number): number => (state & ~phaseMask) | phase;

export function readHandler({ cells: values, names }: WatchedWork): string {
  const start = Atomics.load(values, cells.nameOffset);
  return Buffer.from(names.slice(start, names.indexOf(0, start))).toString();
}

export const readDirectories = ({ cells: values, directories }: WatchedWork): Directories =>
  JSON.parse(Buffer.from(directories.slice(0, values[cells.directoriesBytes])).toString());

/**
 * Writes the marker of the run that began with the state `run`, unless that run has ended. Without
 * `place`, keeps the one that an earlier attempt has found for the same handler.
 */
export function markRun(work: WatchedWork, run: number, handler: string, place?: string): void {
  const read = (cell: number): number => Atomics.load(work.cells, cell);
  const tryLock = (state: number): boolean =>
    Atomics.compareExchange(work.cells, cells.state, state, withPhase(run, phases.writing)) ===
    state;
  if (read(cells.attempts) === 0 || ![run, withPhase(run, phases.marked)].some(tryLock)) return;
  const [slot = 0] = work.slot;
  const [attempts, isReplay] = [read(cells.attempts), read(cells.isReplay) === 1];
  const { dataDir, hostDir } = readDirectories(work);
  const old = readMarker(dataDir);
  const oldPlace = old?.handler === handler ? old.place : '';
  writeMarker(dataDir, { slot, attempts, isReplay, handler, place: place ?? oldPlace });
  if (hostDir !== undefined) setHostMarker(hostDir, /* isPresent */ true);
  Atomics.store(work.cells, cells.state, withPhase(run, phases.marked));
  Atomics.notify(work.cells, cells.state);
}
