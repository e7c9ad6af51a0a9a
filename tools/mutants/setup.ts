/** Runs before each test file in a sandbox. */
import { configureGlobal } from 'fast-check';

// Use a fixed seed for repeatable results, and skip shrinking because any failure is a kill.
configureGlobal({ seed: 1, endOnFailure: true });
