/** Tests that a node copies, guards and deploys the slices of a machine like any other code. */
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';

const sliceSource = (tables: string): string => `
import { defineSlice } from '@rsl/node';
import { state } from './state.js';
let calls = 0;
export const slice = defineSlice(state, { ${tables} });`;

const filesWith = (expression: string) => ({
  'state.js': 'export const state = () => ({ values: [] });',
  'writer.js': sliceSource(`commands: { run: ({ values }) => values.push(${expression}) }`),
  'reader.js': sliceSource('queries: { read: ({ values }) => values }'),
});

const sourceWith = (fields = ''): string => `
import { defineMachine } from '@rsl/node';
import { slice as reader } from './reader.js';
import { state } from './state.js';
import { slice as writer } from './writer.js';
const slices = { reader, writer };
export const machine = defineMachine({ module: import.meta.url, state, slices, ${fields} });`;

test('each slot runs the slices of its own release, from before and after a split', async () => {
  const app = new TestApp();
  await app.runOnce(machineSource("'whole'"));
  await app.runOnce(sourceWith(), filesWith("'split'"));
  await app.runOnce(sourceWith(), filesWith("'edited'"));
  const migrate = "migrate: { 2: ({ values }) => values.push('migrated') }";
  const { values } = await app.runOnce(sourceWith(migrate), filesWith("'last'"));
  expect(values).toEqual(['whole', 'split', 'edited', 'migrated', 'last']);
});

test("a guard fails a slice's command, and names the slice's file", async () => {
  const node = await new TestApp().start(sourceWith(), filesWith('(calls += 1)'));
  await expect(node.commands.run()).rejects.toThrow(/writer\.js:5: .*calls/);
  expect(await node.queries.read()).toEqual([]);
});
