/** Tests a socket on a scripted lane. */
import { expect, test } from 'vitest';
import type { NativeNetwork } from './native.ts';
import { RdmaSocket } from './rdma-socket.ts';
import { Sealer, Unsealer } from './seal.ts';

test('an encrypted write arrives intact, although the lane fills up between its messages', () => {
  const key = Buffer.alloc(32);
  const peer = new Unsealer(key);
  const received: number[][] = [];
  let credits = 1;
  const send: NativeNetwork['send'] = (_lane, message) => {
    if (credits === 0) return 0;
    credits -= 1;
    received.push([...peer.unseal(message)]);
    return message.length;
  };
  const socket = new RdmaSocket({ send } as NativeNetwork, 'peer');
  socket.lane = 1;
  socket.encryption = {
    sealer: new Sealer(key),
    unsealer: new Unsealer(key),
    plaintextBytesMax: 2,
  };
  socket.markOpen();

  socket.write(Uint8Array.of(1, 2, 3, 4, 5));
  expect(received).toEqual([[1, 2]]);
  credits = 2;
  socket.onWritable();
  expect(received).toEqual([[1, 2], [3, 4], [5]]);
});
