/**
 * Makes a call of `testMachine` fail if it changes the data of the machine's module, as it would on
 * a node. A test runs the imported module, without the checks that a node inserts into its copy.
 */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { definitionOf, type Machine, machineOf, moduleOf } from '../define-machine.ts';
import type { AnyDefinition } from '../definition/definition.ts';
import { wrappedFunctions } from '../definition/handler-table.ts';
import { GuardError } from '../guards/guard-error.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';
import { isRestoredAfterCall } from '../state/drafts.ts';
import { Introspection } from './introspection.ts';
import { type ModuleData, ModuleDataFinder } from './module-data.ts';
import { areSame } from './object-items.ts';

type Handler = (...args: never[]) => unknown;

let introspection: Introspection | undefined;
const checkedMachines = new WeakMap<Machine, Machine>();

/** Returns `machine` itself if it has no `module`, or if its data cannot be found. */
export function withModuleChecks(machine: Machine): Machine {
  const checked = checkedMachines.get(machine) ?? addChecks(machine);
  checkedMachines.set(machine, checked);
  return checked;
}

function addChecks(machine: Machine): Machine {
  const data = findData(machine);
  if (data === undefined) return machine;
  const definition = definitionOf(machine);
  const { commands, migrate = {}, queries = {}, sessionEnded } = definition;
  const checkAll = (table: Readonly<Record<string, Handler>>, self: object = table, prefix = '') =>
    Object.fromEntries(
      Object.entries(table).map(([name, run]) => [name, check(data, prefix + name, run, self)]),
    );
  return machineOf({
    ...definition,
    commands: checkAll(commands),
    queries: checkAll(queries),
    migrate: checkAll(migrate, definition, 'migration '),
    ...(sessionEnded && checkAll({ sessionEnded }, definition)),
  } as AnyDefinition);
}

function findData(machine: Machine): ModuleData | undefined {
  try {
    const { module } = moduleOf(machine) ?? {};
    if (module === undefined) return undefined;
    const { commands, migrate = {}, queries = {}, sessionEnded } = definitionOf(machine);
    const tables = [commands, migrate, queries, sessionEnded ? [sessionEnded] : []];
    const file = module.startsWith('file:') ? fileURLToPath(module) : resolve(module);
    const finder = new ModuleDataFinder((introspection ??= new Introspection()), file);
    return finder.find(tables.flatMap((table) => Object.values<object>(table)));
  } catch {
    return undefined; // Bun has no such inspector, and a test runner may invent the module's path.
  }
}

function check(data: ModuleData, name: string, run: Handler, self: object): Handler {
  const checked: Handler = (...args) => {
    const findChange = observe(data);
    const throwIfChanged = (): void => {
      const variable = findChange();
      if (variable === undefined) return;
      const problem = `${name} changed the module data in ${variable}, which is not saved`;
      throw new GuardError('variable', problem);
    };
    let result: unknown;
    try {
      result = run.apply(self, args);
    } catch (error) {
      throwIfLimit(error);
      throwIfChanged();
      throw error;
    }
    throwIfChanged();
    return result;
  };
  wrappedFunctions.set(checked, wrappedFunctions.get(run) ?? run);
  return checked;
}

/** Returns a function that undoes the changes since now, and names a variable that had one. */
function observe({ hidden, objects, patterns }: ModuleData): () => string | undefined {
  for (const [pattern, lastIndex] of patterns)
    if (pattern.lastIndex !== lastIndex) pattern.lastIndex = lastIndex;
  // The test itself may have changed the data since the last call.
  for (const { noted } of objects.values()) if (noted.hasChanged()) noted.update();
  const values = hidden.map(({ read }) => read());
  return () => {
    let changedName: string | undefined;
    for (const { name, noted } of objects.values()) {
      if (!noted.hasChanged() || isRestoredAfterCall(noted.object)) continue;
      noted.restore();
      changedName ??= name;
    }
    return changedName ?? hidden.find(({ read }, i) => !areSame(read(), values[i] ?? []))?.name;
  };
}
