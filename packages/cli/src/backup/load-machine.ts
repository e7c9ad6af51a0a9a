/** Creates the state machine of `replay` and `recover`, from stored releases or from a module. */
import { existsSync, symlinkSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { InvalidOptionError, type StateMachine } from '@rsl/core';
import { type Machine, withReleases } from '@rsl/node';
import {
  loadStoredMachine,
  withOwnCodeAsFallback,
  withReadOnlyCopies,
} from '@rsl/releases/internal';
import { importSqliteStore } from './sqlite-store.ts';

export interface MachineOptions {
  /** The path of a module that exports the machine. */
  readonly machine?: string;
  /** Runs that module in place of each release that the `CodeSource` lacks. */
  readonly useMachine?: boolean;
  readonly store?: 'sqlite';
}

export interface CodeSource {
  /** The folder with the copies of releases, if they may run. */
  readonly releases: string | undefined;
  /** The error for the case that there is neither a module nor a copy. */
  noCodeError(): Error | Promise<Error>;
}

type CreateStore = (directory: string) => unknown;

export async function loadMachine(
  { machine: path, store, useMachine }: MachineOptions,
  code: CodeSource,
  getScratch: () => string,
): Promise<StateMachine> {
  const sqlite: CreateStore | undefined = store && (await importSqliteStore('--store'));
  const instantiate = (machine: Machine, create = sqlite): StateMachine =>
    createInstance(machine, create && (() => create(getScratch())));
  const directory = code.releases && parentOf(code.releases, getScratch);
  if (path === undefined) {
    if (useMachine === true)
      throw new InvalidOptionError('--use-machine', 'needs --machine, with the code to run');
    const stored = directory === undefined ? undefined : await loadStoredMachine(directory);
    if (stored === undefined) throw await code.noCodeError();
    return instantiate(stored);
  }
  const exported = await importMachine(path);
  if (has(exported.machine, 'execute')) return exported.machine as StateMachine;
  const given = exported.machine as Machine;
  const withStored = () => (directory ? withReleases(given, directory) : withReadOnlyCopies(given));
  const machine = await (useMachine === true
    ? withOwnCodeAsFallback(given, directory)
    : withStored());
  return instantiate(machine, exported.store);
}

const has = (value: unknown, method: string): boolean =>
  typeof Reflect.get(Object(value), method) === 'function';

/** Returns the only machine that a module exports, of either kind, and the module's `store`. */
export async function importMachine(path: string) {
  const exports: Record<string, unknown> = await import(pathToFileURL(resolve(path)).href);
  const found = [...new Set(Object.values(exports))].filter(
    (value) => typeof value === 'object' && (has(value, 'create') || has(value, 'execute')),
  );
  if (found.length !== 1)
    throw new InvalidOptionError('--machine', `${path} exports ${found.length} machines, not 1`);
  return { machine: found[0], store: exports['store'] as CreateStore | undefined };
}

/** Returns a directory whose `releases` is the folder `releases`, whatever that is named. */
function parentOf(releases: string, getScratch: () => string): string {
  const path = resolve(releases);
  if (basename(path) === 'releases') return dirname(path);
  const link = join(getScratch(), 'releases');
  if (!existsSync(link)) symlinkSync(path, link, 'junction');
  return getScratch();
}

function createInstance(machine: Machine, store: unknown): StateMachine {
  try {
    return machine.create(store === undefined ? {} : { store: store as () => unknown });
  } catch (error) {
    if (!(error instanceof InvalidOptionError) || error.option !== 'store') throw error;
    const advice =
      'pass --store sqlite, or a module that exports the machine and `store(directory)`';
    throw new InvalidOptionError('--machine', `${error.message}; ${advice}`);
  }
}
