/** Tests which rows of the kernel's socket table count as a vanished peer. */
import { once } from 'node:events';
import { fstatSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { UnacknowledgedOutputMonitor } from './unacknowledged-output.ts';

interface Row {
  readonly isUnreadable?: boolean;
  readonly queuedBytes?: number;
  readonly retransmissions?: number;
  readonly probes?: number;
}

const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, '0');

/** Runs one check for each row, on a socket that has written once. */
async function check(rows: readonly Row[]): Promise<{ reads: number; timedOutAt: number }> {
  const server = createServer((accepted) => accepted.on('error', () => {}).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').pause();
  await once(socket, 'connect');
  const { ino } = fstatSync((socket as unknown as { _handle: { fd: number } })['_handle'].fd);
  socket.on('error', () => {}).write('output');
  const result = { reads: 0, timedOutAt: 0 };
  const monitor = new UnacknowledgedOutputMonitor({
    sockets: () => [socket],
    timeoutMs: 2 ** 30,
    onTimeout: () => (result.timedOutAt ||= result.reads),
    readTables: async () => {
      const row = rows[result.reads++] ?? {};
      if (row.isUnreadable === true) throw new Error('EMFILE');
      const { probes = 0, queuedBytes = 6, retransmissions = 0 } = row;
      const state = `${hex(queuedBytes)}:00000000 01:00000014 ${hex(retransmissions)}`;
      return `   0: 0100007F:1F90 0100007F:C350 01 ${state}  1000        ${probes} ${ino} 2 0\n`;
    },
  });
  onTestFinished(() => {
    monitor.close();
    socket.destroy();
    server.close();
  });
  for (const _ of rows) await monitor.check();
  return result;
}

const retransmitting = (...counts: number[]): Row[] =>
  counts.map((retransmissions) => ({ retransmissions }));

test('times out once retransmissions or window probes stay unanswered', async () => {
  expect((await check(retransmitting(0, 5, 6, 7, 7, 8, 8, 10))).timedOutAt).toBe(8);
  expect((await check([1, 1, 1, 2, 2, 2, 2].map((probes) => ({ probes })))).timedOutAt).toBe(7);
});

test.each([
  ['reads slowly', [0, 0, 0, 0, 0, 0, 0, 0]],
  ['loses packets', [1, 1, 1, 1, 1, 1, 1, 1]],
  ['returns between two outages', [5, 6, 7, 7, 2, 5, 6, 7, 8]],
])('keeps a peer that %s', async (_, counts) => {
  expect((await check(retransmitting(...counts))).timedOutAt).toBe(0);
});

test('stops reading the table once all output is acknowledged', async () => {
  expect((await check([{}, { queuedBytes: 0 }, {}, {}])).reads).toBe(2);
});

test('skips a check whose read fails, and keeps what it knew', async () => {
  const rows = [...retransmitting(1, 2, 3), { isUnreadable: true }, ...retransmitting(4, 5, 6, 7)];
  expect((await check(rows)).timedOutAt).toBe(8);
});
