/** Encodes the server's own commands as *bundles*, the log's format for Redis commands. */
import { Args } from '../args.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { BundleWriter } from './bundle-writer.ts';

/** Returns a bundle with one command, which gets a RESP2 reply. `values` are encoded as latin1. */
export function encodeServerBundle(
  command: StateCommand,
  values: readonly (number | string)[],
): Buffer {
  const words = values.map(String);
  const args = new Args();
  args.clear(Buffer.from(words.join(''), 'latin1'));
  let end = 0;
  for (const { length } of words) args.add(end, (end += length));
  const [respVersion, initialCapacity] = [2, 0] as const;
  const bundle = new BundleWriter(respVersion, initialCapacity);
  bundle.add(command.id, args);
  return bundle.bytes;
}
