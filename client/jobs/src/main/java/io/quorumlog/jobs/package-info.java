/**
 * Sends and runs jobs. Start with {@link io.quorumlog.jobs.Jobs}.
 *
 * <p>A job is added once, and runs at least once, so a handler must be safe to repeat. The library logs to the {@link
 * java.lang.System.Logger} with the name of this package.
 *
 * <p>The package has these parts. To read one, start at its first class.
 *
 * <ul>
 *   <li>The API: {@code Jobs}, {@code JobQueue}, {@code Job}, {@code JobType}, {@code JobRouter}, {@code Middleware},
 *       {@code TestJobs} and the other public types.
 *   <li>Connection, which sends commands to the leader: {@code Link}, {@code ConnectionLimit}, {@code Patience},
 *       {@code Replies}, {@code Threads}, {@code Log}, {@code EscapedError}.
 *   <li>Queues, which creates queues and implements their calls: {@code QueueSetup}, {@code QueueCommand},
 *       {@code MiddlewareChain}, {@code NextGuard},
 *       {@code Backend}, {@code ClusterBackend}, {@code Recorder}.
 *   <li>Producer, which adds each job once: {@code Producer}, {@code SharedSends}, {@code SendPipeline},
 *       {@code Send}, {@code ProducerNames}, {@code NewJob}, {@code Fields}, {@code Calls}, {@code Warnings}, {@code RunningJob},
 *       {@code Receipt}.
 *   <li>Worker, which receives, runs and reports jobs: {@code Ledger}, {@code HeldJob}, {@code Worker},
 *       {@code HandlerPool}, {@code Receiver}, {@code Fetcher}, {@code Reporter}, {@code Report}, {@code Renewer},
 *       {@code Watchdog}, {@code JobRun}, {@code FollowUps}, {@code DeferredRuns}, {@code Attempts},
 *       {@code ConsumerNames}, {@code Policies}, {@code Outages}, {@code Reasons}, {@code Completion},
 *       {@code ProgressReporter}, {@code GracePeriod}, {@code HandlerThreads}, {@code WorkerOptions},
 *       {@code ClientParts}, {@code Slots}, {@code Confirmation}, {@code Announcement}, {@code LateHandlers},
 *       {@code Moment}, {@code Stacks}, {@code Presence}, {@code QueueOrder}, {@code StopRequest}, {@code WatchedThread}.
 *   <li>Retries and dead jobs: {@code Dispatcher}, {@code HandlerRules}, {@code RetryRules}, {@code Ending},
 *       {@code DeadJobWorker}, {@code DeadLetterGroups}, {@code DeadJobRun}, {@code DeadLetter}, {@code CallBreaks},
 *       {@code TestWorker}.
 *   <li>Tracked jobs, which finds, awaits and changes jobs: {@code JobHandle}, {@code JobStore}, {@code JobReference},
 *       {@code JobRecord}, {@code JobPoller}, {@code JobWait}, {@code JobPages}, {@code BulkActions},
 *       {@code ClusterStore}, {@code JobRecords}, {@code KeyCancellations}, {@code Remedies}, {@code RecordedStore},
 *       {@code RecordedStates}, {@code WaitOrder}, {@code History},
 *       {@code RecurringJobs}, {@code RecordedHistory}, {@code RecordedWorkers}.
 *   <li>Outbox, which sends jobs with a database transaction: {@code OutboxTransfer} and the other classes whose names
 *       start with {@code Outbox}.
 * </ul>
 */
@NullMarked
package io.quorumlog.jobs;

import org.jspecify.annotations.NullMarked;
