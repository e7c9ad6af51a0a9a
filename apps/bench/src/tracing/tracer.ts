/** Collects the trace events and GC pauses of one replica between `start` and `stop`. */
import { type Interval, nowMs } from './clock.ts';
import { GcPauseRecorder } from './gc-pause-recorder.ts';

/** `sent` and `vote-received` occur on the leader, and `received` and `voted` on a follower. */
export type SlotStage =
  | 'appended'
  | 'sent'
  | 'received'
  | 'durable'
  | 'voted'
  | 'vote-received'
  | 'executing'
  | 'executed';

/** For an event that sends or receives a frame, `peer` is the ID of the other replica. */
export type TraceEvent = readonly [stage: SlotStage, slot: number, atMs: number, peer?: number];

export interface RecordedTrace {
  /** In chronological order. */
  readonly events: readonly TraceEvent[];
  readonly sampledCommands: readonly (readonly [commandId: number, slot: number])[];
  readonly gcPauses: readonly Interval[];
}

/** Returns n, such that one command in n is traced. Under light load, every command is traced. */
export const samplingIntervalFor = (inFlight: number): number => (inFlight < 64 ? 1 : 1_024);

/**
 * Whether to trace the command with this pseudorandom 32-bit ID. Clients and replicas sample the
 * same commands: those in the lowest `1 / interval` of the ID range. Do not use `id % interval`,
 * because the generator's low bits are not random enough.
 */
export const isSampled = (id: number, interval: number): boolean => id * interval < 2 ** 32;

export class Tracer {
  isEnabled = false;
  #events: TraceEvent[] = [];
  #sampledCommands: [number, number][] = [];
  readonly #gcRecorder = new GcPauseRecorder();

  start(): void {
    this.#events = [];
    this.#sampledCommands = [];
    this.#gcRecorder.start();
    this.isEnabled = true;
  }

  record(stage: SlotStage, slot: number | undefined, peer = 0): void {
    if (this.isEnabled && slot !== undefined) this.#events.push([stage, slot, nowMs(), peer]);
  }

  recordSampledCommand(commandId: number, slot: number): void {
    this.#sampledCommands.push([commandId, slot]);
  }

  stop(): RecordedTrace {
    this.isEnabled = false;
    const gcPauses = this.#gcRecorder.stop();
    return { events: this.#events, sampledCommands: this.#sampledCommands, gcPauses };
  }
}
