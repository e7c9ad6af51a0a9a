/** The handling of options that `connect` shares with `startNode` from @rsl/node. */
import { InvalidOptionError } from '@rsl/core';
import { type HostPort, parseAddress, type TlsControl } from '@rsl/transport-tcp';

/** The default group name for `startNode` and `connect`. */
export const defaultGroup = 'default';

/** Describes a value for an error message, without printing the contents of an object. */
export function describeValue(value: unknown): string {
  if (typeof value === 'string') return `'${value}'`;
  if (typeof value !== 'object' || value === null) return String(value);
  return Array.isArray(value) ? 'an array' : 'an object';
}

/** True for an object that is not a collection, such as an array or a `Map`. */
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !(Symbol.iterator in value);

/** Tells a custom implementation from a set of options. False for any collection. */
export const hasMethod = (value: unknown, name: string): boolean =>
  isRecord(value) && typeof value[name] === 'function';

/** Parses `host:port`. Throws RSL_INVALID_OPTION, which names `option`. */
export function parseHostPort(option: string, text: unknown): HostPort {
  const address = typeof text === 'string' ? parseAddress(text) : undefined;
  if (address !== undefined) return address;
  const reason = `expected host:port, such as '127.0.0.1:7001', got ${describeValue(text)}`;
  throw new InvalidOptionError(option, reason);
}

/**
 * Runs `create`, and adds `prefix` to the option name in any InvalidOptionError: with the prefix
 * `log`, `sync` becomes `log.sync`. The top-level options `tls` and `resolve` get no prefix.
 */
export function withOptionPrefix<T>(prefix: string, create: () => T): T {
  try {
    return create();
  } catch (error) {
    if (!(error instanceof InvalidOptionError) || /^(tls|resolve)\b/.test(error.option))
      throw error;
    const reason = error.message.slice(`${error.option}: `.length);
    throw new InvalidOptionError(`${prefix}.${error.option}`, reason);
  }
}

/** Combines `controls` into one `TlsControl`. The list is empty if TLS is not in use. */
export function combineTlsControls(controls: readonly TlsControl[]): TlsControl {
  return {
    async reloadTls(changes) {
      const problem = 'was not set at startup, so it cannot be reloaded; restart to enable TLS';
      if (controls.length === 0) throw new InvalidOptionError('tls', problem);
      // All have the same TLS options, and a transport, whose checks are the strictest, comes
      // first. Either all of them accept the changes, or none does.
      for (const control of controls) await control.reloadTls(changes);
    },
    tlsStatus: () => controls[0]?.tlsStatus(),
  };
}
