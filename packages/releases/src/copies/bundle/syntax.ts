/** Answers questions about the nodes of a syntax tree. */
import type { AnyNode, MemberExpression } from 'acorn';

/** A node, followed by its ancestors. */
export type Path = [AnyNode, ...AnyNode[]];

export const isIdentifier = (node: AnyNode, name: string): boolean =>
  node.type === 'Identifier' && node.name === name;

/** True for `object.name`. */
export const isProperty = (node: AnyNode, name: string): node is MemberExpression =>
  node.type === 'MemberExpression' && !node.computed && isIdentifier(node.property, name);

/** Returns `module` for `module.exports`. */
export const withoutExports = (node: AnyNode): AnyNode =>
  isProperty(node, 'exports') ? node.object : node;

export const isAssignment = ({ type }: AnyNode): boolean =>
  type === 'AssignmentExpression' ||
  type === 'UpdateExpression' ||
  type === 'ForInStatement' ||
  type === 'ForOfStatement';

export function isLoopHead(node: AnyNode, parent: AnyNode | undefined): boolean {
  if (parent?.type === 'ForStatement') return parent.init === node;
  const isForEach = parent?.type === 'ForInStatement' || parent?.type === 'ForOfStatement';
  return isForEach && parent.left === node;
}

/** True if the node is assigned to. */
export function isTarget([node, parent]: Path): boolean {
  switch (parent?.type) {
    case 'AssignmentExpression':
    case 'AssignmentPattern':
    case 'ForInStatement':
    case 'ForOfStatement':
      return parent.left === node;
    case 'UpdateExpression':
    case 'ArrayPattern':
    case 'RestElement':
      return true;
    case 'ObjectPattern':
      // The walk skips a pattern's properties, so their computed keys are its children too.
      return !parent.properties.some((one) => one.type === 'Property' && one.key === node);
    default:
      return false;
  }
}

/** True if the node is assigned to without being read, which `++` and `??=` do first. */
export function isOnlyWritten(path: Path): boolean {
  const [, parent] = path;
  if (!isTarget(path) || parent?.type === 'UpdateExpression') return false;
  return parent?.type !== 'AssignmentExpression' || parent.operator === '=';
}

const isCallee = (node: AnyNode, parent: AnyNode | undefined): boolean =>
  parent?.type === 'CallExpression' && parent.callee === node;

/** True for `a[b]()`, `a[b].call()`, `typeof a[b]` and `delete a[b]`. */
export function keepsNoReference([node, parent, grandparent]: Path): boolean {
  if (parent === undefined) return false;
  if (parent.type === 'UnaryExpression')
    return parent.operator === 'typeof' || parent.operator === 'delete';
  const isInvoker = ['apply', 'bind', 'call'].some((name) => isProperty(parent, name));
  return isInvoker ? isCallee(parent, grandparent) : isCallee(node, parent);
}

/** True if the node starts the class of a `new`, as `a[b]` does in `new a[b].c()`. */
export function isConstructed([node, parent, ...rest]: Path): boolean {
  if (parent?.type === 'NewExpression') return parent.callee === node;
  const isStart =
    (parent?.type === 'MemberExpression' && parent.object === node) ||
    (parent?.type === 'TaggedTemplateExpression' && parent.tag === node);
  return isStart && isConstructed([parent, ...rest]);
}

export function isInOptionalChain(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || isInOptionalChain(node.object);
  return node.type === 'CallExpression' && (node.optional || isInOptionalChain(node.callee));
}

/** Returns undefined unless the node only reads variables and properties, as `a?.b[c]` does. */
export function textOfPlainPath(node: AnyNode): string | undefined {
  if (node.type === 'Identifier') return node.name;
  if (node.type === 'PrivateIdentifier') return `#${node.name}`;
  if (node.type === 'ThisExpression') return 'this';
  if (node.type === 'Literal') return JSON.stringify(String(node.value));
  if (node.type !== 'MemberExpression' || node.object.type === 'Literal') return undefined;
  const [object, key] = [node.object, node.property].map(textOfPlainPath);
  if (object === undefined || key === undefined) return undefined;
  return node.computed ? `${object}?.[${key}]` : `${object}?.${key}`;
}
