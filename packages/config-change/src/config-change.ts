/** `configChange()`: the optional part of a replica that changes a running group's members. */
import { type Factory, InvalidOptionError } from '@rsl/core';
import {
  checkOptionNames,
  type ConfigChangePart,
  coreModuleUrl,
  type OpenContext,
  type OptionNames,
  type ProtocolWrapper,
  resolveWorkerModule,
} from '@rsl/core/protocol';
import type {
  ChangeCallOptions,
  ChangeResult,
  GroupStatus,
  MembersEdit,
  NewMember,
} from './api.ts';
import { ChangeService, type RetireOptions } from './change-service.ts';
import { type ChangeEngineOptions, createChangeWrapper } from './protocol/change-wrapper.ts';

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

/** The `configChange` option of one replica, with the API to inspect and change its group. */
export interface ConfigChange extends ConfigChangePart {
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
 * Enables membership changes: `startReplica({ configChange: configChange() })`. Every member needs
 * it. An instance serves one replica at a time, and can be reused after that replica is closed.
 */
export function configChange(options: ConfigChangeOptions = {}): ConfigChange {
  checkOptionNames(options, optionNames, '', internalOptions);
  const {
    lingerMs,
    onRetired = () => {},
    renewsLostStores = false,
  } = { ...internalOptions, ...options };
  return new ConfigChangeImpl({ onRetired }, { lingerMs, renewsLostStores });
}

/** Returns a factory for the protocol's wrapper. Exported for a worker thread to import. */
export const configChangeWorkerEntry = (
  options: ChangeEngineOptions,
): Factory<ProtocolWrapper> => ({
  coreModuleUrl,
  open: async () => createChangeWrapper(options),
});

class ConfigChangeImpl implements ConfigChange {
  readonly wrapper: Factory<ProtocolWrapper>;
  readonly #retireOptions: RetireOptions;
  #service: ChangeService | undefined;

  constructor(retireOptions: RetireOptions, options: ChangeEngineOptions) {
    const module = resolveWorkerModule('./remote.js', import.meta.url).href;
    this.#retireOptions = retireOptions;
    this.wrapper = {
      ...configChangeWorkerEntry(options),
      remote: { module, name: 'configChangeWorkerEntry', options },
    };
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

  openService(context: OpenContext): ChangeService {
    if (this.#service?.isRunning === true) {
      const reason = 'this configChange() is in use by a running replica; create one per replica';
      throw new InvalidOptionError('configChange', reason);
    }
    this.#service = new ChangeService(context, this.#retireOptions);
    return this.#service;
  }
}
