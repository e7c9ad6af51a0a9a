/** Recognizes a cache that lacks `cache(...)` by its syntax, so that a start can warn of it. */
import type { AnyNode } from 'acorn';
import type { Scopes } from './scopes.ts';
import type { Path } from './syntax.ts';

/**
 * The code at `path` changes `object`. Returns its name if it is a top-level variable that holds a
 * literal or a new collection, and if a call may run that code.
 */
export function findUndeclaredCache(
  object: AnyNode,
  path: Path,
  scopes: Scopes,
): string | undefined {
  const variable = scopes.variableOf(object);
  if (variable?.scope.type !== 'module' || variable.name.startsWith('_')) return undefined;
  const value = scopes.onlyValueOf(variable);
  if (value === undefined || !scopes.createsObject(value)) return undefined;
  // A method of a plain object is the application's own, even if it is named `add` or `set`.
  if (value.type === 'ObjectExpression' && path[0].type === 'CallExpression') return undefined;
  return mayRunInCall(path, scopes) ? variable.name : undefined;
}

/** False for an async function, and for one that only top-level code seems to use. */
function mayRunInCall(path: Path, scopes: Scopes): boolean {
  const functions = path.filter(({ type }) => type.includes('Function'));
  if (functions.some((one) => 'async' in one && one.async)) return false;
  const [outermost, ...inner] = functions.toReversed();
  if (outermost === undefined) return false;
  if (inner.length > 0) return true;
  const parent = path[path.indexOf(outermost) + 1];
  if (parent?.type === 'CallExpression') return false;
  const declaration = parent?.type === 'VariableDeclarator' ? parent : outermost;
  const variable = scopes.all
    .find(({ type }) => type === 'module')
    ?.variables.find(({ defs }) => defs[0]?.node === (declaration as unknown));
  const uses = variable?.references.filter((reference) => reference.isRead()) ?? [];
  const isTopLevelCall = ({ from, identifier }: (typeof uses)[number]): boolean =>
    from.variableScope.type === 'module' && scopes.isCalled(identifier as AnyNode);
  return uses.length === 0 || !uses.every(isTopLevelCall);
}
