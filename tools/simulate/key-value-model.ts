/** A sequential model of one Redis key, for the linearizability checker. */
import type { SequentialModel } from '@rsl/simulator';

/** One Redis command on one key. */
export interface KeyInput {
  readonly name: 'GET' | 'SET' | 'APPEND' | 'GETSET' | 'INCR' | 'DEL';
  readonly key: string;
  readonly value: string;
}

/** The reply as RESP2 text. */
export type KeyOutput = string;

/** The key's value, or null if it does not exist. */
export type KeyState = string | null;

const bulkReply = (text: KeyState): KeyOutput =>
  text === null ? '$-1\r\n' : `$${text.length}\r\n${text}\r\n`;

export function applyCommand(
  state: KeyState,
  input: KeyInput,
): { reply: KeyOutput; state: KeyState } {
  const { name, value } = input;
  switch (name) {
    case 'GET':
      return { reply: bulkReply(state), state };
    case 'SET':
      return { reply: '+OK\r\n', state: value };
    case 'APPEND': {
      const appended = `${state ?? ''}${value}`;
      return { reply: `:${appended.length}\r\n`, state: appended };
    }
    case 'GETSET':
      return { reply: bulkReply(state), state: value };
    case 'INCR': {
      const sum = Number(state ?? '0') + 1;
      return { reply: `:${sum}\r\n`, state: String(sum) };
    }
    case 'DEL':
      return { reply: state === null ? ':0\r\n' : ':1\r\n', state: null };
    default:
      throw new Error(`the model does not support ${String(name)}`);
  }
}

export const keyModel: SequentialModel<KeyState, KeyInput, KeyOutput> = {
  initial: null,
  step(state, input, output) {
    const { reply, state: after } = applyCommand(state, input);
    return { ok: output === undefined || output === reply, state: after };
  },
  overwrites: ({ name }) => name === 'SET',
  isRead: ({ name }) => name === 'GET',
  inputKey: ({ name, key, value }) => `${name} ${key} ${value}`,
};
