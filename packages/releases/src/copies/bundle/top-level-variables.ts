/** Finds the places where the functions of a file assign to its top-level variables. */
import type { AnyNode } from 'acorn';
import type { Scope } from 'eslint-scope';

/** The temporaries and the caches of template literals that TypeScript, Babel and SWC generate. */
const generatedName = /^(_[a-z]\d*|_ref\d*|_\w*\$[\w$]*|_?templateObject_?\d*)$/;
/** An assignment to a property of these is how CommonJS and scripts spell such a variable. */
const variableHolders: ReadonlySet<string> = new Set(['module', 'exports', 'global', 'globalThis']);

export interface Names {
  /** The identifiers that a function assigns to, and that name a top-level variable. */
  readonly assigned: ReadonlySet<AnyNode>;
  /** The uses of `variableHolders` and of top-level classes inside functions. */
  readonly holders: ReadonlySet<AnyNode>;
}

const isFunction = (node: AnyNode | null | undefined): boolean =>
  node?.type.includes('Function') === true;

export function resolveNames(scopes: readonly Scope[]): Names {
  const names = { assigned: new Set<AnyNode>(), holders: new Set<AnyNode>() };
  for (const reference of scopes.flatMap(({ references }) => references)) {
    const { from, identifier, resolved } = reference;
    const node = identifier as AnyNode;
    const declaration = resolved?.defs.find(({ type }) => type !== 'Parameter')?.node as
      | AnyNode
      | undefined;
    if (from.variableScope.type === 'module') continue;
    const isClass =
      declaration?.type === 'ClassDeclaration' && resolved?.scope.variableScope.type === 'module';
    if (isClass || (resolved === null && variableHolders.has(identifier.name)))
      names.holders.add(node);
    const isTopLevel = resolved === null || resolved.scope.variableScope.type === 'module';
    if (isTopLevel && reference.isWrite() && !isGenerated(node, identifier.name, declaration))
      names.assigned.add(node);
  }
  return names;
}

export function isGenerated(use: AnyNode, name: string, declaration: AnyNode | undefined): boolean {
  if (declaration === undefined) return false;
  // A helper such as `__assign` or `_typeof` replaces itself in its first call. Its name may be
  // minified.
  if (declaration.start <= use.start && use.end <= declaration.end)
    return isFunction(declaration) || /^(_|\w\w?$|ownKeys$|extendStatics$)/.test(name);
  return declaration.type === 'VariableDeclarator' && !declaration.init && generatedName.test(name);
}
