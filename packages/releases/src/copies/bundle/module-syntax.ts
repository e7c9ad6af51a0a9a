/** Answers two questions about a machine's module. `code` is the result of `Bundler.transform`. */
import type { AnyNode, Program } from 'acorn';
import { startFunctions, variables } from '../copy.ts';
import { loadDependency } from '../dependencies.ts';

const startNames = [...startFunctions.values()].flat();

const parse = (code: string): Program =>
  loadDependency('acorn').parse(code, {
    ecmaVersion: 'latest',
    sourceType: 'module',
    allowReturnOutsideFunction: true,
  });

const nameOf = (node: AnyNode): string => (node.type === 'Identifier' ? node.name : '');

/** True for a call such as `require('@rsl/node')`, also inside a compiler's helper. */
function loadsLibrary(node: AnyNode | null | undefined): boolean {
  if (node?.type === 'AwaitExpression') return loadsLibrary(node.argument);
  if (node?.type === 'ImportExpression') return loadsLibrary(node.source);
  if (node?.type === 'CallExpression') return loadsLibrary(node.arguments[0]);
  return node?.type === 'Literal' && startFunctions.has(String(node.value));
}

/** False if `startsNode` is certain to be false. Unlike that function, it needs no parser. */
export const mayStartNode = (source: string): boolean =>
  startNames.some((name) => source.includes(name));

/** True if the module takes one of the `startFunctions` from the library. */
export function startsNode(code: string): boolean {
  const { simple: walk } = loadDependency('acorn-walk');
  const program = parse(code);
  const namespaces = new Set<string>();
  const taken = new Set<string>();
  walk(program, {
    ImportDeclaration({ source, specifiers }) {
      for (const specifier of loadsLibrary(source) ? specifiers : []) {
        if (specifier.type === 'ImportSpecifier') taken.add(nameOf(specifier.imported));
        else namespaces.add(specifier.local.name);
      }
    },
    VariableDeclarator({ id, init }) {
      if (!loadsLibrary(init)) return;
      if (id.type === 'Identifier') namespaces.add(id.name);
      for (const property of id.type === 'ObjectPattern' ? id.properties : [])
        if (property.type === 'Property') taken.add(nameOf(property.key));
    },
  });
  walk(program, {
    MemberExpression({ object, property }) {
      if (namespaces.has(nameOf(object)) || loadsLibrary(object)) taken.add(nameOf(property));
    },
  });
  return startNames.some((name) => taken.has(name));
}

/** The nodes around `module: import.meta.url` in a call that runs once per evaluation. */
const plainAncestors: ReadonlySet<string> = new Set([
  'Program',
  'ExportDefaultDeclaration',
  'ExportNamedDeclaration',
  'ExpressionStatement',
  'AssignmentExpression',
  'VariableDeclaration',
  'VariableDeclarator',
]);

/**
 * Returns how many machines each evaluation of the module defines. Returns undefined unless it
 * names itself only in top-level calls, because a function could define more machines later.
 */
export function countMachines(code: string): number | undefined {
  const uses: boolean[] = [];
  loadDependency('acorn-walk').ancestor(parse(code), {
    Identifier({ name }, _state, nodes) {
      if (name !== variables.meta) return;
      const [, , property, , call, ...outer] = nodes.toReversed() as AnyNode[];
      const isOption = property?.type === 'Property' && nameOf(property.key) === 'module';
      const isPlain = outer.every(({ type }) => plainAncestors.has(type));
      uses.push(isOption && call?.type === 'CallExpression' && isPlain);
    },
  });
  return uses.length > 0 && uses.every(Boolean) ? uses.length : undefined;
}
