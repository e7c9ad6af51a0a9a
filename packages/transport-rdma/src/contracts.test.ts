/** Shows that each contract of the transport's TypeScript code can fail. */
import { testViolation } from '@rsl/fixtures/test-violation.ts';
import { LaneManager, type LaneManagerOwner } from './lane-manager.ts';
import type { NativeNetwork, RdmaAddon } from './native.ts';
import type { RdmaSettings } from './options.ts';
import { RdmaSocket } from './rdma-socket.ts';
import { Sealer, Unsealer } from './seal.ts';

const message = new Uint8Array(8);

/** Returns an open socket whose lane accepts `acceptedBytes` of each send. */
function openSocket(acceptedBytes = 0): RdmaSocket {
  const socket = new RdmaSocket({ send: () => acceptedBytes } as unknown as NativeNetwork, 'peer');
  socket.lane = 1;
  socket.markOpen();
  return socket;
}

testViolation('rdma-socket-1: no message follows the end of the stream', () => {
  const socket = openSocket();
  socket.onRemoteEnd();
  socket.onMessage(message);
});

testViolation('rdma-socket-2: the buffer of a retained message is not reused', () => {
  const socket = openSocket();
  socket.pause();
  socket.onMessage(message);
  socket.onMessage(message);
});

testViolation('rdma-socket-3: our stream finishes only after its end, and after all writes', () => {
  const socket = openSocket();
  socket.write(message);
  socket.end();
  socket.onFinish();
});

testViolation('rdma-socket-4: an encrypted message is sent whole or not at all', () => {
  const socket = openSocket(/* acceptedBytes */ 1);
  const key = Buffer.alloc(32);
  socket.encryption = {
    sealer: new Sealer(key),
    unsealer: new Unsealer(key),
    plaintextBytesMax: 8,
  };
  socket.write(message);
});

testViolation('rdma-manager-1: a lane has one socket, and a socket has one lane', () => {
  const addon = { Network: Object } as unknown as RdmaAddon;
  const address = { host: '127.0.0.1', port: 1 };
  const manager = new LaneManager(addon, address, {} as RdmaSettings, {} as LaneManagerOwner);
  manager.register(new RdmaSocket(manager.network, 'peer'), 1);
  manager.register(new RdmaSocket(manager.network, 'peer'), 1);
});
