/** Tests the cleanup of application layers. */
import { expect, test } from 'vitest';
import type { Layer } from '../ports/layer.ts';
import { silentLogger } from '../system/silent-logger.ts';
import type { OpenContext } from '../ports/factory.ts';
import { ApplicationLayers, type ApplicationLayersOptions } from './application-layers.ts';

test('closes the remaining layers if one fails to close', async () => {
  const closed: string[] = [];
  const lines: string[] = [];
  const layer = (name: string, channel: number, close: () => Promise<void>): Layer => {
    const instance = { start: async () => undefined, onRequest() {}, onExecuted() {}, close };
    const unused = { open: () => Promise.reject(new Error('the engine side is not used')) };
    return { name, channel, engine: unused, application: { open: async () => instance } };
  };
  const layers = [
    layer('broken', 16, () => Promise.reject(new Error('EIO'))),
    layer('healthy', 17, async () => void closed.push('healthy')),
  ];
  const logger = { ...silentLogger, warn: (_: object, line: string) => void lines.push(line) };
  const opened = await ApplicationLayers.open(
    layers,
    { logger } as OpenContext,
    {} as ApplicationLayersOptions,
  );
  await opened.close();
  expect([closed, lines]).toEqual([['healthy'], ['failed to close a layer']]);
});
