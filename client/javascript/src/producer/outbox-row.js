// What the outbox inserts for one job.

'use strict';

/** @typedef {{time?: string, delayMs?: number, key?: string}} Timing */
/**
 * A row without JSON cancels the job with its key.
 * @typedef {{queue: string, json: string | null} & Timing} Row
 */
