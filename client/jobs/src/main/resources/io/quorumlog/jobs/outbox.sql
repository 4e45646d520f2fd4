-- The outbox of quorumlog, for PostgreSQL 13 or later.
-- Applications only insert rows, and set only queue, fields, run_at, job_key and cancel.
CREATE TABLE quorumlog_outbox (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  uid uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(),
  queue text NOT NULL,
  fields jsonb,
  run_at timestamptz,
  job_key text,
  cancel boolean NOT NULL DEFAULT false,
  bytes int GENERATED ALWAYS AS (octet_length(fields::text)) STORED,
  created_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  error text,
  CONSTRAINT queue_has_1_to_256_bytes CHECK (octet_length(queue) BETWEEN 1 AND 256),
  CONSTRAINT fields_are_an_object CHECK (coalesce(jsonb_typeof(fields) = 'object', cancel)),
  CONSTRAINT fields_have_under_a_million_bytes CHECK (bytes < 1000000),
  CONSTRAINT job_at_and_job_key_are_reserved CHECK (fields -> 'job-at' IS NULL AND fields -> 'job-key' IS NULL),
  CONSTRAINT run_at_is_before_the_year_5138 CHECK (run_at < '5138-01-01 00:00Z'),
  CONSTRAINT job_key_has_1_to_1024_bytes CHECK (octet_length(job_key) BETWEEN 1 AND 1024),
  CONSTRAINT cancel_needs_job_key CHECK (job_key IS NOT NULL OR NOT cancel)
);

CREATE INDEX quorumlog_outbox_keys ON quorumlog_outbox (queue, job_key, id) WHERE job_key IS NOT NULL;

-- Only relays write this table. Back up and restore both tables together.
CREATE TABLE quorumlog_outbox_position (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  version int NOT NULL DEFAULT 1,
  receipts text NOT NULL DEFAULT 'outbox:' || replace(gen_random_uuid()::text, '-', ''),
  position text NOT NULL DEFAULT '0-0',
  total_bytes bigint NOT NULL DEFAULT 0,
  relay_seen_at timestamptz,
  problem text,
  held jsonb NOT NULL DEFAULT '{}'
);

INSERT INTO quorumlog_outbox_position DEFAULT VALUES;
