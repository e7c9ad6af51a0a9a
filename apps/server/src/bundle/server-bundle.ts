/** Encodes the server's own commands as *bundles*, the log's format for Redis commands. */
import { Args } from '../args.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { BundleWriter } from './bundle-writer.ts';

/** Returns a bundle with one command, which gets a RESP2 reply. `values` are encoded as latin1. */
export function encodeServerBundle(
  command: StateCommand,
  values: readonly (number | string)[],
): Buffer {
  const respVersion = 2;
  const initialCapacity = 0;
  const bundle = new BundleWriter(respVersion, initialCapacity);
  bundle.add(command.id, Args.of(values.map(String)));
  return bundle.bytes;
}
