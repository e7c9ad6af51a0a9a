/** Tests the cleanup of an engine's ports. */
import { expect, test } from 'vitest';
import type { LogInfo, LogStore } from '../ports/log-store.ts';
import { silentLogger } from '../system/silent-logger.ts';
import type { OpenContext } from '../ports/factory.ts';
import type { Transport } from '../ports/transport.ts';
import { openEngineResources } from './open-engine.ts';

test('closes the log even if the transport fails to close', async () => {
  const events: string[] = [];
  const info = { firstSlot: 1, damaged: new Map() } as unknown as LogInfo;
  const log: Pick<LogStore, 'close' | 'recover'> = {
    recover: async () => info,
    close: async () => void events.push('the log is closed'),
  };
  const transport: Pick<Transport, 'close'> = { close: () => Promise.reject(new Error('EIO')) };
  const logger = { ...silentLogger, warn: (_: object, line: string) => void events.push(line) };
  const opened = await openEngineResources(
    {
      log: { open: async () => log as LogStore },
      transport: { open: async () => transport as Transport },
    },
    { logger } as OpenContext,
    { skip: new Set(), without: new Set() },
  );
  await opened.close();
  expect(events).toEqual(['failed to close the transport', 'the log is closed']);
});
