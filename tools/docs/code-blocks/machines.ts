/** Runs the conformance suite on every state machine in the given programs. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { SessionId, StateMachine } from '@rsl/core';
import type { CreateMachineOptions, Machine, MachineInstance } from '@rsl/machine';
import { definitionOf } from '@rsl/machine/internal';
import { SqliteStore } from '@rsl/state-sqlite';
import { stateMachineCases, type StateMachineUnderTest } from '@rsl/testing';
import { build } from 'esbuild';
import { messageOf } from './blocks.ts';
import { type FoundMachine, findMachines } from './find-machines.ts';
import { brokenMachines, samples, sqliteMachines } from './samples.ts';

type Definition = Machine | MachineInstance | StateMachine | (() => Definition);

const rounds = Array.from({ length: 20 }, (_, i) => i + 1);

/** `locations` maps the path of each program to the location that its problems are reported at. */
export async function checkMachines(
  locations: ReadonlyMap<string, string>,
): Promise<{ count: number; problems: string[] }> {
  const problems: string[] = [];
  let count = 0;
  for (const [path, location] of locations) {
    try {
      for (const machine of findMachines(readFileSync(path, 'utf8'))) {
        count += 1;
        const isBroken = brokenMachines[location.replace(/:\d+$/, '')] === machine.name;
        const run = checkMachine(path, machine);
        await (isBroken ? assert.rejects(run, /fails the case/) : run);
      }
    } catch (error) {
      problems.push(`${location}: ${messageOf(error)}`);
    }
  }
  return { count, problems };
}

async function checkMachine(path: string, { module, name }: FoundMachine): Promise<void> {
  const outfile = `${path}.${randomUUID()}.mjs`;
  const stdin = { contents: module, loader: 'ts', resolveDir: dirname(path) } as const;
  await build({ stdin, outfile, bundle: true, packages: 'external', format: 'esm' });
  const { evaluate } = (await import(outfile)) as { evaluate: () => Definition };
  const calls = samples[name];
  if (calls === undefined) {
    throw new Error(`add sample commands for "${name}" to tools/docs/code-blocks/samples.ts`);
  }
  const isSqlite = sqliteMachines.includes(name);
  const succeeded = new Set<string>();
  let names = ['bytes'];
  const open = (): StateMachineUnderTest => {
    const definition = evaluate();
    const store = () => createStore(`${path}.${randomUUID()}.sqlite`, definition as Machine);
    const machine = instantiate(definition, isSqlite ? { store } : {});
    if ('commands' in machine) names = Object.keys(machine.commands({} as never));
    const own = rounds.flatMap((i) => Object.entries(calls(i))).filter(([n]) => names.includes(n));
    const commands = own.map(([command, args]) =>
      'commands' in machine
        ? Buffer.from(machine.codec.encodeCommand({ name: command, args }))
        : Buffer.from(args as Uint8Array),
    );
    observe(machine, (bytes) => {
      succeeded.add(own[commands.findIndex((command) => command.equals(bytes))]?.[0] ?? '');
    });
    return { machine, commands };
  };
  for (const conformanceCase of stateMachineCases) {
    await conformanceCase.run(open).catch((error: unknown) => {
      throw new Error(`"${name}" fails the case "${conformanceCase.name}": ${messageOf(error)}`);
    });
  }
  // A machine that rejects its samples would pass the suite without changing its state.
  const untested = names.filter((command) => !succeeded.has(command));
  if (untested.length > 0 || succeeded.size === 0) {
    throw new Error(`no sample command of "${name}" succeeds for: ${untested.join(', ')}`);
  }
}

/** The suite runs no migrations, so this creates the tables. */
function createStore(file: string, machine: Machine): SqliteStore {
  const store = new SqliteStore(file);
  const position = store.open();
  for (const migrate of Object.values(definitionOf(machine).migrate ?? {}))
    (migrate as (db: SqliteStore) => unknown)(store);
  store.commit(position);
  void store.close();
  return new SqliteStore(file);
}

function instantiate(
  definition: Definition,
  options: CreateMachineOptions,
): MachineInstance<unknown, object> | StateMachine {
  if (typeof definition === 'function') return instantiate(definition(), options);
  return 'create' in definition ? definition.create(options) : definition;
}

/** Reports the commands that succeed, and gives each a session, which the suite does not. */
function observe(machine: StateMachine, onSuccess: (command: Uint8Array) => void): void {
  const execute = machine.execute.bind(machine);
  machine.execute = (batch, results) => {
    let [index, failedIndex] = [0, -1];
    execute(
      { ...batch, session: () => 'sample' as SessionId },
      {
        isWanted: () => true,
        recordError(code) {
          failedIndex = index;
          results.recordError(code);
        },
        push(result) {
          const command = batch.bytes.subarray(batch.start(index), batch.end(index));
          if (index !== failedIndex) onSuccess(command);
          index += 1;
          results.push(result);
        },
      },
    );
  };
}
