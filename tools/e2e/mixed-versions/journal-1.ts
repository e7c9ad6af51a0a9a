/** The module of the application's machine, as the group starts with it. */
import { defineJournal } from './application-machine.ts';

export const journal = defineJournal(import.meta.url, 1);
