import type { InitialState, Membership } from '../paxos/membership.ts';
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
import type { PortContext } from '../ports/port.ts';
import type { SnapshotSource } from '../engine/recovery.ts';

export interface ApplicationLayersOptions extends Omit<ApplicationLayerContext, 'respond'> {
  respond(channel: number, answer: LayerResponse): void;
}

/** The halves of layers beside the state machine, by their channels. */
export class ApplicationLayers implements SnapshotSource {
  readonly #host: ApplicationLayersOptions;
  readonly #logger: Logger;
  readonly #layers = new Map<number, ApplicationLayer>();

  private constructor(host: ApplicationLayersOptions, logger: Logger) {
    this.#host = host;
    this.#logger = logger;
  }

  /** Opens all of them, or leaves none open. */
  static async open(
    layers: readonly Layer[],
    context: PortContext,
    host: ApplicationLayersOptions,
  ): Promise<ApplicationLayers> {
    const besides = new ApplicationLayers(host, context.logger);
    try {
      for (const { application, channel } of layers)
        besides.#layers.set(channel, await application.open(context));
      return besides;
    } catch (error) {
      await besides.close();
      throw error;
    }
  }

  get isEmpty(): boolean {
    return this.#layers.size === 0;
  }

  async loadLatest(firstSlot: Slot): Promise<'awaiting-snapshot' | void> {
    const host = this.#host;
    let begun: 'awaiting-snapshot' | undefined;
    for (const [channel, layer] of this.#layers) {
      const answer = (what: LayerResponse): void => host.respond(channel, what);
      const fail = (error: Error): void => host.fail(error);
      const founded = (on: InitialState): void => host.setInitialState(on);
      const governed = (by: Membership): void => host.setMembership(by);
      const { initialState, group, state } = host;
      const given = {
        state,
        group,
        initialState,
        setInitialState: founded,
        setMembership: governed,
        respond: answer,
        fail,
      };
      const own = await layer.start(given, firstSlot);
      if (own !== undefined) begun = own;
    }
    return begun;
  }

  onExecuted(slot: Slot, value: Value): void {
    for (const layer of this.#layers.values()) layer.onExecuted(slot, value);
  }

  handleRequest(channel: number, order: LayerRequest): void {
    this.#layers.get(channel)?.onRequest(order);
  }

  /** All of them, whatever one says: log and transport are still to be closed after them. */
  async close(): Promise<void> {
    for (const layer of this.#layers.values()) {
      try {
        await layer.close();
      } catch (error) {
        this.#logger.warn({ err: error }, 'a layer did not close well');
      }
    }
  }
}
