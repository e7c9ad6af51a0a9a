import type { PeerAddress } from '../ports/transport.ts';
import type { SimProcess } from './process.ts';
import type { SimWorld } from './world.ts';

/** Ends of a replica that say what was done to it, and of a bootstrap that is to be tried again. */
const again = new Set(['RSL_BOOTSTRAP_INCOMPLETE', 'RSL_CLOSED', 'RSL_STORAGE_FAILED']);

export interface SimBootstrapOptions {
  readonly world: SimWorld;
  /** It is asked by whoever looks after the group. */
  readonly coordinator: SimProcess;
  readonly members: readonly PeerAddress[];
  readonly onFailure: (error: unknown) => void;
}

/** Whoever looks after the group asks again until it is formed. */
export class SimBootstrap {
  readonly #options: SimBootstrapOptions;
  isDone = false;

  constructor(options: SimBootstrapOptions) {
    this.#options = options;
  }

  start(): void {
    const { onFailure, coordinator, members, world } = this.#options;
    const later = (): void => world.schedule(200, () => this.start());
    if (this.isDone) return;
    if (coordinator.replica === undefined) return later();
    const gone = (): void => later();
    coordinator.exitListeners.add(gone);
    coordinator.replica.bootstrap(members, { timeoutMs: 5_000 }).then(
      () => {
        coordinator.exitListeners.delete(gone);
        this.isDone = true;
      },
      (error: { readonly code?: string }) => {
        if (!coordinator.exitListeners.delete(gone)) return;
        if (again.has(error.code ?? '')) later();
        else onFailure(error);
      },
    );
  }
}
