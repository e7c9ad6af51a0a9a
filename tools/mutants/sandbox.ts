/** A temporary copy of the sources that can be mutated without touching the working tree. */
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type Mutant, applyMutant } from './mutant.ts';

const sources = ['packages', 'apps', 'tools', 'docs', 'package.json', 'tsconfig.base.json'];
/** The links to the packages that any package's tests may import. */
const workspaceLinks = 'node_modules/@rsl';
const notCopied = new Set(['dist', 'coverage', '.turbo', 'mutants']);

/** Runs the simulator seeds with membership changes. It exists only in sandboxes. */
export const membershipSeedsTestFile = 'packages/core/test/membership-seeds.test.ts';

export class Sandbox {
  readonly folder = mkdtempSync(join(tmpdir(), 'rsl-mutants-'));

  constructor(root: string) {
    // Symlinks between packages are relative, so they stay in the copy.
    const filter = (from: string): boolean => !notCopied.has(basename(from));
    for (const source of [...sources, workspaceLinks]) {
      const options = { recursive: true, verbatimSymlinks: true, filter };
      cpSync(join(root, source), join(this.folder, source), options);
    }
    for (const name of readdirSync(join(root, 'node_modules'))) {
      const path = `node_modules/${name}`;
      if (path !== workspaceLinks) symlinkSync(join(root, path), join(this.folder, path));
    }
    const seeds = "import '../../../tools/simulate/membership-seeds.ts';";
    writeFileSync(join(this.folder, membershipSeedsTestFile), seeds);
  }

  /** Returns a function that reverts the mutant. */
  apply(mutant: Omit<Mutant, 'killer'>): () => void {
    const file = join(this.folder, mutant.file);
    const source = readFileSync(file, 'utf8');
    writeFileSync(file, applyMutant(source, mutant));
    return () => writeFileSync(file, source);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
