import type { Port, PortContext, ProcessContext } from '../ports/port.ts';
import type { RemotePortSpec } from './messages.ts';

/**
 * What `remote` of a port names, on this thread. It is loaded when it is wanted, so that what its
 * module throws is told like any other error.
 */
export function remotePort<T, Context extends ProcessContext = PortContext>({
  module,
  name,
  options,
}: RemotePortSpec): Port<T, Context> {
  type Factory = (options: unknown) => Port<T, Context>;
  return {
    open: async (context) => {
      const exported = (await import(module)) as Record<string, Factory>;
      const factory = exported[name];
      if (factory === undefined) throw new TypeError(`${module} exports no function ${name}`);
      return factory(options).open(context);
    },
  };
}
