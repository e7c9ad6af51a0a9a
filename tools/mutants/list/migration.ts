/** Mutants of the checks that leave exactly one usable log after a migration. */
import { inFile, type Mutant } from '../mutant.ts';

const killers = ['packages/core/test/migration/migrate-log.test.ts'];

export const migrationMutants: readonly Mutant[] = [
  ...inFile('packages/core/src/migration/migrated-log.ts', killers, [
    {
      name: 'uses a log that a migration has retired',
      rule: 'S2b',
      find: "if (migration.phase === 'retired') return false;",
      replace: "if (migration.phase === 'retired') return true;",
    },
    {
      name: 'uses both logs of an interrupted migration',
      rule: 'S2b',
      find: 'return new CommitFile(migration.commitFile).selects(sideOf(migration));',
      replace: 'return true;',
    },
    {
      name: 'does not record the outcome of an interrupted migration',
      rule: 'S2b',
      find: "await recordMigration(log, { ...migration, phase: 'active' });",
      replace: '',
    },
    {
      name: 'keeps a migrated store ID after changeStoreId',
      rule: 'S2b',
      find: 'if (hasNewStoreId) return { ...info, position };',
      replace: '',
    },
    {
      name: "lets a migration's writes hide a rollback",
      rule: 'S2b',
      find: 'startCount === migration.startCount',
      replace: 'false',
    },
    {
      name: 'lowers the position of a migrated log',
      rule: 'S2b',
      find: 'info.position + migration.positionOffset',
      replace: 'info.position',
    },
    {
      name: 'forgets a lost tail in a migration',
      rule: 'S2b',
      find: 'mergeBounds(info.lostTail, migration.lostTail)',
      replace: 'info.lostTail',
    },
  ]),
  ...inFile('packages/core/src/migration/migrate-log.ts', killers, [
    {
      name: 'activates the target of another migration',
      rule: 'S2b',
      find: 'incoming.commitFile === outgoing.commitFile',
      replace: 'true',
    },
    {
      name: 'migrates a retired log again',
      rule: 'S2b',
      find: 'await claimLog(source.log, source.migration);',
      replace: ';',
    },
    {
      name: 'migrates a copied log',
      rule: 'S2b',
      find: 'checkIsOriginal(source);',
      replace: '',
    },
    {
      name: 'migrates over a usable log',
      rule: 'S2b',
      find: ' || (await isUsable(migration))',
      replace: '',
    },
    {
      name: 'commits a migration without verifying it',
      rule: 'S2b',
      find: 'await verify(source, target, settings);',
      replace: '',
    },
    {
      name: 'retires the source of a migration before the commit point',
      rule: 'S2b',
      find: 'await commitFile.commit();',
      replace: ';',
    },
  ]),
  ...inFile('packages/core/src/engine/open-engine.ts', killers, [
    {
      name: 'starts without checking the migration record',
      rule: 'S2b',
      find: 'await claimLog(log, recovered.migration);',
      replace: '',
    },
  ]),
];
