/** Starts the nodes and clients of `rsl-bench breadth`, all in the process of the section. */
import {
  type CallOptions,
  connect,
  type Machine,
  type NodeOptions,
  type RslClient,
  type RslNode,
  silentLogger,
  startNode,
} from '@rsl/node';
import { findFreeAddresses } from '../free-ports.ts';
import { makeRow, type Range, type Row, times } from './machines/rows.ts';
import type { Section } from './section.ts';

type Options<M extends Machine> = Partial<NodeOptions<M>>;

/** No operation should fail merely because the scale is large or the computer is busy. */
export const patient: CallOptions = { timeoutMs: 300_000 };
const defaults = { logger: silentLogger, queryTimeoutMs: 120_000, slotTimeoutMs: 600_000 };
const rowsPerCommand = 5_000;
const commandsInFlight = 250;

/** The node saves a snapshot only on request, so that none runs during a measurement. */
export async function start<M extends Machine>(
  section: Section,
  machine: M,
  options: Options<M> = {},
): Promise<RslNode<M>> {
  const all = { ...defaults, machine, dataDir: section.newPath(), ...options };
  const node = await startNode(all as NodeOptions<M>);
  node.snapshots.pauseSaving();
  return node;
}

export interface NodeWithClient<M extends Machine> {
  readonly node: RslNode<M>;
  readonly client: RslClient<M>;
  readonly address: string;
  close(this: void): Promise<void>;
}

export async function startWithClient<M extends Machine>(
  section: Section,
  machine: M,
  options: Options<M> = {},
): Promise<NodeWithClient<M>> {
  const [address = ''] = await findFreeAddresses(1);
  const node = await start(section, machine, { ...options, listen: address });
  const client = connect<M>({ addresses: [address] });
  return { node, client, address, close: () => client.close().then(() => node.close()) };
}

/** Closes `resource` once `work` has ended. */
export async function thenClose<T>(resource: { close(): unknown }, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } finally {
    await resource.close();
  }
}

/** Returns the addresses of the members 1 to `count`. */
export async function findMembers(count: number): Promise<Record<number, string>> {
  const addresses = await findFreeAddresses(count);
  return Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
}

export async function startGroup<M extends Machine>(
  section: Section,
  machine: M,
  members: Record<number, string>,
  optionsOf: (id: number) => Options<M> = () => ({}),
): Promise<RslNode<M>[]> {
  const ids = Object.keys(members).map(Number);
  const nodes = await Promise.all(
    ids.map((id) => start(section, machine, { id, members, ...optionsOf(id) })),
  );
  await nodes[0]?.createGroup(patient);
  return nodes;
}

/** Adds the rows with the IDs below `count`, through a machine's command. */
export async function fill(
  command: (range: Range, options: CallOptions) => Promise<unknown>,
  count: number,
): Promise<void> {
  for (let from = 0; from < count; from += rowsPerCommand)
    await command({ from, before: Math.min(count, from + rowsPerCommand) }, patient);
}

/** Like `fill`, with one command for each row. */
export async function putRows(
  put: (row: Row, options: CallOptions) => Promise<unknown>,
  { before, from }: Range,
): Promise<void> {
  for (let first = from; first < before; first += commandsInFlight) {
    const count = Math.min(commandsInFlight, before - first);
    await Promise.all(times(count, (i) => put(makeRow(first + i), patient)));
  }
}
