import { expect, test } from 'vitest';
import type { Layer } from '../ports/layer.ts';
import { silentLogger } from '../ports/logger.ts';
import type { PortContext } from '../ports/port.ts';
import { ApplicationLayers, type ApplicationLayersOptions } from './application-layers.ts';

test('a layer that does not close well keeps nobody else from being closed', async () => {
  const closed: string[] = [];
  const lines: string[] = [];
  const layer = (name: string, channel: number, close: () => Promise<void>): Layer => {
    const beside = { start: async () => undefined, onRequest() {}, onExecuted() {}, close };
    const unused = { open: () => Promise.reject(new Error('it has no engine')) };
    return { name, channel, engine: unused, application: { open: async () => beside } };
  };
  const layers = [
    layer('broken', 16, () => Promise.reject(new Error('EIO'))),
    layer('sound', 17, async () => void closed.push('sound')),
  ];
  const logger = { ...silentLogger, warn: (_: object, line: string) => void lines.push(line) };
  const besides = await ApplicationLayers.open(
    layers,
    { logger } as PortContext,
    {} as ApplicationLayersOptions,
  );
  await besides.close();
  expect([closed, lines]).toEqual([['sound'], ['a layer did not close well']]);
});
