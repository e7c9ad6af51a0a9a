/**
 * Module hooks that load a second copy of every module under a URL that ends in `?instrumented`.
 * They replace the types with spaces first, so coverage needs no source map.
 */
import * as jazzer from '@jazzer.js/instrumentor/dist/esm-loader.mjs';
import { load as stripTypes } from '../../repo/build/strip-types.mjs';

const suffix = '?instrumented';

export const { initialize } = jazzer;

export async function resolve(specifier, context, nextResolve) {
  const resolved = await nextResolve(specifier, context);
  const isCopied = context.parentURL?.endsWith(suffix) && /^file:.*\.(ts|m?js)$/.test(resolved.url);
  return isCopied ? { ...resolved, url: resolved.url + suffix } : resolved;
}

export async function load(url, context, nextLoad) {
  if (!url.endsWith(suffix)) return nextLoad(url, context);
  const loadStripped = (original) => stripTypes(original, context, nextLoad);
  const loaded = await jazzer.load(url.slice(0, -suffix.length), context, loadStripped);
  const result = { ...loaded, responseURL: url };
  if (!url.includes('/packages/contracts/')) return result;
  return { ...result, source: `const CONTRACTS = true; ${Buffer.from(loaded.source).toString()}` };
}
