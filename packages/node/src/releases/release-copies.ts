/**
 * Gives a machine the code of each release that it may have to run: a new copy of its module (see
 * copy.ts), and the copies that earlier starts have left in the data directory.
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { InvalidOptionError, type Logger, RslError, silentLogger } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { Machine } from '@rsl/machine';
import {
  type LoadedRelease,
  type MachineSource,
  moduleOf,
  type ReleaseCopies,
  machineOf,
  withCopies,
} from '@rsl/machine/internal';
import { hasMethod } from '../startup/options.ts';
import { CopyFiles } from './copy-files.ts';
import { type Copy, releaseIdOf } from './copy.ts';
import { prepareCopy } from './load-copy.ts';
import { makeCopy, moduleError } from './make-copy.ts';

interface OwnRelease {
  /** The real path of the module. */
  readonly file: string;
  readonly copy: Copy;
  readonly loaded: LoadedRelease;
}

/** The nodes of one machine, such as the groups of a host, share its copy. */
const ownReleases = new WeakMap<Machine, Promise<OwnRelease>>();

async function createOwnRelease(source: MachineSource): Promise<OwnRelease> {
  const { module } = source;
  let file: string;
  try {
    file = fs.realpathSync(module.startsWith('file:') ? fileURLToPath(module) : resolve(module));
  } catch (cause) {
    const advice = 'Set `module: import.meta.url`, and deploy that file with the application';
    throw moduleError(module, `cannot be copied: ${messageOf(cause)}. ${advice}`, cause);
  }
  const copy = await makeCopy(file, source);
  const evaluate = await prepareCopy(copy, file);
  try {
    return { file, copy, loaded: evaluate() };
  } catch (error) {
    throw moduleError(file, messageOf(error), (error as Error).cause);
  }
}

function ownReleaseOf(machine: Machine): Promise<OwnRelease> | undefined {
  const source = moduleOf(machine);
  if (source === undefined) return undefined;
  let release = ownReleases.get(machine);
  if (release === undefined) {
    ownReleases.set(machine, (release = createOwnRelease(source)));
    release.catch(() => ownReleases.delete(machine));
  }
  return release;
}

/**
 * Resolves with undefined if `machine` has no module. Writes nothing until `store` is called.
 * Without `dataDir`, the only copy is that of the machine itself.
 */
export async function openCopies(
  machine: Machine,
  dataDir: string | undefined,
  logger: Logger,
): Promise<ReleaseCopies | undefined> {
  const own = await ownReleaseOf(machine);
  return own && copiesAround(own, dataDir, logger);
}

async function copiesAround(
  own: OwnRelease,
  dataDir: string | undefined,
  logger: Logger,
): Promise<ReleaseCopies> {
  const ownId = releaseIdOf(own.copy);
  const files = dataDir === undefined ? undefined : new CopyFiles(dataDir);
  const earlier = new Map<string, { copy: Copy; evaluate: () => LoadedRelease }>();
  for (const [id, copy] of files?.readAll(logger) ?? [])
    if (id !== ownId) earlier.set(id, { copy, evaluate: await prepareCopy(copy, own.file) });
  const inUse = new Map([[ownId, own]]);
  let isStored = false;
  return {
    own: ownId,
    ids: [ownId, ...earlier.keys()],
    load(id) {
      const found = earlier.get(id);
      if (found === undefined || inUse.has(id)) return inUse.get(id)?.loaded;
      const loaded = evaluateEarlier(id, found.evaluate);
      inUse.set(id, { ...own, copy: found.copy, loaded });
      try {
        // The next start needs this copy, which `store` may have pruned.
        if (isStored) files?.save(id, found.copy);
      } catch (err) {
        logger.warn({ release: id, err }, 'failed to keep the copy of a release');
      }
      return loaded;
    },
    async store() {
      for (const [id, { copy }] of inUse) files?.save(id, copy);
      files?.prune(new Set(inUse.keys()));
      isStored = true;
    },
  };
}

function evaluateEarlier(id: string, evaluate: () => LoadedRelease): LoadedRelease {
  try {
    return evaluate();
  } catch (error) {
    const message = `this node still needs the earlier release ${id}, which ${messageOf(error)}`;
    throw new RslError('RSL_INCOMPATIBLE', message, { cause: (error as Error).cause });
  }
}

/**
 * Returns `machine` with the code of the earlier releases in a node's `dataDir`, or in a host's
 * `directoryOf(group)`. Offline tools need it to execute that node's log: pass the result of its
 * `create()` to `replay` from @rsl/snapshot/offline. Changes no files. Rejects with
 * RSL_INVALID_MACHINE if the machine's module cannot be copied.
 */
export async function withReleases<M extends Machine>(machine: M, dataDir: string): Promise<M> {
  if (!hasMethod(machine, 'create'))
    throw new InvalidOptionError('machine', 'expected the result of defineMachine');
  if (typeof dataDir !== 'string')
    throw new InvalidOptionError('dataDir', `expected a path, got ${typeof dataDir}`);
  const copies = await openCopies(machine, dataDir, silentLogger);
  return copies ? (withCopies(machine, { ...copies, store: async () => {} }) as M) : machine;
}

/**
 * Like `withReleases`, but needs only the stored copies. Their packages are imported from the
 * working directory. Resolves with undefined if `dataDir` has no copies.
 */
export async function loadStoredMachine(dataDir: string): Promise<Machine | undefined> {
  const files = new CopyFiles(dataDir);
  const [newest] = [...files.readAll(silentLogger)].sort(
    ([a], [b]) => files.usedAtMs(b) - files.usedAtMs(a),
  );
  if (newest === undefined) return undefined;
  const [id, copy] = newest;
  const file = resolve('machine.js');
  const loaded = evaluateEarlier(id, await prepareCopy(copy, file));
  const copies = await copiesAround({ file, copy, loaded }, dataDir, silentLogger);
  return machineOf(loaded.definition, { ...copies, store: async () => {} });
}
