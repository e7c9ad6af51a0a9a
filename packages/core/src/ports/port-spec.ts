/** Recreates the factory for a store, transport or middleware on a worker thread. */
import type { Port, PortContext, ProcessContext } from './port.ts';

export type PortSpec = NonNullable<Port<unknown>['remote']>;

/** Imports the module only in `open`, so that an import error is reported as a failure to open. */
export function portFromSpec<T, Context extends ProcessContext = PortContext>(
  spec: PortSpec,
): Port<T, Context> {
  const { module, name, options } = spec;
  type CreateFactory = (options: unknown) => Port<T, Context>;
  return {
    open: async (context) => {
      const createFactory = ((await import(module)) as Record<string, CreateFactory>)[name];
      if (createFactory === undefined) throw new TypeError(`${module} exports no function ${name}`);
      return createFactory(options).open(context);
    },
  };
}
