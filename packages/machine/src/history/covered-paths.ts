/** Shortens a list of changed paths, by dropping each that repeats or lies under another. */
import type { Path } from './stored-values.ts';

/** Up to this many paths, comparing all pairs is faster than building a tree. */
const comparedPathsMax = 24;

interface Branch {
  children?: Map<unknown, Branch>;
  /** The first path that ends here. */
  path?: Path;
}

function startsWith(path: Path, prefix: Path): boolean {
  if (prefix.length > path.length) return false;
  for (let i = prefix.length - 1; i >= 0; i -= 1) if (!Object.is(path[i], prefix[i])) return false;
  return true;
}

/** Keeps the order of the remaining paths. */
export function withoutCovered(paths: Path[]): Path[] {
  if (paths.length <= 1) return paths;
  if (paths.length > comparedPathsMax) return filterByTree(paths);
  return paths.filter((path, i) => {
    for (let j = 0; j < paths.length; j += 1) {
      const other = paths[j] as Path;
      if ((j < i || other.length < path.length) && startsWith(path, other)) return false;
    }
    return true;
  });
}

function filterByTree(paths: readonly Path[]): Path[] {
  const root: Branch = {};
  for (const path of paths) {
    let branch = root;
    for (const key of path) {
      const children = (branch.children ??= new Map<unknown, Branch>());
      branch = children.get(key) ?? {};
      children.set(key, branch);
    }
    branch.path ??= path;
  }
  return paths.filter((path) => {
    let branch = root;
    for (let i = 0; branch.path === undefined; i += 1)
      branch = branch.children?.get(path[i]) as Branch;
    return branch.path === path;
  });
}
