/** Every combination of a replica's parts. The tests and the published table both use this list. */

export const stores = ['memory', 'file', 'shared file', 'NVM'] as const;
export const transports = [
  'memory',
  'TCP',
  'TLS',
  'shared endpoint',
  'shared transport',
  'RDMA',
  'RDMA and TCP',
] as const;
const partSets = [[], ['snapshots'], ['configChange'], ['snapshots', 'configChange']] as const;
export const isolations = ['inline', 'thread'] as const;

export type Store = (typeof stores)[number];
export type TransportName = (typeof transports)[number];

export interface Combination {
  readonly entry: 'startReplica' | 'startNode';
  /** With `mixed`, the members take turns at the stores that the isolation allows. */
  readonly store: Store | 'mixed';
  readonly transport: TransportName;
  readonly parts: readonly ('snapshots' | 'configChange')[];
  readonly isolation: (typeof isolations)[number];
}

const threadStores: readonly Store[] = ['file', 'NVM'];

export function storeOf({ isolation, store }: Combination, id: number): Store {
  if (store !== 'mixed') return store;
  const choices = isolation === 'thread' ? threadStores : stores;
  return choices[id % choices.length] as Store;
}

/** The option that the start rejects with RSL_INVALID_OPTION, or undefined if it is supported. */
export function refusedOption(combination: Combination): string | undefined {
  const { isolation, transport } = combination;
  if (isolation === 'inline') return undefined;
  if (transport === 'shared transport') return 'isolation';
  if (!threadStores.includes(storeOf(combination, 1))) return 'log';
  return transport === 'memory' ? 'transport' : undefined;
}

export const isSupported = (combination: Combination): boolean =>
  refusedOption(combination) === undefined;

export const needsRdma = ({ transport }: Combination): boolean => transport.startsWith('RDMA');

export const nameOf = ({ entry, isolation, parts, store, transport }: Combination): string =>
  [entry, `${store} log`, transport, parts.join(' and ') || 'no optional parts', isolation].join(
    ', ',
  );

function* combine(store: Store | 'mixed', transport: TransportName): Generator<Combination> {
  const allParts = partSets[3];
  for (const isolation of isolations) {
    for (const parts of store === 'mixed' ? [allParts] : partSets)
      yield { entry: 'startReplica', store, transport, parts, isolation };
    // `startNode` always has both parts, and has no `sharedTransport` option.
    if (store === 'mixed' && transport !== 'shared transport')
      yield { entry: 'startNode', store, transport, parts: allParts, isolation };
  }
}

export const combinations: readonly Combination[] = [...stores, 'mixed' as const].flatMap((store) =>
  transports.flatMap((transport) => [...combine(store, transport)]),
);

/**
 * Returns a few of `all`, such that any two choices that occur together in `all` still do. With
 * `text`, that holds only for the pairs in which the name of a choice contains it.
 */
export function coverPairs(all: readonly Combination[], text = ''): Combination[] {
  const uncovered = new Set(all.flatMap(pairsOf).filter((pair) => pair.includes(text)));
  const gainOf = (one: Combination): number =>
    pairsOf(one).filter((pair) => uncovered.has(pair)).length;
  const selected: Combination[] = [];
  while (uncovered.size > 0) {
    const best = all.reduce((a, b) => (gainOf(b) > gainOf(a) ? b : a));
    for (const pair of pairsOf(best)) uncovered.delete(pair);
    selected.push(best);
  }
  return selected;
}

function pairsOf({ entry, isolation, parts, store, transport }: Combination): string[] {
  const choices = [entry, `${store} log`, transport, parts.join(), isolation];
  return choices.flatMap((first, i) => choices.slice(i + 1).map((second) => `${first}|${second}`));
}
