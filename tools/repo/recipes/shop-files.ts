/** The source files of the small shop that the recipes build and test. */

export type Format = 'commonjs' | 'module';

/**
 * Returns machine.ts and prices.ts, which the former imports as `pricesPath`. The machine uses each
 * kind of built-in object, because Jest runs tests in a `vm` context with classes of its own.
 */
export const machineFiles = (format: Format, pricesPath = './prices.js') => ({
  'src/prices.ts': 'export const priceOf = (item: string): number => item.length;',
  'src/machine.ts': `
import { ApplicationError, defineMachine } from '@rsl/node';
import { z } from 'zod';
import { priceOf } from '${pricesPath}';

type Order = { price: number; at: Date; tags: Set<string>; code: Uint8Array; notes: string[] };

export const machine = defineMachine({
  module: ${format === 'module' ? 'import.meta.url' : '__filename'},
  state: () => ({ orders: new Map<string, Order>() }),
  schemas: { order: z.string().min(1) },
  commands: {
    order(state, item) {
      if (state.orders.has(item)) throw new ApplicationError('taken', 'already ordered');
      const [tags, code] = [new Set(['new']), Uint8Array.of(1)];
      state.orders.set(item, { price: priceOf(item), at: new Date(), tags, code, notes: [] });
      return priceOf(item);
    },
    inspect: (_state, _argument: undefined, context) => ({
      hasGroupTime: Date.now() === context.timeMs,
      hasOwnClasses: [] instanceof Array && {}.constructor === Object,
    }),
    readClock: () => performance.now(),
    inherit: (_state, key: string) => String(({} as Record<string, unknown>)[key]),
  },
  queries: { orders: (state) => state.orders },
});`,
});

export const server = `
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { startNode } from '@rsl/node';
import { machine } from './machine.js';

async function main() {
  const node = await startNode({ machine, dataDir: mkdtempSync('data-') });
  assert.equal(await node.commands.order('apple'), 5);
  await node.close();
}
void main();`;

/** Needs the machine's source in second.ts and third.ts too. */
export const jestTests = `
import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { ApplicationError, type Commands, connect, type Queries } from '@rsl/node';
import { startNode, testMachine } from '@rsl/node';
import { simulateMachine } from '@rsl/simulator';
import { machine } from './machine.js';
import { machine as second } from './second.js';
import { machine as third } from './third.js';

type Shop = { commands: Commands<typeof machine>; queries: Queries<typeof machine> };

const [tags, code] = [new Set(['new']), Uint8Array.of(1)];
const orders = new Map([['apple', { price: 5, at: expect.any(Date), tags, code, notes: [] }]]);

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

async function use({ commands, queries }: Shop) {
  expect(await commands.order('apple')).toBe(5);
  await expect(commands.order('apple')).rejects.toBeInstanceOf(ApplicationError);
  await expect(commands.order('')).rejects.toMatchObject({ code: 'RSL_INVALID_ARGUMENT' });
  await expect(commands.readClock()).rejects.toThrow('performance.now');
  expect(await commands.inspect()).toStrictEqual({ hasGroupTime: true, hasOwnClasses: true });
  expect(await queries.orders()).toStrictEqual(orders);
}

test('testMachine runs the machine', async () => {
  const shop = await testMachine(machine);
  await use(shop);
  await shop.restart();
  expect(await shop.queries.orders()).toStrictEqual(orders);
});

test.each(['inline', 'thread'] as const)('a node runs and restarts (%s)', async (isolation) => {
  const members = { 1: '127.0.0.1:' + (await freePort()) };
  const options = { machine, id: 1, members, isolation, dataDir: mkdtempSync('data-') };
  const first = await startNode(options);
  try {
    await first.createGroup();
    await use(first);
    await expect(first.commands.inherit('constructor')).rejects.toThrow('machine.ts:');
    await first.backup(options.dataDir + '-backup');
  } finally {
    await first.close();
  }
  const second = await startNode(options);
  const restored = await second.queries.orders().finally(() => second.close());
  expect(restored).toStrictEqual(orders);
});

test('nodes of different machines start at the same time', async () => {
  const prices = [second, third].map(async (one) => {
    const node = await startNode({ machine: one, dataDir: mkdtempSync('data-') });
    return node.commands.order('fig').finally(() => node.close());
  });
  expect(await Promise.all(prices)).toEqual([3, 3]);
});

test('a client calls a group', async () => {
  const client = connect({ addresses: [String(process.env.RSL_RECIPE_ADDRESS)] });
  expect(await client.commands.add().finally(() => client.close())).toBeGreaterThan(0);
});

test('simulateMachine runs the machine', async () => {
  const report = await simulateMachine(machine, {
    command: (random) => ({ name: 'order', args: 'item' + random.nextInt(100) }),
    seeds: 1,
    durationMs: 100,
  });
  expect(report.commands.order.rejected).toBeGreaterThan(0);
});`;

/** Returns a test that calls a node after the statement `setup`. `head` imports the runner. */
export const nodeTest = (head: string, setup = ''): string => `${head}
import { mkdtempSync } from 'node:fs';
import { connect, startNode, testMachine } from '@rsl/node';
import { machine } from './machine.js';

test('testMachine, a node and a client answer calls', async () => {
  ${setup}
  expect(await (await testMachine(machine)).commands.order('fig')).toBe(3);
  const node = await startNode({ machine, dataDir: mkdtempSync('data-') });
  expect(await node.commands.order('fig').finally(() => node.close())).toBe(3);
  const client = connect({ addresses: [String(process.env.RSL_RECIPE_ADDRESS)] });
  expect(await client.commands.add().finally(() => client.close())).toBeGreaterThan(0);
});`;

export const nestMain = `
import assert from 'node:assert/strict';
import { Controller, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ShopService } from './shop.service';

@Controller()
class ShopController {
  constructor(private readonly shop: ShopService) {}

  @Post(':item')
  order(@Param('item') item: string) {
    return this.shop.node.commands.order(item);
  }
}

@Module({ controllers: [ShopController], providers: [ShopService] })
class AppModule {}

async function main() {
  const app = await NestFactory.create(AppModule);
  app.enableShutdownHooks();
  await app.listen(0, '127.0.0.1');
  const response = await fetch((await app.getUrl()) + '/apple', { method: 'POST' });
  assert.equal(await response.text(), '5');
  await app.close();
}
void main();`;

/** Returns a machine that starts with `head` and uses Immer, and a program that runs it. */
export const immerFiles = (name: string, head: string) => ({
  [`${name}-machine.js`]: `${head}
import { defineMachine } from '@rsl/node';
import { produce } from 'immer';

export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ todos: [] }),
  commands: {
    add(state, text) {
      state.todos = produce(state.todos, (draft) => void draft.push({ text }));
    },
    finish(state) {
      state.todos = produce(state.todos, (draft) => void (draft[0].isDone = true));
    },
  },
  queries: { todos: (state) => state.todos },
});`,
  [`${name}.js`]: `
import assert from 'node:assert/strict';
import { startNode, testMachine } from '@rsl/node';
import { machine } from './${name}-machine.js';

for (const start of [testMachine, () => startNode({ machine, dataDir: '${name}' })]) {
  const todos = await start(machine);
  const { commands, queries } = todos;
  for (const text of ['a', 'b']) await commands.add(text);
  await commands.finish();
  assert.deepEqual(await queries.todos(), [{ text: 'a', isDone: true }, { text: 'b' }]);
  await todos.close();
}`,
});
