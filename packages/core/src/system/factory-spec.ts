/** Recreates the factory for a store, transport or protocol wrapper on a worker thread. */
import { checkNoDuplicateCore } from '../errors/duplicate-core.ts';
import { bundleError } from '../errors/environment.ts';
import type { Factory, OpenContext, ProcessContext } from '../ports/factory.ts';

/** Describes a factory as plain data: the function that creates it, and that function's options. */
export type FactorySpec = NonNullable<Factory<unknown>['remote']>;

/**
 * Returns the factory that `spec` describes. The module is imported only in `open`, so that an
 * import error is reported as a failure to open.
 */
export function factoryFromSpec<T, Context extends ProcessContext = OpenContext>(
  spec: FactorySpec,
): Factory<T, Context> {
  const { module, name, options } = spec;
  type CreateFactory = (options: unknown) => Factory<T, Context>;
  return {
    open: async (context) => {
      const createFactory = ((await import(module)) as Record<string, CreateFactory>)[name];
      if (createFactory === undefined) throw bundleError(`${module} exports no function ${name}`);
      const factory = createFactory(options);
      // Reject a factory that was built with a different copy of @rsl/core.
      checkNoDuplicateCore({ [name]: factory });
      return factory.open(context);
    },
  };
}
