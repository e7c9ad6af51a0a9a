// Runs a local node for histories.long.test.ts: `node history.mjs DATA_DIR [STAGE]...`. Makes the
// calls of each stage of calls.js, and writes the result of its query `read` to DATA_DIR.result.
// The stage `snapshot` saves a snapshot, and starts the node again from that.
import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { ApplicationError, silentLogger, startNode } from '@rsl/node';
import * as calls from './calls.js';
import { machine } from './machine.js';

const [dataDir, ...stages] = process.argv.slice(2);
const store = calls.storeIn && { store: () => calls.storeIn(dataDir) };
const options = { machine, dataDir, logger: silentLogger, ...store, ...calls.options };
const start = () => startNode({ ...options, log: { segmentBytes: 4 * 1024 * 1024 } });
const patiently = { timeoutMs: 120_000 };

/** A call may fail, but only by a decision of its handler. */
function ignoreFailure(error) {
  if (!(error instanceof ApplicationError) && error.code !== 'RSL_COMMAND_EXCEPTION') throw error;
}

let node = await start();
for (const stage of stages) {
  if (stage === 'snapshot') {
    await node.snapshots.saveNow();
    await node.close();
    node = await start();
    continue;
  }
  const caller = calls.usesSession ? await node.openSession() : node;
  for (const [name, argument] of calls.stage(Number(stage))) {
    await caller.commands[name](argument, patiently).catch(ignoreFailure);
    await calls.read(node.queries, patiently); // Only the writer's queries fill caches.
  }
  if (caller !== node) await caller.close();
}
const result = await calls.read(node.queries, patiently);
writeFileSync(`${dataDir}.result`, inspect(result, { depth: null, maxArrayLength: null }));
await node.close();
