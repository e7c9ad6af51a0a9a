// Runs under Node's permission model. Prints how each use of the library ends, as JSON.
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import {
  connect,
  defineMachine,
  hashPassword,
  restoreBackup,
  startHost,
  startNode,
} from '@rsl/node';
import { fileSnapshots } from '@rsl/snapshot';
import { memoryLog, memorySnapshots } from '@rsl/testing';
import { stock } from './stock.mjs';

const { address, server } = JSON.parse(process.argv[2]);
const options = { id: 1, members: { 1: address } };
const dataDir = 'restricted';
async function startInMemory(machine) {
  const storage = { log: memoryLog(), snapshots: { store: memorySnapshots() } };
  await (await startNode({ ...options, ...storage, machine })).close();
}
const uses = {
  startNode: () => startNode({ ...options, machine: stock, dataDir }),
  startHost: () => startHost({ ...options, dataDir }),
  restoreBackup: () => restoreBackup({ backup: 'backup', dataDir }),
  fileLog: () => fileLog(dataDir),
  nvmLog: () => nvmLog(dataDir),
  fileSnapshots: () => fileSnapshots(dataDir),
  hashPassword: () => hashPassword('a long password'),
  inMemory: () => startInMemory(defineMachine({ state: () => ({}), commands: {} })),
  // A child process makes the copy of a machine's module.
  copy: () => startInMemory(stock),
  ...(server !== undefined && { client: () => connect({ addresses: [server] }).status() }),
};
const outcomes = {};
for (const [name, use] of Object.entries(uses)) {
  try {
    await use();
    outcomes[name] = 'works';
  } catch (error) {
    outcomes[name] = `${error.code}: ${error.message}`;
  }
}
console.log(JSON.stringify(outcomes));
process.exit();
