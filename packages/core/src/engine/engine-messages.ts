import type { EngineMessage } from '../codec/engine-codec.ts';
import type { PeerIdentity } from '../ports/transport.ts';
import type { EngineComponents } from './engine-components.ts';

type Takers = Pick<
  EngineComponents,
  'batcher' | 'bootstrapper' | 'quiescence' | 'rollbackDetector'
>;

/** What follows from a message: a turn, also of whoever sleeps, or nothing. */
export type MessageAction = 'wake' | 'turn' | 'nothing';

/**
 * What comes in beside the protocol, given to whom it is for. FrameError for commands that are not
 * well formed; whatever else is thrown, `guarded` takes.
 */
export function handleEngineMessage(
  { batcher, bootstrapper, quiescence, rollbackDetector }: Takers,
  from: PeerIdentity,
  message: EngineMessage,
  guarded: (run: () => void) => void,
): MessageAction {
  switch (message.kind) {
    case 'forward':
      batcher.onMessage(from.id, message);
      return 'wake';
    case 'forward-ack':
      batcher.onMessage(from.id, message);
      return 'turn';
    case 'quiesce':
    case 'quiesce-ack':
    case 'wake':
      quiescence.onQuiescenceMessage(from, message);
      return 'turn';
    case 'store-version':
      guarded(() => rollbackDetector.onStoreVersion(from, message));
      return 'nothing';
    case 'store-version-reply':
      guarded(() => rollbackDetector.onStoreVersionReply(from, message));
      return 'nothing';
    default:
      guarded(() => bootstrapper.onMessage(from, message));
      return 'nothing';
  }
}
