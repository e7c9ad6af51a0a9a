/** Compares each handler of a section, on a node, with the same function on plain objects. */
import type { CallOptions } from '@rsl/node';
import {
  type Collections,
  collectionsDefinition,
  type Handler,
  type Suite,
  type Suites,
} from './machines/collections.ts';
import { fill, patient, startWithClient } from './nodes.ts';
import { formatCount, type Section } from './section.ts';
import { prepared, repeat, repeatSync, throughJson } from './timing.ts';

type Call = (args: unknown, options: CallOptions) => Promise<unknown>;
type Calls = Record<string, Call>;

const units: Partial<Record<keyof Collections, string>> = { ids: 'numbers', byKey: 'keys' };

export async function compareHandlers(section: Section, { machine, suites }: Suites) {
  for (const suite of suites) await compareSuite(section, machine, suite);
}

async function compareSuite(section: Section, machine: Suites['machine'], suite: Suite) {
  const { field, kind, through = 'node', width = 1 } = suite;
  const size = suite.isSizeFixed ? suite.size : section.scaled(suite.size);
  const caller = through === 'node' ? '' : `, ${through}`;
  const titleOf = (name: string): string =>
    `${name}, ${formatCount(size)} ${units[field] ?? 'rows'}${caller}`;
  const handlers = Object.entries(suite.handlers);
  if (!handlers.some(([name]) => section.isSelected(titleOf(name)))) return;

  const ends = await startWithClient(section, machine);
  const callOf = (table: object, name: string): Call => (table as Calls)[name] as Call;
  const { commands, queries } = collectionsDefinition;
  const plain = collectionsDefinition.state();
  let isFilled = false;
  /** Both states must be equal before each operation, but get different numbers of commands. */
  const refill = async (): Promise<void> => {
    if (isFilled && kind === 'queries') return;
    await fill((range) => callOf(ends.node.commands, 'fill')({ field, ...range }, patient), size);
    commands.fill(plain, { field, from: 0, before: size });
    isFilled = true;
  };
  const idOf = (n: number): number => (n * 7_919 + (size >> 1)) % Math.max(size, 1);

  /** The floor includes the result's way through JSON, but returns it with its dates. */
  const runPlain = (handler: Handler, n: number): unknown => {
    const result = handler(plain, idOf(n));
    throughJson(result);
    return result;
  };
  const observe = async (result: unknown, checksum: () => unknown): Promise<unknown> =>
    kind === 'queries' ? result : { result, checksum: await checksum() };
  const checksumOfNode = () => callOf(ends.node.queries, 'checksum')(undefined, patient);
  for (const [name, handler] of handlers) {
    const call = callOf(ends[through][kind] as object, name);
    const rsl = repeat((n) => call(idOf(n), patient), {
      width,
      observe: (result) => observe(result, checksumOfNode),
    });
    await section.measure(titleOf(name), {
      rsl: prepared(() => refill().then(() => rsl)),
      floor: repeatSync((n) => runPlain(handler, n), {
        observe: (result) => observe(result, () => queries.checksum(plain)),
      }),
    });
  }
  await ends.close();
}
