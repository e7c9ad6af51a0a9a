/**
 * Executes commands in a group of one, and adds each acknowledgement to the file TRACE. Prints the
 * log's mode. Usage: `flushing-process.ts node|host DIRECTORY PORT`.
 */
import { appendFileSync } from 'node:fs';
import { defineMachine, startHost, startNode } from '../src/index.ts';

const [kind, dataDir, port] = process.argv.slice(2) as [string, string, string];
const machine = defineMachine({
  state: () => ({}),
  commands: { note: (_state, _text: string) => {} },
});
// The commands fill several segments.
const log = { segmentBytes: 64 * 1024 };
const options = { id: 1, members: { 1: `127.0.0.1:${port}` }, dataDir, log };
const host = kind === 'host' ? await startHost(options) : undefined;
const node = await (host?.startNode({ group: 'a', machine }) ?? startNode({ ...options, machine }));
await node.createGroup({ timeoutMs: 60_000 });
for (let i = 0; i < 50; i++) {
  await node.commands.note(`command-${i}-`, { timeoutMs: 60_000 });
  appendFileSync(process.env['TRACE'] ?? '', `acknowledge command-${i}-\n`);
}
console.log(node.status().log.mode);
await (host ?? node).close();
