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
  definitionOf,
  type LoadedRelease,
  type MachineSource,
  moduleOf,
  type ReleaseCopies,
  machineOf,
  withCopies,
  withUncopied,
} from '@rsl/machine/internal';
import { CopyFiles, type SharedCopyFiles } from './copy-files.ts';
import { type Copy, moduleError, nodeMajor } from './copy.ts';
import { listExternalVersions } from './external-versions.ts';
import { type Imports, importAll } from './imports.ts';
import { findUnmetNeeds, listNeeds } from './library-needs.ts';
import { type LoadError, loadCopy } from './load-copy.ts';
import { makeCopy } from './make-copy.ts';

interface Release {
  readonly copy: Copy;
  /** Undefined until a slot needs the release. */
  readonly loaded?: LoadedRelease;
}

interface OwnRelease {
  /** The real path of the module. */
  readonly file: string;
  readonly copy: Copy;
  /** The releases that are in memory, by ID: this one, and the earlier ones that were needed. */
  readonly all: Map<string, Release>;
  readonly externalVersions?: readonly string[];
  /** The variables that seem to need `cache`, until they have been logged. */
  readonly undeclaredCaches?: string[];
}

/** The nodes of one machine, such as the groups of a host, share its copy. */
const ownReleases = new WeakMap<Machine, Promise<OwnRelease>>();

async function createOwnRelease(
  source: MachineSource,
  external: readonly string[],
): Promise<OwnRelease> {
  if (Object.isFrozen(Date.prototype)) {
    const problem = "cannot guard the machine's clock, because the built-in objects are frozen";
    const advice = 'start Node without --frozen-intrinsics';
    throw new RslError('RSL_UNSUPPORTED_ENVIRONMENT', `${problem}; ${advice}`);
  }
  const { module } = source;
  let file: string;
  try {
    file = fs.realpathSync(module.startsWith('file:') ? fileURLToPath(module) : resolve(module));
  } catch (cause) {
    const advice = 'Set `module: import.meta.url`, and deploy that file with the application';
    throw moduleError(module, `cannot be copied: ${messageOf(cause)}. ${advice}`, cause);
  }
  const { copy: made, graph, undeclaredCaches } = await makeCopy(file, source, external);
  const imports = await importAll(made.requests, file);
  const copy = { ...made, needs: listNeeds(made, imports) };
  try {
    const loaded = loadCopy(copy, { file, imports, matchesSources: true });
    const externalVersions = listExternalVersions(copy.requests, file, external);
    const all = new Map([[copy.id, { copy, loaded }]]);
    return { file, copy, all, externalVersions, undeclaredCaches: [...undeclaredCaches] };
  } catch (error) {
    const { cause, file: faultyFile = file, message } = error as LoadError;
    throw moduleError(file, message + graph.explain(faultyFile, external), cause);
  }
}

