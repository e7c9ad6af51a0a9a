/** Bootstraps a simulated group, retrying until it succeeds, as an operator would. */
import type { SimProcess } from './nodes/process.ts';
import type { SimWorld } from './system/world.ts';

/** The codes of the errors that the simulator's injected faults can cause. */
const retryableCodes = new Set(['RSL_BOOTSTRAP_INCOMPLETE', 'RSL_CLOSED', 'RSL_STORAGE_FAILED']);

export interface SimBootstrapOptions {
  readonly world: SimWorld;
  /** The process on which `bootstrap` is called. */
  readonly coordinator: SimProcess;
  readonly onFailure: (error: unknown) => void;
}

export class SimBootstrap {
  readonly #options: SimBootstrapOptions;
  isDone = false;

  constructor(options: SimBootstrapOptions) {
    this.#options = options;
  }

  start(): void {
    const { onFailure, coordinator, world } = this.#options;
    const retry = (): void => world.schedule(200, () => this.start());
    if (this.isDone) return;
    if (coordinator.replica === undefined) return retry();
    coordinator.exitListeners.add(retry);
    coordinator
      .call((node) => node.createGroup({ timeoutMs: 5_000 }))
      .then(
        () => {
          coordinator.exitListeners.delete(retry);
          this.isDone = true;
        },
        (error: { readonly code?: string }) => {
          // If the listener is gone, the process has exited and a retry is already scheduled.
          if (!coordinator.exitListeners.delete(retry)) return;
          // The coordinator may have stored the configuration just before it crashed.
          const hasGroup = (coordinator.replica?.status().configuration ?? 0) > 0;
          if (error.code === 'RSL_ALREADY_BOOTSTRAPPED' && hasGroup) this.isDone = true;
          else if (retryableCodes.has(error.code ?? '')) retry();
          else onFailure(error);
        },
      );
  }
}
