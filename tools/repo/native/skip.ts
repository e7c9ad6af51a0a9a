/**
 * Skips what needs an addon where none could be built, with the reason: in a package with C++ the
 * tests in its folder `test`, in others those in `test/native`.
 */
import { beforeEach, expect, inject } from 'vitest';
import { isNative } from './folders.ts';

const whyNoAddon = inject('whyNoAddon');
const [, folder, below] = /^(.*?)\/test\/(.*)$/.exec(expect.getState().testPath ?? '') ?? [];
const needsAddon = folder !== undefined && (isNative(folder) || below?.startsWith('native/'));

if (whyNoAddon !== '' && needsAddon) beforeEach((context) => context.skip(whyNoAddon));