function ownReleaseOf(machine: Machine): Promise<OwnRelease> | undefined {
  const source = moduleOf(machine);
  if (source === undefined) return undefined;
  let release = ownReleases.get(machine);
  if (release === undefined) {
    const { external = [] } = definitionOf(machine);
    ownReleases.set(machine, (release = createOwnRelease(source, external)));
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
  shared?: SharedCopyFiles,
): Promise<ReleaseCopies | undefined> {
  const own = await ownReleaseOf(machine);
  if (logger !== silentLogger) warnOfCaches(logger, own?.undeclaredCaches?.splice(0) ?? []);
  const files = dataDir === undefined ? undefined : new CopyFiles(dataDir, shared);
  return own && withUncopied(await copiesAround(own, files, logger), definitionOf(machine));
}

async function copiesAround(
  { all, copy: own, externalVersions = [], file }: OwnRelease,
  files: CopyFiles | undefined,
  logger: Logger,
): Promise<ReleaseCopies> {
  const stored = new Map<string, Imports>();
  const unmetNeeds = new Map<string, string[]>();
  /** The releases that were first stored under a newer Node, until that has been logged. */
  const newerNodes = new Map<string, number>();
  for (const [id, summary] of files?.list(logger) ?? []) {
    // The own release knows best where a package is installed now.
    const imports = await importAll({ ...summary.requests, ...own.requests }, file);
    const unmet = findUnmetNeeds(summary.needs, imports);
    if (unmet.length > 0) unmetNeeds.set(id, unmet);
    else stored.set(id, imports);
    if (summary.nodeMajor > nodeMajor) newerNodes.set(id, summary.nodeMajor);
  }
  const inUse = new Map([[own.id, own]]);
  let isStored = false;
  const keep = (copy: Copy): void => {
    inUse.set(copy.id, copy);
    // The next start needs this copy, which `store` may have pruned.
    if (isStored) trySave(files, copy, logger);
  };
  return {
    own: own.id,
    externalVersions,
    ids: [...new Set([own.id, ...stored.keys()])],
    load(id) {
      if (unmetNeeds.has(id)) throw unmetNeedsError(id, unmetNeeds.get(id) ?? []);
      if (newerNodes.has(id)) warnOfNewerNode(logger, id, newerNodes.get(id) as number);
      newerNodes.delete(id);
      const imports = stored.get(id);
      if (imports === undefined) return id === own.id ? all.get(id)?.loaded : undefined;
      const copy = all.get(id)?.copy ?? files?.read(id);
      if (copy === undefined) return undefined;
      const loaded = all.get(id)?.loaded ?? loadEarlier(copy, file, imports);
      all.set(id, { copy, loaded });
      if (!inUse.has(id)) keep(copy);
      return loaded;
    },
    onTimeLimit: (err) =>
      logger.error({ event: 'time-limit', err }, 'ended a call that ran too long'),
    async store(retained = own.id) {
      for (const copy of inUse.values()) files?.save(copy);
      // `ids` has promised these copies.
      for (const copy of files?.prune(new Set([...inUse.keys(), retained])) ?? [])
        if (!all.has(copy.id)) all.set(copy.id, { copy });
      isStored = true;
    },
    replaceDeleted: () => replaceDeleted(isStored ? files : undefined, inUse.values(), logger),
  };
}

function trySave(files: CopyFiles | undefined, copy: Copy, logger: Logger): void {
  try {
    files?.save(copy);
  } catch (err) {
    logger.warn({ release: copy.id, err }, 'failed to keep the copy of a release');
  }
}

function replaceDeleted(
  files: CopyFiles | undefined,
  copies: Iterable<Copy>,
  logger: Logger,
): void {
  for (const copy of copies) {
    if (files?.isDeleted(copy.id) !== true) continue;
    const message =
      'the copy of a release was deleted; storing it again. Keep cleanup jobs out of the data ' +
      'directory';
    logger.warn({ release: copy.id }, message);
    trySave(files, copy, logger);
  }
}

function unmetNeedsError(id: string, needs: readonly string[]): RslError {
  return new RslError(
    'RSL_INCOMPATIBLE',
    `this member needs the release ${id}, which uses ${needs.join(' and ')}, but the installed ` +
      'packages of RSL lack that; start the member with its previous packages again. To roll ' +
      'RSL back, first deploy code that does not use that, and save a snapshot on each member',
  );
}

function warnOfCaches(logger: Logger, variables: readonly string[]): void {
  if (variables.length === 0) return;
  logger.warn(
    { event: 'undeclared-cache', variables },
    "functions change these variables of the machine's module, which fails a command or a query; " +
      'keep the data in the state, or declare a cache, as in `const seen = cache(new Map())`',
  );
}

function warnOfNewerNode(logger: Logger, release: string, storedUnder: number): void {
  logger.warn(
    { event: 'older-node', release, storedUnder, node: process.version },
    `this release first ran under Node ${storedUnder}. If it uses a feature that this version ` +
      `lacks, its commands fail here; go back to Node ${storedUnder}, ` +
      'and change Node and the code in separate deploys',
  );
}

function loadEarlier(copy: Copy, file: string, imports: Imports): LoadedRelease {
  const { id } = copy;
  try {
    return loadCopy(copy, { file, imports, matchesSources: false });
  } catch (error) {
    const message = `this node still needs the earlier release ${id}, which ${messageOf(error)}`;
    throw new RslError('RSL_INCOMPATIBLE', message, { cause: (error as Error).cause });
  }
}

/**
 * Returns `machine` with the code of the earlier releases in a node's `dataDir`, or in a host's
 * `directoryOf(group)`. Offline tools need it to execute that node's log: pass the result of its
 * `create()` to `replay` from @rsl/snapshot/offline. Changes no files, so a replica needs
 * `keepReleases` instead. Rejects with RSL_INVALID_MACHINE if the module cannot be copied.
 */
export async function withReleases<M extends Machine>(machine: M, dataDir: string): Promise<M> {
  if (typeof machine?.create !== 'function')
    throw new InvalidOptionError('machine', 'expected the result of defineMachine');
  if (typeof dataDir !== 'string')
    throw new InvalidOptionError('dataDir', `expected a path, got ${typeof dataDir}`);
  return withReadOnlyCopies(machine, dataDir);
}

/** Returns a machine that runs copies, as on a node. One without a module is returned as it is. */
export async function withReadOnlyCopies<M extends Machine>(
  machine: M,
  dataDir?: string,
): Promise<M> {
  const copies = await openCopies(machine, dataDir, silentLogger);
  return copies ? withCopies(machine, readOnly(copies)) : machine;
}

/**
 * Like `withReleases`, but needs only the stored copies. External packages are imported from
 * the working directory. Resolves with undefined if `dataDir` has no copies.
 */
export async function loadStoredMachine(dataDir: string): Promise<Machine | undefined> {
  const files = new CopyFiles(dataDir);
  const ids = [...files.list(silentLogger).keys()];
  const [newest] = ids.sort((a, b) => files.usedAtMs(b) - files.usedAtMs(a));
  const copy = newest === undefined ? undefined : files.read(newest);
  if (copy === undefined) return undefined;
  const file = resolve('machine.js');
  const loaded = loadEarlier(copy, file, await importAll(copy.requests, file));
  const own = { file, copy, all: new Map([[copy.id, { copy, loaded }]]) };
  const copies = await copiesAround(own, files, silentLogger);
  return machineOf(loaded.definition, readOnly(copies));
}

const readOnly = (copies: ReleaseCopies): ReleaseCopies => ({
  ...copies,
  store: async () => {},
  storesNothing: true,
});
