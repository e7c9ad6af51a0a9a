/** Tells the watches on a replica which results the executed slots may have changed. */
import { QueryFailedError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { AnyDefinition, WatchKey } from './definition.ts';
import type { MachineCodec } from './machine-codec.ts';

/** The changes of a machine's state, by the keys of `watchKeys`. For `@rsl/client`. */
export interface ChangeFeed {
  /**
   * Returns the keys of an encoded query, or none if any slot may change its result. Throws
   * RSL_QUERY_FAILED.
   */
  keysOf(query: Uint8Array): readonly WatchKey[];
  /**
   * Calls `listener` with each key that is marked, and with undefined if any result may have
   * changed. The calls occur in the middle of a slot. Returns a function that unsubscribes.
   */
  subscribe(listener: (key: WatchKey | undefined) => void): () => void;
}

const keysMax = 64;

export class MachineChangeFeed implements ChangeFeed {
  readonly #keysByQuery: ReadonlyMap<string, ((args: unknown) => unknown) | undefined>;
  readonly #codec: MachineCodec;
  #listeners: readonly ((key: WatchKey | undefined) => void)[] = [];

  constructor({ watchKeys = {} }: AnyDefinition, codec: MachineCodec) {
    this.#keysByQuery = new Map(Object.entries(watchKeys));
    this.#codec = codec;
  }

  keysOf(query: Uint8Array): readonly WatchKey[] {
    if (this.#keysByQuery.size === 0) return [];
    const { args, name } = this.#codec.decodeCommand(query);
    const keysOfArgument = this.#keysByQuery.get(name);
    if (keysOfArgument === undefined) return [];
    try {
      const keys = [keysOfArgument(args)].flat();
      if (!keys.every((key) => typeof key === 'string' || typeof key === 'number'))
        throw new TypeError('expected a string, a number, or an array of them');
      // A client chooses the argument, and each key takes memory. Without keys, none is missed.
      return keys.length > keysMax ? [] : keys;
    } catch (cause) {
      const reason = `watchKeys.${name} failed: ${messageOf(cause)}`;
      throw new QueryFailedError(reason, { cause, query: name });
    }
  }

  subscribe(listener: (key: WatchKey | undefined) => void): () => void {
    this.#listeners = [...this.#listeners, listener];
    return () => void (this.#listeners = this.#listeners.filter((other) => other !== listener));
  }

  /** The value of `context.markChanged`. It never throws, so replicas with watches act the same. */
  readonly markChanged = (key?: WatchKey): void => {
    for (const listener of this.#listeners) listener(key);
  };
}
