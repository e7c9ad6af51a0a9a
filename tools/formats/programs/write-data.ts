/** Writes what applications and operators store to the folder in its argument. */
import { writeDeploymentFixture } from './deployment-fixture.ts';
import { writePackagesFixture } from './packages-fixture.ts';
import { writeWorkFixture } from './work-fixture.ts';
import { writeArchives } from './write-archives.ts';

await writeArchives(process.argv[2] as string, {
  work: (folder, scratch) => writeWorkFixture(folder, scratch, 'memory'),
  sqlite: (folder, scratch) => writeWorkFixture(folder, scratch, 'sqlite'),
  packages: writePackagesFixture,
  deployment: writeDeploymentFixture,
});
