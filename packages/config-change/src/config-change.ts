/** `configChange()`: a layer (replica extension) that changes the membership of a running group. */
import { type Factory, InvalidOptionError } from '@rsl/core';
import { checkOptionNames, type OptionNames, resolveWorkerModule } from '@rsl/core/internal';
import {
  type ApplicationLayer,
  coreModuleUrl,
  type EngineLayer,
  type Layer,
  type OpenContext,
} from '@rsl/core/protocol';
import type {
  ChangeCallOptions,
  ChangeResult,
  GroupStatus,
  MembersEdit,
  NewMember,
} from './api.ts';
import { ChangeService, type RetireOptions } from './change-service.ts';
import { changeChannel, changeLayerName } from './messages.ts';
import { type ChangeEngineOptions, createChangeEngineLayer } from './protocol/engine-layer.ts';

/** Options for `configChange()`. */
export interface ConfigChangeOptions {
  /**
   * A replica stops being a member if its data is lost or rolled back. If this option is true, the
   * replica is added back automatically once it has caught up. If false (the default), you must
   * call `change({ renew })`.
   */
  readonly renewsLostStores?: boolean;
  /**
   * Called when this replica has been removed from the group, 5 s before it stops. Use it to send
   * clients to other replicas.
   */
  readonly onRetired?: () => void;
}

/** The reconfiguration layer of one replica, with the API to inspect and change its group. */
export interface ConfigChange extends Layer {
  /**
   * Applies `edit` to the latest configuration. Can be called on any member. Commands pause only
   * for about one round trip, when the new configuration takes over.
   *
   * A replica to be added must be running and reachable, and may have an empty log. It is allowed
   * to fetch the group's data as soon as the change begins, and catches up before it votes.
   *
   * Resolves once every member has all slots that precede the new configuration, so that removed
   * members can be shut down; see `ChangeResult.waitingFor` for exceptions. The empty edit `{}`
   * changes nothing, and waits in that way for the last change that this replica knows of.
   *
   * Rejects with:
   * - RSL_ILLEGAL_CHANGE, without changing anything, if the edit violates one of `changeRules`.
   * - RSL_CHANGE_UNFINISHED if the change has not taken effect by the timeout.
   * - RSL_CLOSED if the replica is not running.
   */
  change(edit: MembersEdit, options?: ChangeCallOptions): Promise<ChangeResult>;
  /** This replica's view of the group, at most one second old. Undefined if it has no group. */
  readonly group: GroupStatus | undefined;
}

const internalOptions = { lingerMs: 5_000 };

const optionNames: OptionNames<ConfigChangeOptions> = {
  onRetired: true,
  renewsLostStores: true,
};

const callOptionNames: OptionNames<ChangeCallOptions> = {
  force: true,
  timeoutMs: true,
  onProgress: true,
};

const editNames: OptionNames<MembersEdit> = {
  remove: true,
  add: true,
  promote: true,
  demote: true,
  move: true,
  renew: true,
  cookie: true,
};

const newMemberNames: OptionNames<NewMember> = { id: true, addresses: true, role: true };

const movedMemberNames: OptionNames<Omit<NewMember, 'role'>> = { id: true, addresses: true };

/**
 * Enables membership changes: `startReplica({ layers: [configChange()] })`. This layer must be last
 * in `layers`, so list it after `snapshots()`. Every member needs the layer. An instance serves one
 * replica at a time, and can be reused after that replica is closed.
 */
export function configChange(options: ConfigChangeOptions = {}): ConfigChange {
  checkOptionNames(options, optionNames, '', internalOptions);
  const {
    lingerMs,
    onRetired = () => {},
    renewsLostStores = false,
  } = { ...internalOptions, ...options };
  return new ConfigChangeLayer({ onRetired }, { lingerMs, renewsLostStores });
}

/** Returns a factory for the layer's protocol code. Exported for a worker thread to import. */
export const configChangeWorkerEntry = (options: ChangeEngineOptions): Factory<EngineLayer> => ({
  coreModuleUrl,
  open: async () => createChangeEngineLayer(options),
});

class ConfigChangeLayer implements ConfigChange {
  readonly name = changeLayerName;
  readonly channel = changeChannel;
  readonly isLast = true;
  readonly engine: Factory<EngineLayer>;
  readonly application: Factory<ApplicationLayer>;
  readonly #retireOptions: RetireOptions;
  #service: ChangeService | undefined;

  constructor(retireOptions: RetireOptions, options: ChangeEngineOptions) {
    const module = resolveWorkerModule('./remote.js', import.meta.url).href;
    this.#retireOptions = retireOptions;
    this.engine = {
      ...configChangeWorkerEntry(options),
      remote: { module, name: 'configChangeWorkerEntry', options },
    };
    this.application = { open: (context) => this.#open(context) };
  }

  get group(): GroupStatus | undefined {
    return this.#service?.group;
  }

  async change(edit: MembersEdit, options: ChangeCallOptions = {}): Promise<ChangeResult> {
    checkOptionNames(edit, editNames, 'edit.');
    for (const member of edit.add ?? []) checkOptionNames(member, newMemberNames, 'edit.add.');
    for (const member of edit.move ?? []) checkOptionNames(member, movedMemberNames, 'edit.move.');
    checkOptionNames(options, callOptionNames);
    if (this.#service === undefined) throw ChangeService.notRunningError();
    return this.#service.change(edit, options);
  }

  async #open(context: OpenContext): Promise<ApplicationLayer> {
    if (this.#service?.isRunning === true) {
      const reason = 'this configChange() is in use by a running replica; create one per replica';
      throw new InvalidOptionError('layers', reason);
    }
    this.#service = new ChangeService(context, this.#retireOptions);
    return this.#service;
  }
}
