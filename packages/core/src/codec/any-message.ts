/**
 * Encodes and decodes any message of the protocol or the engine, for code that inspects or forges
 * traffic, such as the simulator. The engine itself uses the two codecs separately.
 */
import {
  type EngineMessage,
  engineMessageKinds,
  readEngineMessage,
  writeEngineMessage,
} from './engine-codec.ts';
import type { Message } from '../paxos/messages.ts';
import { type Envelope, type Frame, FrameWriter } from './frame.ts';
import { messageKinds, readMessage, writeMessage } from './message-codec.ts';

type AnyMessage = Message | EngineMessage;

/** The channel and the kind of each message, which are bytes 2 and 3 of its frame. */
export const wireCodes = { ...messageKinds, ...engineMessageKinds };

/**
 * Returns undefined for a message of a wrapper or a client. Throws RSL_FRAME_INVALID if it is
 * invalid.
 */
export const decodeMessage = (frame: Frame): AnyMessage | undefined =>
  readMessage(frame) ?? readEngineMessage(frame);

export function encodeMessage(message: AnyMessage, envelope: Envelope): Uint8Array {
  const writer = new FrameWriter();
  writer.begin(...wireCodes[message.kind], envelope);
  if (isPaxosMessage(message)) writeMessage(message, writer);
  else writeEngineMessage(message, writer);
  return new Uint8Array(Buffer.concat(writer.end()));
}

const isPaxosMessage = (message: AnyMessage): message is Message =>
  Object.hasOwn(messageKinds, message.kind);
