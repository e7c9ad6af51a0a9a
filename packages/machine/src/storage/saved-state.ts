/** Reads what a machine from `defineMachine` has saved, without the machine's code. */
import { foreignSnapshotError, StateLoader } from '../values/state-codec.ts';
import { type ValueVisitor, ValueWalker } from '../values/value-walker.ts';
import { decodeRecord, type WorkItem } from '../work/work-item.ts';
import { type CustomState, readItems } from './state-storage.ts';

export interface StateVisitor extends ValueVisitor {
  /** Receives each timer and effect. They come before the state. */
  onWork(item: WorkItem): void;
}

/**
 * Passes a saved state to `visitor` as one value, and yields after each chunk. A state on disk
 * appears as `{ saved }`, with the items that its store has saved. Throws for any other bytes.
 */
export async function* walkSavedState(
  chunks: AsyncIterable<Uint8Array>,
  visitor: StateVisitor,
): AsyncGenerator<{ readonly isOnDisk: boolean }> {
  const walker = new ValueWalker(visitor);
  const onWork = (bytes: Uint8Array): void => {
    const record = decodeRecord(bytes);
    if ('id' in record) visitor.onWork(record);
  };
  const isOnDisk = (): boolean => loader.header?.slot !== undefined;
  let isStreamed = false;
  const loader: StateLoader = new StateLoader(undefined, onWork, {
    read(tokens, position) {
      // Streamed items follow an empty object, whose last token is its count of items.
      isStreamed = isOnDisk() && position > 0 && tokens.length === position + 3;
      if (!isStreamed) return walker.read(tokens, position);
      visitor.onOpen('object', noNumber);
      visitor.onPrimitive('saved');
      visitor.onOpen('array', noNumber);
    },
    get isComplete() {
      return isStreamed || walker.isComplete;
    },
    end: () => undefined,
  });
  for await (const chunk of chunks) {
    loader.add(chunk);
    if (isStreamed) for (const tokens of loader.takeItemTokens()) walker.read(tokens, 1);
    yield { isOnDisk: isOnDisk() };
  }
  loader.end();
  if (isStreamed ? !loader.hasAllItems : !walker.isComplete) throw foreignSnapshotError();
  if (!isStreamed) return;
  visitor.onClose();
  visitor.onClose();
}

/** Stands for the number of a container that the bytes do not hold. */
const noNumber = -1;

/** Yields the items of a saved state on disk. Throws for a state in memory, or any other bytes. */
export async function* readSavedItems(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<unknown> {
  const [iterator, loader] = [chunks[Symbol.asyncIterator](), new StateLoader()];
  while (loader.loaded === undefined) {
    const { done, value } = await iterator.next();
    if (done === true) throw foreignSnapshotError();
    loader.add(value);
    if (loader.header !== undefined && loader.header.slot === undefined)
      throw new Error('the snapshot was saved from a state in memory');
  }
  const take = (): Iterable<unknown> => loader.takeItems();
  yield* readItems(loader.loaded.state as CustomState, loader, iterator, { take });
}
