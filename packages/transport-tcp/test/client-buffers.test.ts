/** A listener reports the memory of partly received frames, so that `serveClients` can bound it. */
import { connect } from 'node:net';
import { envelopeBytes, envelopeTypes, writeEnvelope } from '@rsl/peering';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { encodeClientHello } from '../src/client-handshake.ts';
import { closeAllClients, openTestListener, type RecordingConnection } from './client-helpers.ts';
import { until } from './peer-helpers.ts';

afterEach(closeAllClients);

test('reports the buffer of a partly received frame, and frees it afterwards', async () => {
  const listener = await openTestListener({ deadAfterMs: 60_000 });
  const socket = connect(Number(listener.address.split(':').at(-1)), '127.0.0.1').resume();
  onTestFinished(() => void socket.destroy());
  socket.on('error', () => {}).write(encodeClientHello({ frameBytesMax: 1_000 }));
  await until(() => listener.connections.length === 1, 'the client is accepted');
  const { connection, events, on } = listener.connections[0] as RecordingConnection;
  let reportedBytes = 0;
  Object.assign(on, { received: () => (reportedBytes = connection.receiveBufferBytes ?? 0) });
  const frame = new Uint8Array(envelopeBytes + 200_000);
  writeEnvelope(frame, 0, envelopeTypes.frame, 0, 200_000);
  socket.write(frame.subarray(0, -1));
  await until(() => reportedBytes >= 200_000, 'the buffer is reported');
  socket.write(frame.subarray(-1));
  await until(() => events.length === 1 && connection.receiveBufferBytes === 0, 'it is freed');
  expect(events[0]).toHaveLength(200_000);
});
