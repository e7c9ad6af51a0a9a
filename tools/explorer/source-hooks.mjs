/**
 * Module hooks for the thread that explores. They turn each private `#field` into an ordinary
 * `$field`, so that states can be compared without any help from the protocol's code. They can
 * also replace the text of one file, to apply a mutant.
 */
const explored = /\/(packages\/[^/]+\/src|tools\/explorer\/model)\/.*\.ts$/;

let options;

export function initialize(data) {
  options = data;
}

export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context);
  if (!explored.test(url)) return loaded;
  const source = url === options.replacement?.url ? options.replacement.source : loaded.source;
  if (!options.exposesPrivateFields) return { ...loaded, source };
  return { ...loaded, source: String(source).replaceAll(/(?<=[\s.*])#(?=[a-zA-Z_])/g, '$') };
}
