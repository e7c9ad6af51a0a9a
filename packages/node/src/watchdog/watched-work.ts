/**
 * The memory through which a thread shows the watchdog's thread what it is running: a slot, a query
 * or a schema. Only the watched thread writes it, except for the phases `writing` and `marked`.
 */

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
  dataDirBytes: 6,
} as const;

const pathBytesMax = 32_768;
/** Any further handlers stay unnamed. */
const namesBytesMax = 65_536;

export interface WatchedWork {
  readonly cells: Int32Array;
  /** Its only element is 0 in a query or a schema. */
  readonly slot: Float64Array;
  readonly dataDir: Uint8Array;
  /** The first name is empty. */
  readonly names: Uint8Array;
}

export const allocateWatchedWork = (): WatchedWork => ({
  cells: new Int32Array(new SharedArrayBuffer(4 * Object.keys(cells).length)),
  slot: new Float64Array(new SharedArrayBuffer(8)),
  dataDir: new Uint8Array(new SharedArrayBuffer(pathBytesMax)),
  names: new Uint8Array(new SharedArrayBuffer(namesBytesMax)),
});

export const withPhase = (state: number, phase: number): number => (state & ~phaseMask) | phase;

export function readHandler({ cells: values, names }: WatchedWork): string {
  const start = Atomics.load(values, cells.nameOffset);
  return Buffer.from(names.slice(start, names.indexOf(0, start))).toString();
}
