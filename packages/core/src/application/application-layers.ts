/**
 * Runs the application side of each layer. A layer is a protocol extension, such as snapshots. Its
 * application side runs with the state machine, and its engine side runs with the protocol.
 */
import type { Alarm } from '../ports/alarm.ts';
import { DivergedError, type RslError } from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type {
  ApplicationLayerContext,
  ApplicationLayer,
  Layer,
  LayerResponse,
  LayerRequest,
} from '../ports/layer.ts';
import type { Logger } from '../ports/logger.ts';
import type { OpenContext } from '../ports/factory.ts';
import type { SnapshotSource } from './restore.ts';

export interface ApplicationLayersOptions
  extends Omit<
    ApplicationLayerContext,
    'sendToEngine' | 'setAlarms' | 'setDivergedPeers' | 'setDivergence'
  > {
  setAlarms(alarms: readonly Alarm[], channel: number): void;
  /** Reports that other replicas have diverged. */
  setDivergedPeers(error: DivergedError | undefined, channel: number): void;
  /** Reports that this replica may have diverged. */
  setDivergence(error: DivergedError | undefined, channel: number): void;
  sendToEngine(channel: number, response: LayerResponse): void;
}

export class ApplicationLayers implements SnapshotSource {
  readonly #options: ApplicationLayersOptions;
  readonly #logger: Logger;
  readonly #layers = new Map<number, ApplicationLayer>(); // Keyed by the layer's channel number.

  /** The error that stopped the replica, if any. The layers receive it when they are closed. */
  failure: RslError | undefined;

  private constructor(options: ApplicationLayersOptions, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
  }

  static async open(
    layers: readonly Layer[],
    context: OpenContext,
    options: ApplicationLayersOptions,
  ): Promise<ApplicationLayers> {
    const instance = new ApplicationLayers(options, context.logger);
    try {
      for (const { application, channel } of layers)
        instance.#layers.set(channel, await application.open(context));
      return instance;
    } catch (error) {
      await instance.close();
      throw error;
    }
  }

  /** Starts every layer, which makes the snapshot layer load the latest snapshot. */
  async startAndLoadSnapshot(firstSlot: Slot): Promise<'awaiting-snapshot' | void> {
    const options = this.#options;
    let result: 'awaiting-snapshot' | undefined;
    for (const [channel, layer] of this.#layers) {
      const context: ApplicationLayerContext = {
        ...options,
        setAlarms: (alarms) => options.setAlarms(alarms, channel),
        sendToEngine: (response) => options.sendToEngine(channel, response),
        // If this replica has diverged, `setDivergence` persists that fact before stopping it.
        fail: (error) =>
          error instanceof DivergedError && error.verdict === 'this-replica'
            ? options.setDivergence(error, channel)
            : options.fail(error),
        setDivergence: (error) => options.setDivergence(error, channel),
        setDivergedPeers: (error) => options.setDivergedPeers(error, channel),
      };
      result = (await layer.start(context, firstSlot)) ?? result;
    }
    return result;
  }

  onExecuted(slot: Slot, value: Value): void {
    for (const layer of this.#layers.values()) layer.onExecuted(slot, value);
  }

  handleRequest(channel: number, request: LayerRequest): void {
    this.#layers.get(channel)?.onRequest(request);
  }

  /** Closes every layer and never throws, because the log and transport must be closed next. */
  async close(): Promise<void> {
    for (const layer of this.#layers.values()) {
      try {
        await layer.close(this.failure);
      } catch (error) {
        this.#logger.warn({ err: error }, 'failed to close a layer');
      }
    }
  }
}
