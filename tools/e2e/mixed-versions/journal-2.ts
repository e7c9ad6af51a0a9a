/** The module of the application's machine, with a migration. */
import { defineJournal } from './application-machine.ts';

export const journal = defineJournal(import.meta.url, 2);
