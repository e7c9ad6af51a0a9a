/** Recreates a `Port` (a factory for a store, transport or middleware) on a worker thread. */
import type { Port, PortContext, ProcessContext } from './port.ts';

export type PortSpec = NonNullable<Port<unknown>['remote']>;

/** The module is imported lazily, so that an error in it is reported like any failure to open. */
export function portFromSpec<T, Context extends ProcessContext = PortContext>(
  spec: PortSpec,
): Port<T, Context> {
  const { module, name, options } = spec;
  type Factory = (options: unknown) => Port<T, Context>;
  return {
    open: async (context) => {
      const factory = ((await import(module)) as Record<string, Factory>)[name];
      if (factory === undefined) throw new TypeError(`${module} exports no function ${name}`);
      return factory(options).open(context);
    },
  };
}
