/**
 * Finds the `vm` context in which a test runner such as Jest has loaded this library. A copy must
 * be compiled there too, or its `[]` would not be an instance of the `Array` that it is given.
 */
import vm from 'node:vm';

/** Returns undefined in the main context, which is where `vm` compiles by default. */
export function findOwnContext(): vm.Context | undefined {
  if (vm.runInThisContext('Object') === Object) return undefined;
  // `vm` accepts only the object that the context was made from. Node forwards the reads of
  // globals to that object, so it is the receiver of a global's getter.
  const receivers: object[] = [];
  const name = '__rslContext';
  function get(this: object): void {
    receivers.push(this);
  }
  Object.defineProperty(globalThis, name, { get, configurable: true });
  Reflect.get(globalThis, name);
  Reflect.deleteProperty(globalThis, name);
  return [...receivers, globalThis].find((object) => vm.isContext(object));
}
