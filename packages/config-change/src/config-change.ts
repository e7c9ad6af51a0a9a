import { InvalidOptionError } from '@rsl/core';
import type { ApplicationLayer, EngineLayer, Layer, Port, PortContext } from '@rsl/core/protocol';
import type { ChangeCallOptions, ChangeResult, GroupStatus } from './api.ts';
import { ChangeService } from './change-service.ts';
import type { MembersEdit } from './protocol/change-rules.ts';
import {
  createChangeEngineLayer,
  type ChangeEngineOptions as EngineOptions,
} from './protocol/engine-layer.ts';
import { changeChannel } from './messages.ts';

/** All may be left out. */
export interface ConfigChangeOptions extends Partial<EngineOptions> {
  /**
   * A replica that was removed ends by itself, with RSL_RETIRED, so long after nobody needs it any
   * more: commands that its callers wait for end meanwhile. 0 … 3,600,000 ms; 5,000 unless given.
   */
  readonly lingerMs?: number;
  /** This replica was removed, and ends in `lingerMs`: send callers elsewhere. */
  readonly onRetired?: () => void;
}

/** A layer for one replica, and the operator's hand on its group. */
export interface ConfigChange extends Layer {
  /**
   * Makes the next configuration out of the newest one, from whichever replica. Who is added must
   * run, with a store of its own, and is given everything before it votes; a store that knows no
   * group yet needs no more than to be reached. Commands go on meanwhile; at the change itself they
   * wait for about a round trip.
   *
   * Resolves once all members hold everything from before: then nobody needs those that were
   * removed. RSL_ILLEGAL_CHANGE with the `rule` that refuses it, and nothing has changed;
   * RSL_CHANGE_UNFINISHED at the time-out, unless the change is in force by then; RSL_CLOSED.
   */
  change(edit: MembersEdit, options?: ChangeCallOptions): Promise<ChangeResult>;
  /** The group as this replica sees it, at most a second old; undefined while it is in none. */
  readonly group: GroupStatus | undefined;
}

const defaultLingerMs = 5_000;

/**
 * Lets the members of a group be changed, for `startReplica({ layers: [configChange()] })`, behind
 * `snapshots` if there are any. All members need it. One for each replica; when that was closed it
 * may be used for the next start.
 */
export function configChange({
  lingerMs = defaultLingerMs,
  onRetired = () => {},
  renewsLostStores = false,
}: ConfigChangeOptions = {}): ConfigChange {
  if (!Number.isSafeInteger(lingerMs) || lingerMs < 0 || lingerMs > 3_600_000) {
    throw new InvalidOptionError('lingerMs', `is an integer from 0 to 3,600,000, not ${lingerMs}`);
  }
  return new OneReplicasGroup({ lingerMs, onRetired }, { renewsLostStores });
}

/** The engine's half on another thread; see `Port.remote`. */
export const remoteConfigChange = (options: EngineOptions): Port<EngineLayer> => ({
  open: async () => createChangeEngineLayer(options),
});

class OneReplicasGroup implements ConfigChange {
  readonly name = 'config-change';
  readonly channel = changeChannel;
  readonly isLast = true;
  readonly engine: Port<EngineLayer>;
  readonly application: Port<ApplicationLayer>;
  readonly #retiring: { readonly lingerMs: number; readonly onRetired: () => void };
  #callers: ChangeService | undefined;

  constructor(retiring: { lingerMs: number; onRetired: () => void }, options: EngineOptions) {
    const file = import.meta.url.endsWith('.ts') ? './index.ts' : './index.js';
    const module = new URL(file, import.meta.url).href;
    this.#retiring = retiring;
    this.engine = {
      ...remoteConfigChange(options),
      remote: { module, name: 'remoteConfigChange', options },
    };
    this.application = { open: (context) => this.#open(context) };
  }

  get group(): GroupStatus | undefined {
    return this.#callers?.group;
  }

  async change(edit: MembersEdit, options: ChangeCallOptions = {}): Promise<ChangeResult> {
    if (this.#callers === undefined) throw ChangeService.notRunningError();
    return this.#callers.change(edit, options);
  }

  async #open(context: PortContext): Promise<ApplicationLayer> {
    if (this.#callers?.isRunning === true) {
      const why = 'this configChange() is another replica’s, which runs; each needs its own';
      throw new InvalidOptionError('layers', why);
    }
    this.#callers = new ChangeService(context, this.#retiring);
    return this.#callers;
  }
}
